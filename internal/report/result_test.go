package report

import "testing"

func TestResultOf(t *testing.T) {
	t.Parallel()
	teardown := UnitResult{Outcome: Waiting, State: Wait, Forecast: &Forecast{Teardown: true}}
	for _, tt := range []struct {
		name  string
		op    Operation
		units []UnitResult
		want  Result
	}{
		{"no Units", OpConverge, nil, RunClean},
		{"a skipped Unit fails a converge", OpConverge, []UnitResult{{Outcome: Locked}, {Outcome: Skipped}}, RunFailed},
		{"but not a plan", OpPlan, []UnitResult{{Outcome: BlockedUnrelated}}, RunClean},
		{"an applied Unit with outdated inputs", OpConverge, []UnitResult{{Outcome: Applied, State: Wait}}, RunWaiting},
		{"deferred work", OpConverge, []UnitResult{{Outcome: PartlyApplied, State: Ready}}, RunWaiting},
		{"deferred work that another run has done", OpConverge, []UnitResult{{Outcome: PartlyApplied, State: Clean}}, RunClean},
		{"a teardown is planned", OpPlan, []UnitResult{teardown, {Outcome: Waiting}}, RunPlanned},
		{"a blocked plan", OpPlan, []UnitResult{teardown, {Outcome: Blocked}}, RunFailed},
		{"drift outranks a wait", OpVerify, []UnitResult{{Outcome: Drifted}, {Outcome: Waiting}}, RunDrifted},
		{"a clean Unit", OpReconcile, []UnitResult{{Outcome: Unchanged, State: Clean}}, RunUnchanged},
		{"a document that changed during the apply", OpReconcile, []UnitResult{{Outcome: Applied, State: Ready}}, RunWaiting},
		{"invalid evidence", OpStatus, []UnitResult{{Outcome: Failed, State: Invalid}}, RunClean},
		{"a released lease", OpRecover, []UnitResult{{Outcome: Unchanged}}, RunPublished},
		{"a lease that stays", OpRecover, []UnitResult{{Outcome: Unchanged}, {Outcome: Stuck}}, RunWaiting},
	} {
		if got := ResultOf(tt.op, tt.units); got != tt.want {
			t.Errorf("%s: want %q, got %q", tt.name, tt.want, got)
		}
	}
}
