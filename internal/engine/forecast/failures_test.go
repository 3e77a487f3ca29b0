package forecast

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// The Unit app reads the output id of net. An error is excused only if a value that the plan lacks can explain it.
func TestWhichErrorsAreFinal(t *testing.T) {
	t.Parallel()
	ref := &expression.Reference{Kind: expression.FromReceipt, Unit: "net", Pointer: "/outputs/id", At: "/env/ID"}
	unknown := []*expression.Unavailable{{Reference: ref, Producer: "net"}}
	planned := &unitPlan{result: report.UnitResult{Outcome: report.Planned}}
	failed := &unitPlan{result: report.UnitResult{Outcome: report.Failed}}
	failsAnyway := &unitPlan{result: failed.result, failsAnyway: true}
	for name, row := range map[string]struct {
		app              desired.Decision
		netPlan, appPlan *unitPlan
		excused, final   bool
	}{
		"a plan that succeeds":                      {app: desired.Decision{Assumed: unknown}, netPlan: planned, appPlan: planned},
		"a failure with known values":               {netPlan: planned, appPlan: failed, final: true},
		"a failure with an assumed value":           {app: desired.Decision{Assumed: unknown}, netPlan: planned, appPlan: failed, excused: true},
		"a failure that no value can end":           {app: desired.Decision{Assumed: unknown}, netPlan: planned, appPlan: failsAnyway, final: true},
		"a document that cannot be built":           {app: desired.Decision{Assumed: unknown, Err: errors.New("invalid")}, appPlan: failed, final: true},
		"waiting for a planned producer":            {app: desired.Decision{Waits: unknown}, netPlan: planned},
		"waiting for a producer that has failed":    {app: desired.Decision{Waits: unknown}, netPlan: failed, final: true},
		"a fallback for a producer that has failed": {app: desired.Decision{Fallbacks: []*expression.Reference{ref}}, netPlan: failed, final: true},
	} {
		row.app.Unit = "app"
		empty := &observed.State{}
		k := &knowledge{view: &environment.View{State: empty}, next: empty, plans: map[string]*unitPlan{"net": row.netPlan, "app": row.appPlan},
			candidate: &desired.Candidate{Decisions: []desired.Decision{row.app, {Unit: "net"}}}}
		if excused, final := k.excuses("app"), k.failsCheck("app"); excused != row.excused || final != row.final {
			t.Errorf("%s: want excused %t and final %t, got %t and %t", name, row.excused, row.final, excused, final)
		}
	}
}

func TestUnitsThatWaitForEachOtherHaveNoFinalError(t *testing.T) {
	t.Parallel()
	waitsFor := func(unit, producer string) desired.Decision {
		return desired.Decision{Unit: unit, Waits: []*expression.Unavailable{{Reference: &expression.Reference{Unit: producer}}}}
	}
	k := &knowledge{candidate: &desired.Candidate{Decisions: []desired.Decision{waitsFor("a", "b"), waitsFor("b", "a")}}}
	if k.failsCheck("a") {
		t.Error("the cycle counts as a failed plan; Build.Cycles reports it")
	}
}

func TestWhichProducersOfAnotherEnvironmentStayUnplanned(t *testing.T) {
	t.Parallel()
	for name, row := range map[string]struct {
		decision       desired.Decision
		plan           *unitPlan
		selected, want bool
	}{
		"unchanged":                    {},
		"changed, and needs no driver": {decision: desired.Decision{Changed: true}, selected: true},
		"changed, and not selected":    {decision: desired.Decision{Changed: true}, want: true},
		"waits for a value":            {decision: desired.Decision{Waits: []*expression.Unavailable{{}}}, selected: true, want: true},
		"its plan has failed":          {plan: &unitPlan{result: report.UnitResult{Outcome: report.Failed}}, selected: true, want: true},
	} {
		row.decision.Unit = "net"
		k := &knowledge{next: &observed.State{}, plans: map[string]*unitPlan{"net": row.plan},
			candidate: &desired.Candidate{Decisions: []desired.Decision{row.decision}}}
		if got := k.leavesUnplanned("net", row.selected); got != row.want {
			t.Errorf("%s: want %t, got %t", name, row.want, got)
		}
	}
}
