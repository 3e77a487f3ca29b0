package builder

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A HeldError reports that documents were not applied because they would change frozen Units. It does not fail the run.
type HeldError struct {
	// Units are the frozen Units that would change. Holds are the holds that freeze them.
	Units []string
	Holds holds.List
	// Lift frees the Units.
	Lift remedy.Remedy
	// Others deploys the other Units that would change and can be deployed on their own. It is nil if there are none.
	Others *remedy.Remedy
	// Lifting is set if the run has --lift-hold, but that did not cover the Holds.
	Lifting bool
	// Services are the services of the Units, and those that wait with them.
	Services selection.Exclusions
}

func (e *HeldError) Error() string { return e.Explain().String() }

// Explain implements report.Explainer.
func (e *HeldError) Explain() *report.Explanation {
	return e.ExplainAs("a hold stops the deployment, because the documents would change %s", report.Names(e.Units))
}

// ExplainAs returns the holds and their remedies after a subject, which it formats.
func (e *HeldError) ExplainAs(format string, arguments ...any) *report.Explanation {
	x := e.Holds.Explain(format, arguments...).Offering(e.Lift)
	if e.Others != nil {
		x = x.Offering(*e.Others)
	}
	for _, service := range e.Services {
		if service.Cause == selection.GoesWith {
			x = x.Advising("`%s` is left out too: %s", service.Name, service.Because.Fact)
		}
	}
	if e.Lifting {
		return x.Advising("this run lifts only the holds that it found at its start or in its reviewed plan, for the Units that it selects")
	}
	return x.Hinting("to lift it and deploy in the same run, pass %s", report.Option("lift-hold"))
}

// heldBy returns the obstacle of a service that some holds freeze. lift ends them.
func heldBy(freezing holds.List, lift remedy.Remedy) selection.Obstacle {
	return selection.Obstacle{Cause: selection.Held, Remedy: &lift, Because: freezing.Explain("it is on hold")}
}

// HeldServices returns the exclusion of the services of some frozen desired Units, each with the lift of its holds.
func HeldServices(view *environment.View, frozen []string) (held selection.Exclusions) {
	if len(frozen) == 0 {
		return nil
	}
	for _, service := range selection.OfState(view.State).Services(frozen) {
		freezing := view.Origins().Freezing(service.Units)
		held = append(held, heldBy(freezing, freezing.Remedy()).Exclude(service)...)
	}
	return held
}

// NotHeld returns a *HeldError if the documents would change frozen Units, unless the run lifts their holds. It accepts every build
// without documents, because buildFrozen has already left such changes out.
func (g *Guards) NotHeld(ctx context.Context, view *environment.View, built Result) error {
	if built.Candidate == nil || built.Documents.FromDesiredState {
		return nil
	}
	view = view.WithHolds(view.Holds.After(g.Lift(view, built)))
	units := built.refused(ctx, view)
	if len(units) == 0 {
		return nil
	}
	freezing := view.Origins().Freezing(units)
	refusal := &HeldError{Units: units, Holds: freezing, Lift: built.liftFor(view, freezing, units), Lifting: built.builder.Request.LiftHold}
	held := heldBy(freezing, refusal.Lift).Exclude(built.servicesOf(view, units)...)
	waiting, _ := built.waitingWith(ctx, view, held, units)
	refusal.Services = slices.Concat(held, waiting)
	refusal.Others = deployingAnyway(waiting)
	return refusal
}

// Select sets the Units that the run selects. --lift-hold then lifts the holds of only these Units.
func (g *Guards) Select(units []string) { g.selected = units }

// Lift returns the effect of --lift-hold. It ends the holds that were in force when the run started, for the Units that the run selects.
func (g *Guards) Lift(view *environment.View, built Result) holds.Lift {
	if g.seen == nil {
		g.Observe(view)
	}
	request := built.builder.Request
	if !request.LiftHold {
		return holds.Lift{}
	}
	lift := holds.Lift{IDs: g.firstHolds.IDs(), Units: g.selected}
	if g.selected == nil {
		lift.Units = built.requestedUnits(view)
	}
	if request.LiftOnly != nil {
		lift.IDs = request.LiftOnly
	}
	// A service that is left out keeps its holds. The requested ones are among the excluded only after documents were built.
	if kept := slices.Concat(request.LeaveOut, built.Excluded).Set(); !kept.Empty() {
		if lift.Units == nil {
			lift.Units = built.knownUnits(view)
		}
		lift.Units = slices.DeleteFunc(slices.Clone(lift.Units), kept.Has)
	}
	return lift
}

// requestedUnits returns the Units that the request is about, or nil for the whole environment.
func (e Expansion) requestedUnits(view *environment.View) []string {
	if p := e.builder.Promoting; p != nil && p.Proven != nil && p.Proven.Selection.Limited() {
		released := slices.Sorted(maps.Keys(p.Proven.Units))
		named := selection.Named(released, p.Proven.Selection.Units, p.Proven.Selection.Stacks)
		return selection.New(e.Documents.Edges, view.State.ServiceUnits).Lift(named, released)
	}
	partition := cmp.Or(e.builder.Request.Partition, e.Documents.stacksOf)
	if partition == "" && (e.builder.Request.Authored || e.Documents.FromDesiredState) {
		return nil
	}
	units := []string{}
	for _, name := range view.State.Names() {
		member := partition != "" && view.State.Roots.PartitionOf(view.State.Unit(name)) == partition
		if member || (!e.Documents.FromDesiredState && e.Documents.Defines(name)) {
			units = append(units, name)
		}
	}
	for name := range e.Documents.Given {
		if view.State.Unit(name) == nil {
			units = append(units, name)
		}
	}
	return units
}
