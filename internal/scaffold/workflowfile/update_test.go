package workflowfile

import (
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

// deliverStep starts the step of a stage's job that runs gitopsctr.
const deliverStep = "      - name: Deploy, or run the manual operation\n"

func TestUpdateKeepsTheEditsOfTheTeam(t *testing.T) {
	t.Parallel()
	before := exampleWorkflow()
	before.Promoted = nil
	before.Needs["dev"] = Needs{Secrets: []string{"KEY"}}
	existing, _ := updated(t, before, "")
	existing = strings.ReplaceAll(existing, deliverStep, "      - {uses: acme/login@v1, with: {role: deploy}}\n"+deliverStep)
	existing = edit(t, existing, "17 5", "0 3",
		"      - name: Plan, or check", "      - run: login ${{ matrix.environment }}\n      - name: Plan, or check",
		"          environment: staging\n", "          environment: staging\n          max-parallel: 2\n")
	existing = editJob(t, existing, "deploy-dev", "    needs: [route]\n", "    needs: [route, test]\n    timeout-minutes: 9\n")
	existing = editJob(t, existing, "deploy-dev", "    permissions:\n", "    permissions:\n      id-token: write\n")
	existing = editJob(t, existing, "deploy-dev", "    env:\n", "    env:\n      OWN: ${{ secrets.OWN }}\n")
	existing = editJob(t, existing, "deploy-production", "ubuntu-latest\n    environment: production\n",
		"big\n    environment: live\n    env:\n      KEY: ${{ secrets.LIVE_KEY }}\n")
	w := exampleWorkflow()
	w.Needs["production"] = Needs{Secrets: []string{"KEY"}}

	text, _ := updated(t, w, existing+teamJobs)

	wantInJob(t, text, "check", "-plan-promotion", "deployment: false", "actions/checkout", "run: login ${{ matrix.environment }}", "comment-mode")
	wantInJob(t, text, "route", "-login", "-id-token")
	wantInJob(t, text, "plan-promotion", "-TRUSTED", "-drift-issue", "run: login ${{ inputs.environment }}", "operation: deliver")
	wantInJob(t, text, "deploy-dev", "-KEY", "needs: [route, test]", "environment: dev", "id-token: write", "timeout-minutes: 9", "secrets.OWN",
		"actions/checkout", "acme/login", "operation: deliver", "!success()")
	wantInJob(t, text, "deploy-staging", "needs: [route, deploy-dev, test]", "!failure()", "needs.test.result != 'success'", "acme/login", "max-parallel: 2")
	wantInJob(t, text, "deploy-production", "-secrets.KEY", "runs-on: big", "environment: live", "secrets.LIVE_KEY", "name: gitopsctr-promotion",
		"operation: deliver")
	if !strings.HasSuffix(text, teamJobs) || !strings.Contains(text, "0 3 * * *") {
		t.Errorf("want the team's jobs and schedule:\n%s", text)
	}
}

// The two uploads of an unsaved state need different versions of one action.
func TestUpdateOnGiteaKeepsBothUploadsOfAState(t *testing.T) {
	t.Parallel()
	w := exampleWorkflow()
	w.SelfHosted, w.Gitea = true, true
	fresh, _ := updated(t, w, "")
	single := regexp.MustCompile(`(?s)      # Later runs can read.*?gitea.localhost'\n`).ReplaceAllString(fresh, "")
	if got, _ := updated(t, w, single); single == fresh || got != fresh {
		t.Errorf("want the update to add the second upload (-new +updated):\n%s", cmp.Diff(fresh, got))
	}
	pinned := strings.NewReplacer("upload-artifact@v3.2.2", "upload-artifact@0123abc # v3.2.2", "upload-artifact@v4", "upload-artifact@4567def # v4.6.2").Replace(fresh)
	if got, _ := updated(t, w, pinned); got != pinned {
		t.Errorf("want both pins kept (-pinned +updated):\n%s", cmp.Diff(pinned, got))
	}
}

func TestUpdateKeepsStepsAndOutputsThatTheTeamUses(t *testing.T) {
	t.Parallel()
	existing, _ := updated(t, exampleWorkflow(), "")
	existing = editJob(t, existing, "route", "    outputs:\n", "    outputs:\n      next: ${{ steps.gitopsctr.outputs.next }}\n")
	existing = editJob(t, existing, "deploy-staging", deliverStep,
		"      - {if: vars.FREEZE, run: exit 1}\n      - {uses: gitopsctr/gitopsctr@v1, with: {operation: validate}}\n"+deliverStep)
	existing = edit(t, existing, "      - name: Plan, or check", "      # Our plan.\n      - id: plan\n        name: Plan, or check") + "\n  announce:\n    needs: route\n    if: needs.route.outputs.next == '1'\n    runs-on: ubuntu-latest\n    steps: [{run: echo}]\n"
	w := exampleWorkflow()
	w.Stages = append(w.Stages, []string{"dr"})

	text, _ := updated(t, w, existing)

	wantInJob(t, text, "check", "# Our plan.", "id: plan")
	wantInJob(t, text, "route", "next: ${{ steps.gitopsctr.outputs.next }}")
	wantInJob(t, text, "deploy-staging", "needs.*.result", "vars.FREEZE", "operation: validate", "operation: deliver")
}

func TestUpdateFollowsTheDocuments(t *testing.T) {
	t.Parallel()
	w := exampleWorkflow()
	existing, _ := updated(t, w, "")
	existing = edit(t, existing, "actions/checkout@v7\n        with:\n", "actions/checkout@0123abc # v7.0.1\n        with:\n          lfs: true\n")
	existing = strings.ReplaceAll(existing, "actions/checkout@v7", "actions/checkout@0123abc")
	existing = editJob(t, existing, "deploy-staging", deliverStep, "      - run: before\n"+deliverStep)
	existing = editJob(t, existing, "deploy-staging", "      # The state contains",
		"      - {uses: gitopsctr/gitopsctr@v1, with: {operation: promote}}\n      - {uses: actions/upload-artifact@v7, with: {name: logs}}\n      # The state contains")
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
	for kept, asHost := range map[string]string{
		"acme/gitopsctr@0123abc":                   "acme/gitopsctr/host@0123abc",
		"acme/delivery@release/v0":                 "acme/delivery/host@release/v0",
		"https://git.example.test/acme/deliver@v0": "https://git.example.test/acme/deliver/host@v0",
		"./.github/actions/deliver":                "./.github/actions/deliver/host",
	} {
		w := exampleWorkflow()
		w.Stages = append(w.Stages, []string{"dr"})
		existing := strings.ReplaceAll(fresh, "gitopsctr/gitopsctr@v1", kept)
		wantAction := func(want string) {
			t.Helper()
			text, _ := updated(t, w, existing)
			if uses := regexp.MustCompile(`uses: ["']?`+regexp.QuoteMeta(want)+`["']?\n`).FindAllString(text, -1); len(uses) != 7 {
				t.Fatalf("%s: want %s in all 7 jobs:\n%s", kept, want, text)
			}
		}
		wantAction(kept)
		w.Needs["dr"] = Needs{Host: true}
		wantAction(asHost)
		w.Action = Action{repository: "other/tool", ref: "v2"}
		wantAction("other/tool/host@v2")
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
		"on: {workflow_dispatch: {inputs: {operation: {options: [delete-removed]}}}}": "lack the input previewed-effects",
		"jobs:\n  route:\n    steps: [{run: mine}]":                                   `"route" already defined`,
	} {
		if _, _, err := exampleWorkflow().Update([]byte(existing)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: want an error with %q, got %v", existing, want, err)
		}
	}
}

// exampleFile returns a new file for exampleWorkflow.
func exampleFile(t *testing.T) string {
	t.Helper()
	text, _ := updated(t, exampleWorkflow(), "")
	return text
}
