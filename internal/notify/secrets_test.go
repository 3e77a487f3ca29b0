package notify_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/notify"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

const (
	subscription = "6f1c2d3e-aaaa"
	passesSecret = "env: {TF_VAR_id: '${{ secrets.ID }}'}"
)

// jobWith returns the Notifier of a job in which TF_VAR_id has a value, and whose workspace has a workflow in the directory dir.
func jobWith(t *testing.T, server *forgetest.Server, dir, workflow, value string) notify.Notifier {
	t.Helper()
	n := job(server, 1)
	n.Workspace = t.TempDir()
	n.Getenv = func(name string) string { return map[string]string{"TF_VAR_id": value}[name] }
	gittest.Write(t, filepath.Join(n.Workspace, dir, ".github/workflows/deploy.yml"), workflow)
	return n
}

// runShowing returns a run of one Unit that has a value in its plan, or in its error if it has failed.
func runShowing(operation report.Operation, outcome, value string) report.Run {
	run := runOf(operation, "app="+outcome)
	if outcome == "failed" {
		run.Units[0].Err = "no role in /subscriptions/" + value + "/groups"
	} else {
		run.Units[0].PlanText = "  ~ scope = /subscriptions/" + value + "/groups"
	}
	return run
}

func TestReportsMaskTheSecretsOfWorkflows(t *testing.T) {
	t.Parallel()
	plan := func(outcome string) func(*testing.T, notify.Notifier) error {
		return func(t *testing.T, n notify.Notifier) error {
			_, err := beginPlan(t, n, 1).Finish(t.Context(), runShowing("plan", outcome, subscription))
			return err
		}
	}
	for name, post := range map[string]func(*testing.T, notify.Notifier) error{
		"a plan":              plan("planned"),
		"the error of a plan": plan("failed"),
		"the error of a deployment": func(t *testing.T, n notify.Notifier) error {
			_, err := n.PostOutcome(t.Context(),
				notify.Deployment{Run: runShowing("converge", "failed", subscription), Commit: mergeOf(1), Branch: "main", Pushed: true})
			return err
		},
		"a drift issue": func(t *testing.T, n notify.Notifier) error {
			return n.UpdateDriftIssue(t.Context(), notify.DriftCheck{Run: runShowing("verify", "drifted", subscription)})
		},
		"the issue of a repair": func(t *testing.T, n notify.Notifier) error {
			repaired := runOf("converge", "app=applied").Units
			repaired[0].Changes.Resources = []driver.ResourceChange{{Address: `role["/subscriptions/` + subscription + `/groups"]`, Action: "update"}}
			return n.UpdateDriftIssue(t.Context(), notify.DriftCheck{Run: runOf("verify", "app=verified"), Repaired: repaired})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			server.AddIssue(mergedPullRequest(1))
			mustSucceed(t, post(t, jobWith(t, server, ".", passesSecret, subscription)))
			posted := commentsOn(server, 1)
			for _, issue := range server.Issues() {
				posted += issue.Body
			}
			wantText(t, "/subscriptions/***/groups", posted)
			if strings.Contains(posted, subscription) {
				t.Errorf("want no secret, got %q", posted)
			}
		})
	}
}

func TestVariablesThatWorkflowsSetFromSecrets(t *testing.T) {
	t.Parallel()
	const step = "jobs:\n deploy:\n  steps:\n  - "
	for _, test := range []struct {
		name, workflow string
		masked         bool
	}{
		{"the env of a job", "on: push\njobs: {deploy: {" + passesSecret + "}}", true},
		{"the env of a step", step + passesSecret, true},
		{"an anchor", "jobs: {a: {outputs: &shared {TF_VAR_id: '${{ secrets.ID }}'}}, b: {env: *shared}}", true},
		{"a condition over several lines", "env:\n TF_VAR_id: |-\n  ${{ github.ref == 'main'\n  && secrets.ID || '' }}", true},
		{"a computed name", "env:\n TF_VAR_id: ${{secrets[format('{0}_ID', matrix.stage)]}}", true},
		{"a line of a script", step + "run: |\n     echo A=1\n     echo \"TF_VAR_id=${{ secrets.ID }}\" >> $GITHUB_ENV", true},
		{"its second assignment", step + "run: export A=1 TF_VAR_id=${{ secrets.ID }}", true},
		{"a copy of such a variable", step + "{env: {ID: '${{ secrets.ID }}'}, run: 'echo TF_VAR_id=${ID} >> $GITHUB_ENV'}", true},
		{"a copy that is written before its source", step + "run: |\n     share() { echo TF_VAR_id=$ID >> $GITHUB_ENV; }\n     ID=${{ secrets.ID }} share", true},
		{"a copy of another variable", step + "{env: {ID: '${{ secrets.ID }}'}, run: 'echo TF_VAR_id=$IDS >> $GITHUB_ENV'}", false},
		{"a quoted value", step + `run: TF_VAR_id="id ${{ secrets.ID }}"`, true},
		{"the assignment before a secret", step + "run: TF_VAR_id=1 login ${{ secrets.ID }}", false},
		{"the line before a secret", step + "run: |\n     echo TF_VAR_id=1\n     echo B=${{ secrets.ID }}", false},
		{"a variable of the repository", "env: {TF_VAR_id: '${{ vars.ID }}', OTHER: '${{ secrets.ID }}'}", false},
		{"a file named secrets", "env: {TF_VAR_id: '${{ vars.DIR }}/secrets.yaml'}", false},
		{"a step named secrets", "env: {TF_VAR_id: '${{ steps.secrets.outputs.count }}'}", false},
		{"a comment", "on: push\n# " + passesSecret, false},
		{"a malformed file", "env: [", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			if got := planMasks(t, server, jobWith(t, server, ".", test.workflow, subscription), subscription); got != test.masked {
				t.Errorf("want the value masked: %t, got %q", test.masked, commentsOn(server, 1))
			}
		})
	}
}

