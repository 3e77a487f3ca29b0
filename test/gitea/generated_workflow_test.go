//go:build gitea && unix

package gitea

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const (
	inDev, inStaging, inProduction = " deploy-dev=success", " deploy-staging=success", " deploy-production=success"
	routed                         = "route=success"
	devFails                       = routed + " deploy-dev=failure"
	workflowFile                   = ".gitea/workflows/gitopsctr.yml"
	appModule                      = "modules/app/main.tf"
)

// An adopter is a team that uses the workflow from init as it is. Gitea schedules the jobs, and act executes them.
type adopter struct{ *team }

func newAdopter(t *testing.T, r *repository) adopter {
	t.Helper()
	// Gitea handles the repository's first push in the background, and would then start the workflow of the next push twice.
	r.admin(t, "manager", "flush-queues")
	return adopter{&team{runner: newRunner(t, r)}}
}

func TestGeneratedWorkflow(t *testing.T) {
	hosttest.Full(t)
	a := adopt(t)
	// Each scenario starts where the previous one ended.
	_ = t.Run("the first push deploys in order", a.firstPush) &&
		t.Run("a pull request is planned and its merge deployed", a.pullRequest) &&
		t.Run("a direct push is blocked until it is approved", a.directPush) &&
		t.Run("a promotion deploys production", a.promotion) &&
		t.Run("the example workflow of a change gate deploys a promotion", a.gate) &&
		t.Run("drift is reported and reapplied", a.drift) &&
		t.Run("a rollback restores the previous release", a.rollback) &&
		t.Run("rejected state is uploaded unless the repository is public", a.rejectedState)
}

// adopt runs init in a Terraform repository with three environments.
func adopt(t *testing.T) adopter {
	t.Helper()
	files := t.TempDir()
	gittest.Write(t, filepath.Join(files, appModule), `resource "terraform_data" "app" { input = "release-1" }`)
	a := newAdopter(t, newRepositoryOf(t, startServer(t), buildProgram(t), "adopted", files))
	backend := httptest.NewServer(http.HandlerFunc(a.serveState))
	t.Cleanup(backend.Close)
	for _, name := range []string{"dev", "staging", "production"} {
		a.write(t, "envs/"+name+"/app/main.tf", fmt.Sprintf(`terraform {
  backend "http" { address = "%s/%s.tfstate" }
}
module "app" { source = "../../../modules/app" }
`, backend.URL, name))
	}
	a.write(t, ".gitea/CODEOWNERS", "")
	a.gitopsctr(t, "init")
	return a
}

// gitopsctr runs a command in the clone.
func (a adopter) gitopsctr(t *testing.T, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), a.program.path, args...)
	cmd.Dir = a.clone
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", args, err, out)
	}
}

// serveState is a Terraform HTTP backend. It refuses a state that contains "rejected".
func (a adopter) serveState(w http.ResponseWriter, r *http.Request) {
	file := filepath.Join(a.states, filepath.Base(r.URL.Path))
	if r.Method == http.MethodGet {
		http.ServeFile(w, r, file)
	} else if data, err := io.ReadAll(r.Body); err != nil || strings.Contains(string(data), "rejected") || os.WriteFile(file, data, 0o600) != nil {
		w.WriteHeader(http.StatusForbidden)
	}
}

func (a adopter) firstPush(t *testing.T) {
	a.push(t, "main", "Adopt gitopsctr")
	a.wantJobs(t, routed+inDev+inStaging+inProduction)
	a.wantReleases(t, "1 1 1")
}

func (a adopter) pullRequest(t *testing.T) {
	a.replace(t, "deployment/environments/dev/environment.yaml", "reviewedPlan: deletions", "reviewedPlan: require")
	a.replace(t, "deployment/environments/production/environment.yaml", "  policy:\n",
		"  promotion: {allowedSources: [staging]}\n  policy:\n    changesBy: promotion\n")
	a.gitopsctr(t, "create", "workflow", "--force")
	a.replace(t, appModule, "release-1", "release-2")
	a.push(t, "topic", "Release 2")
	a.admin(t, "manager", "flush-queues") // Gitea registers pushes in the background
	var opened pull
	a.api(t, "POST", a.path("/pulls"), map[string]any{"title": "Release 2", "head": "topic", "base": "main"}, &opened)
	a.wantJobs(t, "check=success check=success check=success")
	wants(t, "the plan", a.comment(t, opened.Number, "dev"), "release-2")
	a.wantReleases(t, "1 1 1")

	a.merge(t, opened.Number)
	a.wantJobs(t, routed+inDev+inStaging)
	a.wantReleases(t, "2 2 1")
}

func (a adopter) directPush(t *testing.T) {
	a.latest(t, "main")
	a.replace(t, appModule, "release-2", "release-3")
	a.push(t, "main", "Release 3")
	code := regexp.MustCompile(`app:[0-9a-f]{16}`).FindString(a.wantJobs(t, devFails))
	a.dispatch(t, devFails, "converge", "dev")
	a.wantReleases(t, "2 2 1")

	a.dispatch(t, routed+inDev, "converge", "dev", "approve="+code)
	wants(t, "the Receipt", a.file(t, "gitopsctr/observed/dev", "units/app.yaml"), code, "by: "+owner)
	a.wantReleases(t, "3 2 1")
	a.dispatch(t, routed+inStaging, "converge", "all stages")
	a.wantReleases(t, "3 3 1")
}

func (a adopter) promotion(t *testing.T) {
	a.dispatch(t, routed+" plan-promotion=success"+inProduction, "promote", "production", "from=staging")
	a.wantReleases(t, "3 3 3")
}

