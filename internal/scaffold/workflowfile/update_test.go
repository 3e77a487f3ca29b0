package workflowfile

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// edit replaces the first occurrence of each old text by the text that follows it.
func edit(t *testing.T, text string, pairs ...string) string {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if !strings.Contains(text, pairs[i]) {
			t.Fatalf("no %q in:\n%s", pairs[i], text)
		}
		text = strings.Replace(text, pairs[i], pairs[i+1], 1)
	}
	return text
}

// updated also checks that a second update changes nothing.
func updated(t *testing.T, w Workflow, existing string) (text, warnings string) {
	t.Helper()
	data, notes, err := w.Update([]byte(existing))
	if err != nil {
		t.Fatal(err)
	}
	again, more, err := w.Update(data)
	if diff := cmp.Diff(string(data), string(again)); diff != "" || err != nil || more != nil {
		t.Errorf("a second update: %v, %v (-first +second):\n%s", err, more, diff)
	}
	return string(data), strings.Join(notes, "\n")
}

// wantInJob checks that a job's text has the parts in order, and none of those that start with "-".
func wantInJob(t *testing.T, workflow, id string, parts ...string) {
	t.Helper()
	_, whole, _ := strings.Cut(workflow, "\n  "+id+":\n")
	whole, _, _ = strings.Cut(whole, "\n\n")
	rest := whole
	for _, part := range parts {
		var found bool
		if unwanted, negated := strings.CutPrefix(part, "-"); negated {
			found = !strings.Contains(whole, unwanted)
		} else {
			_, rest, found = strings.Cut(rest, part)
		}
		if !found {
			t.Fatalf("%s: want %q in:\n%s", id, part, whole)
		}
	}
}

const teamJobs = `
  # Runs first.
  test:
    runs-on: ubuntu-latest
    steps:
      - run: |
          make

          make test

  deploy-docs:
    runs-on: ubuntu-latest
    steps: [{uses: gitopsctr/gitopsctr@v1, with: {operation: status}}]
`

func TestUpdateKeepsTheEditsOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	existing := strings.ReplaceAll(releasedWorkflow(t, "a7ca6196"), "# Log in to your cloud here.", "- {uses: acme/login@v1, with: {role: deploy}}")
	existing = edit(t, existing,
		"17 5", "0 3",
		"actions: read}", "actions: read, id-token: write}",
		"skip the login for them.\n", "skip the login for them.\n      - run: login ${{ matrix.environment }}\n",
		"  deploy-dev:\n", "  deploy-dev:\n    needs: test\n    timeout-minutes: 9\n    env:\n      KEY: ${{ secrets.KEY }}\n      OWN: ${{ secrets.OWN }}\n",
		"runs-on: ubuntu-latest\n    concurrency: gitopsctr-production", "runs-on: big\n    environment: live\n    env:\n      KEY: ${{ secrets.LIVE_KEY }}",
		"with: {environment: staging,", "with: {environment: staging, max-parallel: 2,",
	) + teamJobs
	w := exampleWorkflow()
	w.Needs["production"] = Needs{Secrets: []string{"KEY"}}

	text, warnings := updated(t, w, existing)

	wantInJob(t, text, "check", "-plan-promotion", "deployment: false", "actions/checkout", "run: login ${{ matrix.environment }}", "comment-mode")
	wantInJob(t, text, "route", "-login", "-id-token")
	wantInJob(t, text, "plan-promotion", "-TRUSTED", "-drift-issue", "run: login ${{ inputs.environment }}", "operation: deliver")
	wantInJob(t, text, "deploy-dev", "-KEY", "needs: [route, test]", "environment: dev", "id-token: write", "timeout-minutes: 9", "secrets.OWN",
		"actions/checkout", "acme/login", "operation: deliver", "!success()")
	wantInJob(t, text, "deploy-staging", "needs: [route, deploy-dev, test]", "!failure()", "needs.test.result != 'success'", "acme/login", "max-parallel: 2")
	wantInJob(t, text, "deploy-production", "-secrets.KEY", "runs-on: big", "environment: live", "secrets.LIVE_KEY", "name: gitopsctr-promotion",
		"operation: deliver")
	if !strings.HasSuffix(text, teamJobs) || !strings.Contains(text, "0 3 * * *") || strings.Contains(text, "uid") || strings.Contains(text, "manual:") {
		t.Errorf("want the team's jobs and schedule, and the new form:\n%s", text)
	}
	if !strings.Contains(warnings, "the job manual is removed") {
		t.Errorf("want a warning about the removed job, got %q", warnings)
	}
}

