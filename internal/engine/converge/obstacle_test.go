package converge

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Each row adds a fact to those of the rows before it, and that fact takes precedence.
func TestCauseOfAnIdleUnit(t *testing.T) {
	t.Parallel()
	var u idleUnit
	for _, tt := range []struct {
		add     func()
		outcome report.Outcome
		reason  string
	}{
		{func() { u.state = report.Clean }, "", ""},
		{func() { u.state = report.Ready }, report.Skipped, "the run ended before it started"},
		{func() { u.waitingProducer = "net" }, report.Waiting, "its producer net waits for a dependency"},
		{func() { u.waitingDependency = "dns" }, report.Waiting, "its dependency dns waits for its new document"},
		{func() { u.leasedProducer = "queue" }, report.Waiting, "its producer queue is leased by another run"},
		{func() { u.stoppedProducer = "db" }, report.Skipped, "its producer db failed"},
		{func() { u.planUnconfirmed = true }, report.Waiting, "the plan of its producer db is not confirmed"},
		{func() { u.planBlocked = true }, report.Waiting, "the plan of its producer db is blocked"},
		{func() { u.deletion = reason.Text("still needed") }, "", "still needed"},
		{func() { u.lock = apply.Lock{Reason: reason.Text("leased"), Outcome: report.Locked} }, report.Locked, "its change waits for a lock: leased"},
		{func() { u.proposed = true }, report.Waiting, ""},
		{func() { u.state = report.Invalid }, "", ""},
	} {
		tt.add()
		r := u.describe(report.UnitResult{})
		if r.Outcome != tt.outcome || r.Reason.String() != tt.reason {
			t.Errorf("%+v: want %q and %q, got %q and %q", u, tt.outcome, tt.reason, r.Outcome, r.Reason)
		}
	}
}

// obstacles says in which way each outcome of a task holds up the Unit's consumers, if the Unit is still ready afterwards. The linter
// requires a row for each outcome.
//
//exhaustive:enforce
var obstacles = map[report.Outcome]string{
	report.Unchanged:        "",
	report.Restamped:        "",
	report.Applied:          "",
	report.PartlyApplied:    "",
	report.Planned:          "",
	report.Verified:         "",
	report.Drifted:          "",
	report.Destroyed:        "",
	report.Waiting:          "locked",
	report.Locked:           "locked",
	report.Abandoned:        "locked",
	report.Stuck:            "locked",
	report.Unconfirmed:      "unconfirmed",
	report.Failed:           "failed",
	report.Blocked:          "failed",
	report.Skipped:          "",
	report.BlockedUnrelated: "",
}

func TestObstacleOfEachOutcome(t *testing.T) {
	t.Parallel()
	empty := observed.PlaneOf("main", gitstate.EmptySnapshot())
	state, err := observed.Load(empty, empty, observed.NewCache())
	if err != nil {
		t.Fatal(err)
	}
	ready := observed.Status{Condition: observed.Ready}
	for outcome, want := range obstacles {
		l := &ledger{view: func() *environment.View { return &environment.View{State: state} },
			records: map[string]*record{"db": {result: report.UnitResult{Outcome: outcome}}}}
		got := ""
		for obstacle, applies := range map[string]bool{"failed": l.failed("db", ready), "locked": l.locked("db", ready), "unconfirmed": l.awaitsAnswer("db")} {
			if applies {
				got += obstacle
			}
		}
		if got != want {
			t.Errorf("%s: want %q, got %q", outcome, want, got)
		}
	}
}
