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
		cause   cause
		outcome report.Outcome
		reason  string
	}{
		{func() { u.state = report.Clean }, noCause, "", ""},
		{func() { u.state = report.Ready }, runEnded, report.Skipped, "the run ended before it started"},
		{func() { u.waitingProducer = "net" }, producerWaits, report.Waiting, "its producer net waits for a dependency"},
		{func() { u.waitingDependency = "dns" }, dependencyWaits, report.Waiting, "its dependency dns waits for its new document"},
		{func() { u.leasedProducer = "queue" }, producerLeased, report.Waiting, "its producer queue is leased by another run"},
		{func() { u.stoppedProducer = "db" }, producerFailed, report.Skipped, "its producer db failed"},
		{func() { u.planUnconfirmed = true }, producerUnconfirmed, report.Waiting, "the plan of its producer db is not confirmed"},
		{func() { u.planBlocked = true }, producerBlocked, report.Waiting, "the plan of its producer db is blocked"},
		{func() { u.marked = true }, markedForDeletion, "", ""},
		{func() { u.lock = apply.Lock{Reason: reason.Text("leased"), Outcome: report.Locked} }, changeLocked, report.Locked, "its change waits for a lock: leased"},
		{func() { u.proposed = true }, inReview, report.Waiting, ""},
		{func() { u.state = report.Invalid }, noCause, "", ""},
	} {
		tt.add()
		var r report.UnitResult
		got := u.cause()
		u.describe(got, &r)
		if got != tt.cause || r.Outcome != tt.outcome || r.Reason.String() != tt.reason {
			t.Errorf("%+v: want %d, %q and %q, got %d, %q and %q", u, tt.cause, tt.outcome, tt.reason, got, r.Outcome, r.Reason)
		}
	}
}