// The two uploads of an unsaved state need different versions of one action.
func TestUpdateOnGiteaKeepsBothUploadsOfAState(t *testing.T) {
	t.Parallel()
	w := exampleWorkflow()
	w.SelfHosted, w.Gitea = true, true
	fresh, _ := updated(t, w, "")
	earlier := regexp.MustCompile(`(?s)      # Later runs can read.*?gitea.localhost'\n`).ReplaceAllString(fresh, "")
	if got, _ := updated(t, w, earlier); earlier == fresh || got != fresh {
		t.Errorf("want the update to add the second upload (-new +updated):\n%s", cmp.Diff(fresh, got))
	}
	pinned := strings.NewReplacer("upload-artifact@v3.2.2", "upload-artifact@0123abc # v3.2.2", "upload-artifact@v4", "upload-artifact@4567def # v4.6.2").Replace(fresh)
	if got, _ := updated(t, w, pinned); got != pinned {
		t.Errorf("want both pins kept (-pinned +updated):\n%s", cmp.Diff(pinned, got))
	}
}

func releasedWorkflow(t *testing.T, commit string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/workflow-" + commit + ".yml")
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestUpdateOfAnUneditedFileEqualsANewOne(t *testing.T) {
	t.Parallel()
	want, _ := updated(t, exampleWorkflow(), "")
	want = edit(t, want, "inputs.service", "inputs.stack", "      service:\n", "      stack:\n") // an update keeps this name
	want = regexp.MustCompile(` *# edited .*\n *types: .*\n`).ReplaceAllString(want, "")         // it only prints this line
	got, _ := updated(t, exampleWorkflow(), releasedWorkflow(t, "2b050b37"))
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-new +updated):\n%s", diff)
	}
}

func TestUpdateKeepsStepsAndOutputsThatTheTeamUses(t *testing.T) {
	t.Parallel()
	existing := edit(t, releasedWorkflow(t, "2b050b37"),
		"      - uses: gitopsctr/gitopsctr@v1\n", "      # Our plan.\n      - id: plan\n        uses: gitopsctr/gitopsctr@v1\n",
		"      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: deliver, environment: staging}}\n",
		"      - {if: vars.FREEZE, run: exit 1}\n      - {uses: gitopsctr/gitopsctr@v1, with: {operation: validate}}\n"+
			"      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: deliver, environment: staging}}\n",
	) + "\n  announce:\n    needs: route\n    if: needs.route.outputs.next == '1'\n    runs-on: ubuntu-latest\n    steps: [{run: echo}]\n"

	text, _ := updated(t, exampleWorkflow(), existing)

	wantInJob(t, text, "check", "# Our plan.", "id: plan")
	wantInJob(t, text, "route", "next: ${{ steps.gitopsctr.outputs.next }}")
	wantInJob(t, text, "deploy-staging", "needs.*.result", "vars.FREEZE", "operation: validate", "operation: deliver")
}

func TestUpdateFollowsTheDocuments(t *testing.T) {
	t.Parallel()
	w := exampleWorkflow()
	existing := edit(t, releasedWorkflow(t, "2b050b37"),
		"- {uses: actions/checkout@v7, with: {persist-credentials: false}}", "- uses: actions/checkout@0123abc # v7.0.1\n        with: {lfs: true}",
		"      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: deliver, environment: staging}}\n",
		"      - run: before\n      - {id: gitopsctr, uses: gitopsctr/gitopsctr@v1, with: {operation: deliver, environment: staging}}\n"+
			"      - {uses: gitopsctr/gitopsctr@v1, with: {operation: promote}}\n      - {uses: actions/upload-artifact@v7, with: {name: logs}}\n")
	existing = strings.ReplaceAll(existing, "actions/checkout@v7", "actions/checkout@0123abc")
	existing = edit(t, existing, "- {uses: actions/checkout@0123abc, with: {persist-credentials: false}}",
		"- uses: actions/checkout@0123abc\n        with: {persist-credentials: false}")
	w.Stages = [][]string{{"dev"}, {"staging", "qa"}, {"production"}}
	w.Needs["qa"] = Needs{Host: true, Toolchains: []Toolchain{{tool: bunTool}}}

	text, warnings := updated(t, w, existing)

	wantInJob(t, text, "check", "[dev, staging, qa, production]", "@0123abc # v7.0.1", "lfs: true", "~/.cache", "setup-bun", "host@v1")
	wantInJob(t, text, "stage-2", "environment: ${{ matrix.environment }}", "@0123abc", "setup-bun", "run: before", "host@v1",
		"operation: promote", "name: logs", "gitopsctr-recovery-${{ matrix.environment }}")
	if strings.Contains(text, "deploy-staging") || !strings.Contains(text, `"dev staging,qa production"`) || !strings.Contains(warnings, "stage-2 has your steps") {
		t.Errorf("want the new stages and a warning, got %q and:\n%s", warnings, text)
	}
}

func TestUpdateTakesTheTeamsOrder(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, exampleWorkflow(), "")
	text, _ := updated(t, exampleWorkflow(), edit(t, fresh, "dev staging production", "staging dev production"))
	wantInJob(t, text, "deploy-dev", "needs: [route, deploy-staging]", "outputs.deploy-dev, 'start')")
	wantInJob(t, text, "deploy-staging", "needs: [route]", "outputs.deploy-staging == 'start'", "deploy-dev: ${{ steps.gitopsctr.outputs.next == '2'")
}

