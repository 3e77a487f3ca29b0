package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

var inGeneratedWorkflow = Options{Workflow: Workflow{Generated: true}}

// A merge deploys nothing in a promoted environment, so advice that ends with a merge would lead nowhere.
func TestAdviceForPromotedEnvironment(t *testing.T) {
	t.Parallel()
	failed := []report.UnitResult{{Unit: "app", Outcome: report.Failed, Err: "cause"}}
	for _, run := range []report.Run{
		{Operation: report.OpConverge, Result: report.RunFailed, Units: failed},
		{Operation: report.OpPromote, Result: report.RunFailed, Units: failed},
		{Operation: report.OpVerify, Result: report.RunDrifted, Units: []report.UnitResult{{Unit: "app", Outcome: report.Drifted}}},
	} {
		run.Environment = "prod"
		if got := Comment(run, inGeneratedWorkflow); strings.Contains(got, "`plan-promotion`") {
			t.Errorf("%s: want no promotion of an environment that pushes deploy, got:\n%s", run.Operation, got)
		}
		run.Promotion = &remedy.Remedy{Operation: remedy.Promote, Environment: "prod", Converges: true}
		for options, want := range map[*Options]string{
			&inGeneratedWorkflow: "run the workflow for `prod` with the operation `plan-promotion`.",
			{}:                   "run `gitopsctr promote --environment prod --converge`.",
		} {
			if got := Comment(run, *options); !strings.Contains(got, want) {
				t.Errorf("%s: want %q in:\n%s", run.Operation, want, got)
			}
		}
	}
}

func TestManualRunNamesItsOperation(t *testing.T) {
	t.Parallel()
	blocked := func(name string, action report.Action) report.UnitResult {
		return report.UnitResult{Unit: name, Outcome: report.Blocked, Action: action, NeededApproval: name + ":12"}
	}
	db := []report.UnitResult{blocked("db", report.Apply)}
	unneeded := []report.UnitResult{{Unit: "db", Outcome: report.Blocked, Action: report.Apply, UnneededApproval: true}}
	removed := cleanUnit("db")
	removed.NeededApproval, removed.DeleteWith = "db:12", &remedy.Remedy{Operation: remedy.Delete, Kind: "unit", Name: "db"}
	for _, tt := range []struct {
		run  report.Run
		want string
	}{
		{report.Run{Operation: report.OpConverge, Units: db}, "the operation `converge` and `approve` set to `db:12`."},
		{report.Run{Operation: report.OpRollback, Units: db}, "the operation `converge` and `approve` set to `db:12`."},
		{report.Run{Operation: report.OpReconcile, Units: db}, "the operation `reapply`, `unit` set to `db` and `approve` set to `db:12`."},
		{report.Run{Operation: report.OpDelete, Units: []report.UnitResult{blocked("a", report.Destroy), blocked("b", report.Destroy)}},
			"the operation `converge` and `approve` set to:\n"},
		{report.Run{Operation: report.OpConverge, Units: unneeded}, "with the operation `converge`."},
		{report.Run{Operation: report.OpReconcile, Units: unneeded}, "with the operation `reapply` and `unit` set to `db`."},
		{planRun(removed), "the operation `delete-removed` and `approve` set to:\n"},
	} {
		if got := Comment(tt.run, inGeneratedWorkflow); !strings.Contains(got, tt.want) {
			t.Errorf("%s: want %q in:\n%s", tt.run.Operation, tt.want, got)
		}
	}
}

func TestFindingOfPlanCheckAppearsOnce(t *testing.T) {
	t.Parallel()
	rejected := report.UnitResult{Unit: "db", Outcome: report.Blocked, CheckOutput: "FAIL no owner\n1 failure\n",
		Err: "blocked by plan-check: exit status 1:\nFAIL no owner\n1 failure"}
	other := report.UnitResult{Unit: "app", Outcome: report.Failed, Err: "cause"}
	for _, run := range []report.Run{planRun(rejected), planRun(other, rejected)} {
		if got := Comment(run, Options{}); strings.Count(got, "no owner") != 1 || !strings.Contains(got, "blocked by plan-check") {
			t.Errorf("want the error, and its finding once, got:\n%s", got)
		}
	}
}

func TestActorLinksToItsRun(t *testing.T) {
	t.Parallel()
	options := Options{ServerURL: "https://forge.test", Repository: "acme/shop"}
	for stored, want := range map[string]string{
		"kim in https://forge.test/acme/shop/actions/runs/7":  "by [`kim`](https://forge.test/acme/shop/actions/runs/7) ",
		"kim in https://forge.test/acme/other/actions/runs/7": "by `kim` ",
		"Kim in Berlin": "by `Kim in Berlin` ",
	} {
		run := report.Run{Operation: report.OpConverge,
			Units:    []report.UnitResult{{Unit: "db", Outcome: report.Applied, GivenApproval: "db:12", Approver: stored}},
			Problems: []report.Problem{report.Explain("a hold was placed by `%s` today", stored).Problem(report.Warning)}}
		if got := Comment(run, options); strings.Count(got, want) != 2 {
			t.Errorf("want %q for the approval and the hold in:\n%s", want, got)
		}
	}
}

// A hold would refuse the documents, so the command must not apply them.
func TestRecoveryAdvisesFinishingThePublishedWork(t *testing.T) {
	t.Parallel()
	run := report.Run{Operation: report.OpRecover, Environment: "prod", Result: report.RunPublished,
		Next: &remedy.Remedy{Operation: remedy.Converge, Environment: "prod", Resumes: true}}
	if got := Comment(run, Options{}); !strings.Contains(got, "run `gitopsctr converge --environment prod --authored=false`") {
		t.Errorf("want a converge without documents in:\n%s", got)
	}
}
