package converge

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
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
		var r report.UnitResult
		u.describe(&r)
		if r.Outcome != tt.outcome || r.Reason.String() != tt.reason {
			t.Errorf("%+v: want %q and %q, got %q and %q", u, tt.outcome, tt.reason, r.Outcome, r.Reason)
		}
	}
}
