package converge

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// errPostponed aborts a publication that needs a prompt while drivers are running, or new plans.
var errPostponed = errors.New("confirmation is postponed until no driver is running")

// A confirmation asks about actions that the preview did not cover, such as work that another run published. It never prompts
// while drivers write to the terminal.
type confirmation struct {
	*operation.Confirmation
	workers *runner.Pool
	// postponed is set while a publication waits for the pool to become idle.
	postponed bool
	// known has the blob ID of each desired document that the user's answer was about, or that this run has published since.
	known map[string]string
	// overtaken are the Units whose documents another run has replaced, and that a postponed publication would overwrite.
	overtaken []string
}

// know records the desired documents of some Units as known.
func (c *confirmation) know(state *observed.State, units []string) {
	for _, name := range units {
		if u := state.Unit(name); u != nil {
			c.known[name] = u.Blob
		}
	}
}

// unknown returns those of the Units whose desired documents are not known.
func (c *confirmation) unknown(state *observed.State, units []string) []string {
	return slices.DeleteFunc(units, func(name string) bool { return state.Unit(name) == nil || state.Unit(name).Blob == c.known[name] })
}

// covers reports whether drivers may start for all the actions without a question. At a terminal they always may, because a Unit is
// asked about by its real plan.
func (c *confirmation) covers(acts ...report.PlannedAction) bool {
	return c.AsksAboutPlans() || len(c.Missing(acts...)) == 0
}

// tryDrivers is try for actions that start drivers.
func (c *confirmation) tryDrivers(ctx context.Context, acts ...report.PlannedAction) (bool, error) {
	if c.AsksAboutPlans() {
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
		if c.AsksAboutPlans() && !a.Proposes(view) {
			c.overtaken = c.unknown(view.State, candidate.ChangedUnits())
		}
		if len(c.overtaken) > 0 {
			c.postponed = true
			return errPostponed
		}
		if confirmed, err := c.try(ctx, publicationActs(a, view, candidate)...); confirmed || err != nil {
			return err
		}
		c.postponed = true
		return errPostponed
	}
}

// coversPublication reports whether the guard would pass a direct publication without a question.
func (c *confirmation) coversPublication(a *apply.Applier, view *environment.View, candidate *desired.Candidate) bool {
	overtaken := c.AsksAboutPlans() && len(c.unknown(view.State, candidate.ChangedUnits())) > 0
	return !overtaken && len(c.Missing(publicationActs(a, view, candidate)...)) == 0
}

// publicationActs returns the actions that publishing or proposing a candidate needs a confirmation for.
func publicationActs(a *apply.Applier, view *environment.View, candidate *desired.Candidate) []report.PlannedAction {
	acts := a.PublicationActs(view, candidate)
	if a.Proposes(view) {
		return acts
	}
	return append(acts, a.MarkActs(report.WillDestroy, view, candidate)...)
}
