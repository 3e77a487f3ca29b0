//go:build gitea && unix

package gitea

import (
	"fmt"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const (
	// service copies its version to the directory of the live state, unless the version is "broken".
	service = `apiVersion: gitopsctr.io/v1
kind: StackTemplate
metadata: {name: service}
spec:
  interpolate: true
  parameters: []
  unitTemplates:
    app:
      apiVersion: unit.gitopsctr.io/v1
      kind: Command
      spec:
        source: {path: "services/${{ stack }}"}
        inputs: {LIVE: "%s/${{ environment }}-${{ stack }}"}
        commands:
          plan: echo "deploy $(cat version)"; exit 2
          apply: grep -qv broken version && cp version "$LIVE"
`
	planned = routed + " plan-promotion=success"
)

func TestWorkflowReleases(t *testing.T) {
	hosttest.Full(t)
	s, p := startServer(t), buildProgram(t)
	t.Run("generated now", func(t *testing.T) {
		a := newServices(t, s, p, "current", map[string]string{
			"dev":        "{policy: {reviewedPlan: warn}}",
			"production": "{promotion: {allowedSources: [dev]}, policy: {promote: proven, reviewedPlan: require}}",
		})
		a.gitopsctr(t, "create", "workflow")
		// Each scenario starts where the previous one ended.
		_ = t.Run("the first release", a.firstRelease) &&
			t.Run("a pull request and its merge", a.mergeBoth) &&
			t.Run("a tag of one service, after dev has moved on", a.promoteTag) &&
			t.Run("a promotion while another service fails in dev", a.promoteReady) &&
			t.Run("a hotfix", a.hotfix) &&
			t.Run("a rollback", a.rollBackHotfix)
	})
	t.Run("a pull request says where it is live", func(t *testing.T) {
		a := newServices(t, s, p, "tracked", map[string]string{"dev": "{}", "production": "{promotion: {allowedSources: [dev]}, policy: {promote: proven}}"})
		a.gitopsctr(t, "create", "workflow")
		_ = t.Run("the first release", a.firstRelease) && t.Run("a pull request and its merge", a.mergeBoth) && t.Run("until its rollback", a.followPullRequest)
	})
	t.Run("with the team's tests", func(t *testing.T) {
		a := newServices(t, s, p, "tested", map[string]string{"dev": "{}", "production": "{}"})
		// Each scenario starts where the previous one ended.
		_ = t.Run("a release passes the smoke test", a.addSmokeTest) &&
			t.Run("a failed smoke test is followed by the schedule", a.failSmokeTest) &&
			t.Run("a rollback runs while the tests fail", a.rollBackDespiteTests)
	})
}

const (
	smokePasses = " smoke=success"
	// teamTests has a test of the source, which fails if a file exists, and one of dev.
	teamTests = `
  unit:
    needs: [route]
    runs-on: ubuntu-latest
    steps:
      - run: test ! -e %[1]s/red

  smoke:
    needs: [deploy-dev]
    runs-on: ubuntu-latest
    steps:
      - run: test "$(cat %[1]s/dev-orders)" != bad || { echo "the smoke test failed"; exit 1; }
`
)

func (a adopter) addSmokeTest(t *testing.T) {
	a.gitopsctr(t, "create", "workflow")
	a.replace(t, workflowFile, "deploy-dev:\n    needs: [", "deploy-dev:\n    needs: [unit, ")
	a.replace(t, workflowFile, "deploy-production:\n    needs: [", "deploy-production:\n    needs: [smoke, ")
	a.write(t, workflowFile, content(filepath.Join(a.clone, workflowFile))+fmt.Sprintf(teamTests, a.states))
	a.gitopsctr(t, "create", "workflow", "--force")
	a.push(t, "main", "Adopt gitopsctr")
	a.wantJobs(t, routed+" unit=success"+inDev+smokePasses+inProduction)
	a.wantVersions(t, "1 1", "1 1")
}

func (a adopter) failSmokeTest(t *testing.T) {
	a.write(t, "services/orders/version", "bad")
	a.push(t, "main", "Release a bug")
	a.wantJobs(t, routed+" unit=success"+inDev+" smoke=failure")
	_, log := a.schedule(t)
	if !regexp.MustCompile(`(?m)^the smoke test failed$`).MatchString(log) {
		t.Error("the schedule did not run the smoke test")
	}
	a.wantVersions(t, "1 bad", "1 1")

	// Once dev is repaired, the run that has work only for production deploys it.
	gittest.Write(t, filepath.Join(a.states, "dev-orders"), "repaired")
	a.dispatch(t, routed+" unit=success"+smokePasses+inProduction, "converge", "all stages")
	a.wantVersions(t, "1 repaired", "1 bad")
}

func (a adopter) rollBackDespiteTests(t *testing.T) {
	gittest.Write(t, filepath.Join(a.states, "red"), "")
	a.git(t, "fetch", "--quiet", a.withToken(a.name), "gitopsctr/desired/production")
	a.dispatch(t, routed+" unit=failure"+inProduction, "rollback", "production", "service=orders", "reason=incident",
		"revision="+a.git(t, "rev-parse", "FETCH_HEAD^"))
	a.wantVersions(t, "1 repaired", "1 1")

	var list struct {
		Runs []struct {
			Title string `json:"display_title"`
		} `json:"workflow_runs"`
	}
	a.api(t, "GET", a.path("/actions/runs"), nil, &list)
	wants(t, "the names of the runs", fmt.Sprint(list.Runs), "rollback production orders", "Release a bug")
}

// newServices returns a repository with the Stacks billing and orders in each environment. environments holds their specs.
func newServices(t *testing.T, s *server, p program, name string, environments map[string]string) adopter {
	t.Helper()
	files := t.TempDir()
	gittest.Write(t, filepath.Join(files, "gitopsctr.yaml"), "apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: shop}\n"+
		"spec: {effectLease: {store: {branch: {ref: 'gitopsctr/leases/{environment}'}}}}\n")
	a := newAdopter(t, newRepositoryOf(t, s, p, name, files))
	a.write(t, ".gitea/CODEOWNERS", "")
	a.write(t, "deployment/stack-templates/service.yaml", fmt.Sprintf(service, a.states))
	const document = "apiVersion: gitopsctr.io/v1\nkind: %s\nmetadata: {name: %s}\nspec: %s\n"
	for environment, spec := range environments {
		dir := "deployment/environments/" + environment
		a.write(t, dir+"/environment.yaml", fmt.Sprintf(document, "Environment", environment, spec))
		for _, stack := range []string{"billing", "orders"} {
			a.write(t, dir+"/stacks/"+stack+".yaml", fmt.Sprintf(document, "Stack", stack, "{template: service}"))
			a.write(t, "services/"+stack+"/version", "1")
		}
	}
	return a
}

func (a adopter) firstRelease(t *testing.T) {
	a.push(t, "main", "Adopt gitopsctr")
	a.wantJobs(t, routed+inDev)
	a.wantVersions(t, "1 1", " ")
	a.dispatch(t, planned+inProduction, "promote", "production")
	a.wantVersions(t, "1 1", "1 1")
}

func (a adopter) mergeBoth(t *testing.T) {
	a.write(t, "services/billing/version", "2")
	a.write(t, "services/orders/version", "2")
	a.push(t, "topic", "Release 2")
	a.admin(t, "manager", "flush-queues") // Gitea registers pushes in the background
	var opened pull
	a.api(t, "POST", a.path("/pulls"), map[string]any{"title": "Release 2", "head": "topic", "base": "main"}, &opened)
	a.wantJobs(t, "check=success check=success")
	wants(t, "the plan", a.comment(t, opened.Number, "dev"), "deploy 2")
	a.wantVersions(t, "1 1", "1 1")

	a.merge(t, opened.Number)
	a.wantJobs(t, routed+inDev)
	a.wantVersions(t, "2 2", "1 1")
}

// followPullRequest reads the comment "Environments" of the first pull request after its merge, its promotion and a rollback.
func (a adopter) followPullRequest(t *testing.T) {
	lists := func(wanted ...string) {
		t.Helper()
		var all []issue
		a.api(t, "GET", a.path("/issues/1/comments"), nil, &all)
		if len(all) != 3 {
			t.Fatalf("want two plans and the list of environments, got %+v", all)
		}
		t.Logf("the list of environments:\n%s", all[2].Body)
		wants(t, "the list of environments", all[2].Body, wanted...)
	}
	lists("Live in `dev`; not yet in `production`", "| dev | ✅ live since", "`service` set to `billing,orders`, and then with `promote`")
	a.dispatch(t, planned+inProduction, "promote", "production")
	a.wantVersions(t, "2 2", "2 2")
	lists("Live in `dev` and `production`", "| production | ✅ live since")
	a.dispatch(t, routed+inProduction, "rollback", "production", "service=orders", "reason=slow checkout", "revision=previous")
	a.wantVersions(t, "2 2", "2 1")
	lists("rolled back in `production`", "| Environment | `billing` | `orders` |", "UTC: slow checkout")
	a.photograph(t, "environments", "/pulls/1")
}

func (a adopter) promoteTag(t *testing.T) {
	a.latest(t, "main")
	a.git(t, "tag", "--annotate", "--message", "Release 2", "v2")
	a.git(t, "push", "--quiet", a.withToken(a.name), "v2")
	a.write(t, "services/billing/version", "broken")
	a.write(t, "services/orders/version", "3")
	a.push(t, "main", "Release 3")
	a.wantJobs(t, routed+" deploy-dev=failure")

	wants(t, "the plan", a.dispatch(t, planned, "plan-promotion", "production", "service=orders", "from=dev@v2"), "deploy 2")
	a.wantVersions(t, "2 3", "1 1")
	a.dispatch(t, planned+inProduction, "promote", "production", "service=orders", "from=dev@v2")
	a.wantVersions(t, "2 3", "1 2")
}

func (a adopter) promoteReady(t *testing.T) {
	wants(t, "the log", a.dispatch(t, planned+inProduction, "promote", "production"), "billing/app failed in dev")
	a.wantVersions(t, "2 3", "1 3")
}

// advisedField matches an input of the manual run that a summary advises, and its value.
var advisedField = regexp.MustCompile("`(\\w+)` set to `([^`]+)`")

// hotfix releases a branch of billing that dev has never run. The plan job stops for an approval code, and its summary has the inputs of the next run.
func (a adopter) hotfix(t *testing.T) {
	a.latest(t, "hotfix")
	a.write(t, "services/billing/version", "1.1")
	a.push(t, "hotfix", "Fix billing")
	log := a.dispatch(t, routed+" plan-promotion=failure", "promote", "production", "service=billing", "revision=hotfix")
	a.wantVersions(t, "2 3", "1 3")

	var advised []string
	for _, field := range advisedField.FindAllStringSubmatch(log, -1) {
		advised = append(advised, field[1]+"="+field[2])
	}
	a.dispatch(t, planned+inProduction, "promote", "production", advised...)
	a.wantVersions(t, "2 3", "1.1 3")
}

func (a adopter) rollBackHotfix(t *testing.T) {
	a.dispatch(t, routed+inProduction, "rollback", "production", "service=billing", "reason=incident", "revision=previous")
	a.wantVersions(t, "2 3", "1 3")
}

// wantVersions checks the live versions of billing and orders.
func (a adopter) wantVersions(t *testing.T, dev, production string) {
	t.Helper()
	for environment, want := range map[string]string{"dev": dev, "production": production} {
		live := filepath.Join(a.states, environment)
		if got := content(live+"-billing") + " " + content(live+"-orders"); got != want {
			t.Fatalf("%s: want the versions %q, got %q", environment, want, got)
		}
	}
}
