package stages

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// This file has histories that TestJobsDeployOnlyTheirRequest has found. A seed would not keep them, because it changes with the moves.

// TestRollbackOfValuesHoldsAWaitingPromotion rolls a service back to the version that it runs, which restores the values of its producer.
func TestRollbackOfValuesHoldsAWaitingPromotion(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, directServices).fork(t, 1)
	c.merge("billing", "db")
	waiting := c.promote("us", "billing")
	c.approveAll(c.promote("us", "db"), noFault)
	form := formOf("rollback", "environment=us", "service=billing", "reason=errors", "revision="+c.Revision("v2"))
	c.approveAll(c.start(form, func(string, bool) ledger.Request { return c.ledger.Rollback("us", "billing", 2) }), noFault)
	c.approveAll(waiting, noFault)
	c.Do("live us/billing v2 input=v1")
	if !strings.Contains(c.Summary(), "on hold") {
		t.Errorf("want the hold on the page:\n%s", c.Summary())
	}
}

// TestRepeatedRollbackOfAStageWithoutAPreviousRelease repeats the rollback of a stage in which only one member has had a second release.
func TestRepeatedRollbackOfAStageWithoutAPreviousRelease(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, stackServices).fork(t, 1)
	c.merge("db")
	c.approveAll(c.promote("eu", "db"), cancellation)
	c.approveAll(c.rollBack(regionStage, "db"), noFault)
	run := c.runs[len(c.runs)-1]
	run.attempt++
	if jobs := c.preview(run); len(jobs) > 0 || !strings.Contains(c.Summary(), "no previous state") {
		t.Errorf("want a refusal:\n%s", c.Summary())
	}
	c.Do("live eu/db v1; live us/db v1")
}