func TestUpdateKeepsTheHostVariant(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, exampleWorkflow(), "")
	text, _ := updated(t, exampleWorkflow(), strings.ReplaceAll(fresh, "gitopsctr@v1", "gitopsctr/host@v1.2.3"))
	wantInJob(t, text, "deploy-dev", "~/.cache/gitopsctr", "gitopsctr/host@v1.2.3")
}

func TestUpdateKeepsTheAction(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, exampleWorkflow(), "")
	files := map[string]string{"new": fresh, "2b050b37": releasedWorkflow(t, "2b050b37"), "a7ca6196": releasedWorkflow(t, "a7ca6196")}
	for name, file := range files {
		for kept, asHost := range map[string]string{
			"acme/gitopsctr@0123abc":                   "acme/gitopsctr/host@0123abc",
			"acme/delivery@release/v0":                 "acme/delivery/host@release/v0",
			"https://git.example.test/acme/deliver@v0": "https://git.example.test/acme/deliver/host@v0",
			"./.github/actions/deliver":                "./.github/actions/deliver/host",
		} {
			w := exampleWorkflow()
			w.Stages = append(w.Stages, []string{"dr"})
			existing := strings.ReplaceAll(file, "gitopsctr/gitopsctr@v1", kept)
			wantAction := func(want string) {
				t.Helper()
				text, _ := updated(t, w, existing)
				if uses := regexp.MustCompile(`uses: ["']?`+regexp.QuoteMeta(want)+`["']?\n`).FindAllString(text, -1); len(uses) != 7 {
					t.Fatalf("%s with %s: want %s in all 7 jobs:\n%s", name, kept, want, text)
				}
			}
			wantAction(kept)
			w.Needs["dr"] = Needs{Host: true}
			wantAction(asHost)
			w.Action = Action{repository: "other/tool", ref: "v2"}
			wantAction("other/tool/host@v2")
		}
	}
}

func TestUpdateKeepsThePinOfEachJob(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, exampleWorkflow(), "")
	existing := strings.ReplaceAll(fresh, "gitopsctr/gitopsctr@v1", "acme/gitopsctr@0123abc # v1.2.3")
	existing = edit(t, existing, "0123abc # v1.2.3\n        with:\n          operation: deliver\n          environment: dev",
		"main\n        with:\n          operation: deliver\n          environment: dev")
	w := exampleWorkflow()
	w.Stages = append(w.Stages, []string{"dr"})

	text, warnings := updated(t, w, existing)

	wantInJob(t, text, "deploy-dev", "acme/gitopsctr@main\n")
	wantInJob(t, text, "deploy-production", "acme/gitopsctr@0123abc # v1.2.3\n")
	if !strings.Contains(warnings, "the Action stays acme/gitopsctr@0123abc") {
		t.Errorf("want a warning about the kept Action, got %q", warnings)
	}
}

func TestUpdateKeepsThePinsOfOtherActions(t *testing.T) {
	t.Parallel()
	fresh, _ := updated(t, exampleWorkflow(), "")
	tagged := regexp.MustCompile(`(uses: actions/\S+@)(v\d+)`)
	pinned := tagged.ReplaceAllString(fresh, "${1}"+strings.Repeat("a", 40)+" # $2")
	w := exampleWorkflow()
	w.Stages = append(w.Stages, []string{"dr"})

	text, _ := updated(t, w, pinned)

	wantInJob(t, text, "deploy-dr", "actions/checkout@aaaa")
	if tags := tagged.FindAllString(text, -1); tags != nil {
		t.Errorf("want only commits, got %q", tags)
	}
}

func TestParseAction(t *testing.T) {
	t.Parallel()
	for text, valid := range map[string]bool{
		"acme/gitopsctr@v1": true, "acme/x.y/host@release/1.2": true, "https://git.example.test:3000/acme/x@0123abc": true, "acme/host@v1": true,
		"acme/gitopsctr": false, "gitopsctr@v1": false, "acme/x@": false, "acme/x@v1 # y": false, "acme/x@v1\nrun: y": false, "a/b@${{ x }}": false,
	} {
		if a, err := ParseAction(text); (err == nil) != valid || valid && a.uses(a.host) != text {
			t.Errorf("%q: want valid %t, got %+v, %v", text, valid, a, err)
		}
	}
}

func TestUpdateRefusesWhatItWouldDamage(t *testing.T) {
	t.Parallel()
	for existing, want := range map[string]string{
		"jobs:\n  a: [": "line 2",
		"- a":           "line 1",
		"jobs:\n  route:\n    steps: [{run: mine}]": `"route" already defined`,
	} {
		if _, _, err := exampleWorkflow().Update([]byte(existing)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want an error with %q, got %v", existing, want, err)
		}
	}
}