func TestSecretsThatLocalActionsPassOn(t *testing.T) {
	t.Parallel()
	const (
		deploy = ".github/actions/deploy"
		secret = "with: {subscription-id: '${{ secrets.ID }}'}"
		input  = "env: {TF_VAR_id: '${{ inputs.subscription-id }}'}"
	)
	for _, test := range []struct {
		name, caller, file, step string
		masked                   bool
	}{
		{"an input", "uses: ./" + deploy + ", " + secret, deploy + "/action.yml", input, true},
		{"an action in another directory", "uses: ./ci/deploy, " + secret, "ci/deploy/action.yaml", input, true},
		{"an action that is named by its repository", "uses: acme/shop/" + deploy + "@main, " + secret, deploy + "/action.yml", input, true},
		{"an action that another one calls", "uses: ./outer, with: {id: '${{ secrets.ID }}'}", "inner/action.yml", input, true},
		{"another spelling of the input", secret, deploy + "/action.yml", `env: {TF_VAR_id: "${{ inputs['Subscription-ID'] }}"}`, true},
		{"a variable of the caller", "env: {ID: '${{ secrets.ID }}'}", deploy + "/action.yml", "env: {TF_VAR_id: '${{ env.ID }}'}", true},
		{"an input that is no secret", "with: {subscription-id: '${{ vars.ID }}', subscription: '${{ secrets.ID }}'}", deploy + "/action.yml", input, false},
		{"an action that nothing calls", secret, "ci/deploy/action.yml", input, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			server := forgetest.New(t)
			n := jobWith(t, server, ".", "jobs: {deploy: {steps: [{"+test.caller+"}]}}", subscription)
			gittest.Write(t, filepath.Join(n.Workspace, test.file), "runs: {steps: [{"+test.step+"}]}")
			gittest.Write(t, filepath.Join(n.Workspace, "outer/action.yml"),
				"runs: {steps: [{uses: ./inner, with: {subscription-id: '${{ inputs.id }}'}}, {uses: ./outer}]}")
			if got := planMasks(t, server, n, subscription); got != test.masked {
				t.Errorf("want the value masked: %t, got %q", test.masked, commentsOn(server, 1))
			}
		})
	}
}

func planMasks(t *testing.T, server *forgetest.Server, n notify.Notifier, value string) bool {
	t.Helper()
	server.AddIssue(pullRequest(1))
	_, err := beginPlan(t, n, 1).Finish(t.Context(), runShowing("plan", "planned", value))
	mustSucceed(t, err)
	return !strings.Contains(commentsOn(server, 1), "/subscriptions/"+value)
}

func TestWorkflowsOfACheckoutBelowTheWorkspaceCount(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	n := jobWith(t, server, "shop", passesSecret, subscription)
	n.Directory = "shop/infra"
	if !planMasks(t, server, n, subscription) {
		t.Errorf("want no secret, got %q", commentsOn(server, 1))
	}
}

func TestShortValuesOfSecretsStay(t *testing.T) {
	t.Parallel()
	server := forgetest.New(t)
	if planMasks(t, server, jobWith(t, server, ".", passesSecret, "12345"), "12345") {
		t.Errorf("want the value, got %q", commentsOn(server, 1))
	}
}
