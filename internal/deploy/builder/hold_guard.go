package builder

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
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
	// Services are the services of the Units, and those that wait with them. They are nil unless services are independent.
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
		x = x.Folding(service.Separation)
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

// NotHeld returns a *HeldError if the documents would change frozen Units, unless the run lifts their holds. It accepts every build
// without documents, because buildFrozen has already left such changes out.
func (g *Guards) NotHeld(ctx context.Context, view *environment.View, built Result) error {
	c := built.Candidate
	if c == nil || built.Documents.FromDesiredState {
		return nil
	}
	view = view.WithHolds(view.Holds.After(g.Lift(view, built)))
	units := built.refused(ctx, view)
	if len(units) == 0 {
		return nil
	}
	freezing := view.Origins().Freezing(units)
	refusal := &HeldError{Units: units, Holds: freezing, Lift: built.liftFor(view, freezing, units), Lifting: built.builder.Request.LiftHold}
	if view.Independent() {
		held := heldBy(freezing, refusal.Lift).Exclude(built.servicesOf(view, units)...)
		waiting, _ := built.waitingWith(ctx, view, held, units)
		refusal.Services = append(built.withSeparations(view, c, held, units), waiting...)
		refusal.Others = deployingAnyway(waiting)
		return refusal
	}
	refusal.Others = built.deployingOthers(view, c, units)
	return refusal
}

// deployingOthers returns the operation that deploys the changes besides those of the refused Units, or nil if there is none.
func (e Expansion) deployingOthers(view *environment.View, c *desired.Candidate, refused []string) *remedy.Remedy {
	if e.builder.selectingCommand() == "" {
		return nil
	}
	r := &remedy.Remedy{Operation: remedy.Promote, Environment: view.Environment, Covered: e.independentChanges(view, c, refused)}
	if e.builder.Promoting == nil { // a promotion runs the tests of its Units anyway
		graph := selection.New(e.Documents.Edges, selection.GroupingOf(view.State))
		r.Operation = remedy.Converge
		r.Covered = slices.DeleteFunc(graph.WithTests(r.Covered), func(name string) bool { return slices.Contains(refused, name) })
		r.WithoutProducers = len(graph.Unblocked(r.Covered, refused)) < len(r.Covered) // a test also depends on a refused Unit
	}
	if len(r.Covered) == 0 {
		return nil
	}
	named := selection.NamedServices(view.State, e.knownUnits(view)...).Select(r.Covered)
	r.Services, r.Units = named.Services, named.Units
	return r
}

// selectingCommand returns the command that applies a selection of the request's documents, or "" if there is none.
func (b *Builder) selectingCommand() string {
	switch {
	case b.Promoting == nil:
		return "converge"
	case b.Promoting.Proven != nil:
		return "promote"
	}
	return "" // only a proven promotion can select Units
}

// changesFreely reports whether a Unit that no hold freezes gets a new document, or waits for one.
func changesFreely(view *environment.View, d desired.Decision) bool {
	changes := d.Declaration != nil && (d.Changed || d.Reason != "")
	return changes && !view.Origins().Hold(d.Unit).Frozen()
}

// independentChanges returns the changed or waiting Units that could be deployed without the refused ones. It leaves out frozen Units,
// and those whose selection would be refused again: selecting a Unit also selects its producers, and deletes the Units that have left
// its Stack.
func (e Expansion) independentChanges(view *environment.View, c *desired.Candidate, refused []string) (names []string) {
	shrinking := map[string]bool{} // the Stacks that would lose a refused Unit
	for _, name := range refused {
		if d, _ := c.Decision(name); d.Disposition == desired.Marked && resource.StackOf(name) != "" {
			shrinking[resource.StackOf(name)] = true
		}
	}
	for _, d := range c.Decisions {
		if shrinking[resource.StackOf(d.Unit)] {
			refused = append(slices.Clip(refused), d.Unit)
		}
		if changesFreely(view, d) {
			names = append(names, d.Unit)
		}
	}
	return selection.New(e.Documents.Edges, selection.GroupingOf(view.State)).Unblocked(names, refused)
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
		return selection.New(e.Documents.Edges, selection.GroupingOf(view.State)).Lift(named, released, view.Independent())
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
