package workflow

import (
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// holdsIn returns the holds of some environments.
func (p part) holdsIn(ctx context.Context, environments []string) (all holds.List, _ error) {
	err := p.ask(ctx, environments[0], func(e *engine.Engine) (err error) {
		all, err = e.Stages.HoldsIn(ctx, environments)
		return err
	})
	return all, err
}

// stageHolds reads the holds of a stage's members once, and only if a page advises a lift. err is the error of that.
type stageHolds struct {
	inForce func() holds.List
	err     error
}

func (p part) holdsOfStage(ctx context.Context, members []string) *stageHolds {
	s := &stageHolds{}
	s.inForce = sync.OnceValue(func() (all holds.List) {
		all, s.err = p.holdsIn(ctx, members)
		return all
	})
	return s
}

// on is the function of markdown.Member.
func (s *stageHolds) on(units []string) []string {
	return s.inForce().Where(func(h holds.Hold) bool { return slices.ContainsFunc(units, h.Freezes) }).IDs()
}

// unknownHolds returns a warning if the form's lift names holds that are in force in none of its environments.
func (p part) unknownHolds(ctx context.Context, environments ...string) []report.Problem {
	named := holdsToLift(p.form)
	if p.form.Operation() != form.LiftHold || len(named) == 0 {
		return nil
	}
	inForce, err := p.holdsIn(ctx, environments)
	unknown := slices.DeleteFunc(named, func(id string) bool { return slices.Contains(inForce.IDs(), id) })
	if err != nil || len(unknown) == 0 { // the preview reports the error
		return nil
	}
	e := report.Explain("no hold in %s has the ID %s", report.Names(environments), report.Names(unknown)).
		Advising("it was lifted already, or belongs to another environment; the operation `status` lists the holds")
	return []report.Problem{e.Problem(report.Warning)}
}
