package converge

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// errPostponed aborts a publication that needs a prompt while drivers are running.
var errPostponed = errors.New("confirmation is postponed until no driver is running")

// A confirmation asks about actions that the preview did not cover, such as work that another run published. It never prompts
// while drivers write to the terminal.
type confirmation struct {
	*operation.Confirmation
	workers *runner.Pool
	// postponed is set while a publication waits for the pool to become idle.
	postponed bool
	// byPlans is set if a Unit is asked about by its real plan, so that its driver may start without a question.
	byPlans bool
}

// covers reports whether drivers may start for all the actions without a question.
func (c *confirmation) covers(acts ...report.PlannedAction) bool {
	return c.byPlans || len(c.Missing(acts...)) == 0
}

// tryDrivers is try for actions that start drivers.
func (c *confirmation) tryDrivers(ctx context.Context, acts ...report.PlannedAction) (bool, error) {
	if c.byPlans {
		return true, nil
	}
	return c.try(ctx, acts...)
}

// try asks for the actions if that is possible now, and reports whether all are confirmed.
func (c *confirmation) try(ctx context.Context, acts ...report.PlannedAction) (bool, error) {
	if c.Interactive() && !c.workers.Idle() {
		return len(c.Missing(acts...)) == 0, nil
	}
	if err := c.Ask(ctx, acts...); err != nil {
		return false, err
	}
	return true, nil
}

// guard returns the guard that confirms the publications of an applier.
func (c *confirmation) guard(a *apply.Applier) apply.Guard {
	return func(ctx context.Context, view *environment.View, candidate *desired.Candidate) error {
		acts := a.PublicationActs(view, candidate)
		if !a.Proposes(view) {
			acts = append(acts, a.MarkActs(report.WillDestroy, view, candidate)...)
		}
		if confirmed, err := c.try(ctx, acts...); confirmed || err != nil {
			return err
		}
		c.postponed = true
		return errPostponed
	}
}
