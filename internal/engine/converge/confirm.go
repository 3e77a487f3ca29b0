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
}

// covers reports whether all the actions are already confirmed.
func (c *confirmation) covers(acts ...report.PlannedAction) bool { return len(c.Missing(acts...)) == 0 }

// try asks for the actions if that is possible now, and reports whether all are confirmed.
func (c *confirmation) try(ctx context.Context, acts ...report.PlannedAction) (bool, error) {
	if c.Interactive() && !c.workers.Idle() {
		return c.covers(acts...), nil
	}
	if err := c.Ask(ctx, acts...); err != nil {
		return false, err
	}
	return true, nil
}

// guard returns the guard that confirms the publications of an applier.
func (c *confirmation) guard(a *apply.Applier) apply.Guard {
	return func(ctx context.Context, view *environment.View, candidate *desired.Candidate) error {
		acts := a.PublicationActs(candidate)
		if !a.Proposes() {
			acts = append(acts, a.MarkActs(report.WillDestroy, view, candidate)...)
		}
		if confirmed, err := c.try(ctx, acts...); confirmed || err != nil {
			return err
		}
		c.postponed = true
		return errPostponed
	}
}
