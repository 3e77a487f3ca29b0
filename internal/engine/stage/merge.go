package stage

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// MarkHeld marks the Units in the plan of a pull request that the holds of earlier stages would stop after its merge. It returns a warning
// for each such stage. documents is the request of the plan.
func (op *Operation) MarkHeld(ctx context.Context, documents apply.Request, earlier []string, plan report.Run) (warnings []report.Problem, err error) {
	planned := report.Named(report.OwnChanges(plan), report.Planned, report.Waiting)
	if len(planned) == 0 {
		return nil, nil
	}
	c := &check{op: op, commit: plan.SourceRevision, files: op.Apply.Builder.NewComparer()}
	c.earlier, err = op.openEarlier(ctx, earlier)
	if !slices.ContainsFunc(c.earlier, (*target).hasHolds) {
		return nil, err
	}
	view, err := op.Environments.View(ctx, documents.Target)
	if err != nil {
		return nil, err
	}
	if c.own, err = op.newTarget(view, documents); err != nil {
		return nil, err
	}
	for _, t := range c.earlier {
		stopped, err := c.stoppedBy(ctx, t, planned)
		if err != nil {
			return warnings, err
		}
		if len(stopped.units) == 0 {
			continue
		}
		for _, u := range plan.Units {
			u.Forecast.Held = u.Forecast.Held || slices.Contains(stopped.units, u.Unit)
		}
		warnings = append(warnings, stopped.warning(report.Textf("the earlier stage `%s`", t.name)))
	}
	return warnings, nil
}

// A holdEffect names planned Units, and the holds of an earlier stage that stop them.
type holdEffect struct {
	units []string
	holds holds.List
}

func (s holdEffect) has(unit string) bool { return slices.Contains(s.units, unit) }

// and adds the Units of another hold effect. It keeps only the holds of the first environment, so that one command lifts them.
func (s holdEffect) and(more holdEffect) holdEffect {
	if len(more.units) == 0 {
		return s
	}
	if len(s.units) == 0 {
		return more
	}
	s.units = lists.Union(s.units, more.units)
	s.holds = slices.Concat(s.holds, more.holds.Where(func(h holds.Hold) bool {
		return len(s.holds) == 0 || (h.Environment == s.holds[0].Environment && !slices.Contains(s.holds.IDs(), h.ID()))
	}))
	return s
}

// warning returns the warning about the hold effect. place names the environment of the holds.
func (s holdEffect) warning(place report.Text) report.Problem {
	e := s.holds.Explain("a hold in %s stops the changes to %s", place, report.Names(s.units))
	return e.Offering(s.holds.Remedy()).Concerning(s.units...).Problem(report.Warning)
}

func (t *target) hasHolds() bool { return len(t.view.Holds) > 0 }

// holdEffectOf returns those of some Units whose documents at a commit the environment's own holds stop.
func (t *target) holdEffectOf(ctx context.Context, commit string, units []string) (holdEffect, error) {
	if !t.hasHolds() || len(units) == 0 {
		return holdEffect{}, nil
	}
	a, err := t.applierAt(ctx, commit)
	if err != nil {
		return holdEffect{}, err
	}
	guard, err := a.HoldEffect(ctx, t.view)
	stopped := slices.DeleteFunc(slices.Clone(units), func(name string) bool { return !guard.Stops(name) })
	causes, concerned := guard.Causes(), selection.OfState(t.view.State).WholeServices(stopped)
	for _, name := range stopped {
		concerned = append(concerned, guard.Behind(name)...)
	}
	if own := t.view.Origins().Freezing(concerned); guard.Refusal == nil && len(own) > 0 {
		return holdEffect{stopped, own}, err
	}
	return holdEffect{stopped, t.view.Origins().Freezing(causes)}, err
}

// stoppedBy returns the planned Units that the holds of an earlier environment stop.
func (c *check) stoppedBy(ctx context.Context, t *target, planned []string) (holdEffect, error) {
	if !t.hasHolds() {
		return holdEffect{}, nil
	}
	theirs, err := t.releaseAt(ctx, c.commit)
	if theirs == nil {
		return holdEffect{}, err
	}
	own, err := c.own.releaseAt(ctx, c.commit)
	if own == nil {
		return holdEffect{}, err
	}
	return c.heldServices(ctx, own, theirs, t, planned)
}

// heldServices returns the planned Units of the services that follow the holds in t, and of those that wait with them. They may also wait
// with a change that was merged earlier.
func (c *check) heldServices(ctx context.Context, own, theirs *release, t *target, planned []string) (holdEffect, error) {
	var stopped, frozen []string
	isUnplanned := func(name string) bool { return !slices.Contains(planned, name) }
	for _, released := range own.units {
		if isUnplanned(released.name) && !c.mayHoldBack(ctx, own, released) {
			continue
		}
		covered, err := c.stoppingUnits(ctx, own, theirs, t, released)
		if err != nil {
			return holdEffect{}, err
		}
		if len(covered) == 0 {
			continue
		}
		service := holdEffect{units: own.graph.ServiceOf(released.name).Units}
		if units := slices.DeleteFunc(slices.Clone(c.withWaiting(ctx, c.own, own, service).units), isUnplanned); len(units) > 0 {
			stopped, frozen = append(stopped, units...), append(frozen, covered...)
		}
	}
	return holdEffect{lists.Union(stopped), t.view.Origins().Freezing(frozen)}, nil
}

// stoppingUnits returns the Units of t whose holds will stop the change of a Unit. There are none if it goes ahead.
func (c *check) stoppingUnits(ctx context.Context, own, theirs *release, t *target, released releasedUnit) (units []string, _ error) {
	ch := c.changeOf(ctx, released)
	for _, u := range counterparts(ch, own, theirs) {
		line := theirs.graph.Line([]string{u.name})
		stops, err := c.willStop(ctx, ch, heldUnit{releasedUnit: u, in: t, graph: theirs.graph, holds: t.view.Origins().Freezing(line)})
		if err != nil {
			return nil, err
		}
		if stops {
			units = append(units, line...)
		}
	}
	return units, nil
}

// willStop reports whether the holds of a counterpart, if it has any, will stop a planned change; see followHolds.
func (c *check) willStop(ctx context.Context, ch change, u heldUnit) (bool, error) {
	switch {
	case len(u.holds) == 0:
		return false, nil
	case len(ch.edits)+len(ch.values) == 0: // only the plan knows of its change, such as the value of a shared build
		return len(u.externalProducers()) > 0, nil
	case c.isRestored(ctx, ch, u):
		return false, nil
	}
	unrelated, err := c.isOwnSetting(ctx, ch, u)
	return !unrelated, err
}
