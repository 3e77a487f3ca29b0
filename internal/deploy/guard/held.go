package guard

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A HeldError reports that documents were not applied because they would change frozen Units. It does not fail the run.
type HeldError struct {
	builder.HoldConflict
	// Lifting is set if the run has --lift-hold, but that did not cover the Holds.
	Lifting bool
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

// NotHeld returns a *HeldError if the documents would change frozen Units, unless the run lifts their holds. It accepts every build
// without documents, because the builder has already left such changes out.
func (g *Guards) NotHeld(ctx context.Context, view *environment.View, built builder.Result) error {
	if built.Candidate == nil || built.Documents.FromDesiredState {
		return nil
	}
	conflict := built.HoldConflict(ctx, view.WithHolds(view.Holds.After(g.Lift(view, built))))
	if conflict == nil {
		return nil
	}
	return &HeldError{HoldConflict: *conflict, Lifting: built.Builder().Request.LiftHold}
}

// Select sets the Units that the run selects. --lift-hold then lifts the holds of only these Units.
func (g *Guards) Select(units []string) { g.selected = units }

// Lift returns the effect of --lift-hold. It ends the holds that were in force when the run started, for the Units that the run selects.
func (g *Guards) Lift(view *environment.View, built builder.Result) holds.Lift {
	if g.seen == nil {
		g.Observe(view)
	}
	request := built.Builder().Request
	if !request.LiftHold {
		return holds.Lift{}
	}
	lift := holds.Lift{IDs: g.firstHolds.IDs(), Units: g.selected}
	if g.selected == nil {
		lift.Units = built.RequestedUnits(view)
	}
	if request.LiftOnly != nil {
		lift.IDs = request.LiftOnly
	}
	// A service that is left out keeps its holds. The requested ones are among the excluded only after documents were built.
	if kept := slices.Concat(request.LeaveOut, built.Excluded).Set(); !kept.Empty() {
		if lift.Units == nil {
			lift.Units = built.KnownUnits(view)
		}
		lift.Units = slices.DeleteFunc(slices.Clone(lift.Units), kept.Has)
	}
	return lift
}