func (a adopter) gate(t *testing.T) {
	const desired = "gitopsctr/desired/production"
	a.git(t, "fetch", "--quiet", a.withToken(a.name), desired)
	a.git(t, "checkout", "--quiet", "--detach", "FETCH_HEAD")
	a.write(t, ".gitea/workflows/gate.yml", strings.ReplaceAll(content("../../examples/workflows/change-gate.yml"), "artifact@v7", "artifact@v3.2.2"))
	a.push(t, desired, "Add the gate's workflow")

	a.latest(t, "main")
	a.replace(t, "deployment/environments/production/environment.yaml", "changeGate: none", "changeGate: pullRequest")
	a.replace(t, "deployment/environments/production/environment.yaml", "reviewedPlan: deletions", "reviewedPlan: require")
	a.write(t, "envs/production/app/backup.tf", `resource "terraform_data" "backup" {}`)
	a.push(t, "main", "Gate production")
	a.wantJobs(t, routed)

	// This step has a user's token, so its pull request starts workflows.
	a.action(t, "push", nil, map[string]string{"operation": "promote", "from-environment": "staging", "to-environment": "production",
		"authored": "true"}).ends(t, 0, "proposed")
	a.wantJobs(t, "candidate=success plan=success")
	wants(t, "the state before the merge", a.state("production"), "!backup")
	var open []pull
	a.api(t, "GET", a.path("/pulls?state=open"), nil, &open)
	a.merge(t, open[0].Number)
	a.wantJobs(t, "deploy=success")
	wants(t, "the state after the merge", a.state("production"), "backup")
}

func (a adopter) drift(t *testing.T) {
	gittest.Write(t, filepath.Join(a.states, "staging.tfstate"), strings.ReplaceAll(a.state("staging"), "release-3", "release-9"))
	result, _ := a.schedule(t)
	var issues []issue
	if a.api(t, "GET", a.path("/issues?type=issues"), nil, &issues); result != "failure" || len(issues) != 1 {
		t.Fatalf("want a failure and one issue, got %s and %+v", result, issues)
	}
	wants(t, "the issue", issues[0].Body, "staging", "release-9", "workflow=gitopsctr.yml")
	a.wantReleases(t, "3 9 3")

	a.dispatch(t, routed+inStaging, "reapply", "staging", "unit=app")
	a.wantReleases(t, "3 3 3")
}

func (a adopter) rollback(t *testing.T) {
	a.git(t, "fetch", "--quiet", a.withToken(a.name), "gitopsctr/desired/dev")
	a.dispatch(t, routed+inDev, "rollback", "dev", "revision="+a.git(t, "rev-parse", "FETCH_HEAD^"), "reason=incident")
	a.dispatch(t, "route=failure", "converge", "all stages")
	a.wantReleases(t, "2 3 3")
	a.dispatch(t, routed+inDev, "lift-hold", "dev")
}

func (a adopter) rejectedState(t *testing.T) {
	a.replace(t, appModule, "release-3", "rejected")
	a.push(t, "main", "Break the backend")
	code := regexp.MustCompile(`app:[0-9a-f]{16}`).FindString(a.wantJobs(t, devFails))
	wants(t, "a public log", a.dispatch(t, devFails, "converge", "dev", "approve="+code), "errored.tfstate", "!uploaded /")

	a.api(t, "PATCH", a.path(""), map[string]any{"private": true}, nil)
	if log := a.dispatch(t, routed+" deploy-staging=failure", "converge", "staging"); !regexp.MustCompile(`uploaded /\S+errored.tfstate`).MatchString(log) {
		t.Error("the state was not uploaded")
	}
}

// schedule executes the daily run. Gitea cannot fire a schedule early, so act gets the whole workflow.
func (a adopter) schedule(t *testing.T) (result, log string) {
	t.Helper()
	result, log, _ = a.act(t, task{WorkflowPayload: []byte(a.file(t, "main", workflowFile)), Context: map[string]any{
		"event_name": "schedule", "event": map[string]any{}, "ref": "refs/heads/main", "sha": a.refs(t)["main"], "actor": owner, "token": a.jobToken,
	}})
	return result, log
}

// dispatch starts a manual run with further inputs of the form name=value, and calls wantJobs.
func (a adopter) dispatch(t *testing.T, want, operation, environment string, more ...string) string {
	t.Helper()
	inputs := map[string]string{"operation": operation, "environment": environment}
	for _, input := range more {
		name, value, _ := strings.Cut(input, "=")
		inputs[name] = value
	}
	a.api(t, "POST", a.path("/actions/workflows/gitopsctr.yml/dispatches"), map[string]any{"ref": "main", "inputs": inputs}, nil)
	return a.wantJobs(t, want)
}

// wantJobs executes the pending run, checks the order and results of its jobs, and returns their logs.
func (a adopter) wantJobs(t *testing.T, want string) string {
	t.Helper()
	got, log := a.drain(t)
	if got != want {
		t.Fatalf("want the jobs %q, got %q", want, got)
	}
	return log
}

// wantReleases checks the Terraform states of dev, staging and production.
func (a adopter) wantReleases(t *testing.T, want string) {
	t.Helper()
	var got []string
	for _, name := range []string{"dev", "staging", "production"} {
		got = append(got, strings.TrimPrefix(regexp.MustCompile(`release-\d`).FindString(a.state(name)), "release-"))
	}
	if strings.Join(got, " ") != want {
		t.Fatalf("want the releases %s, got %v", want, got)
	}
}
