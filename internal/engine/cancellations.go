package engine

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// OfferCancellations gives each Unit whose teardown was blocked or has failed the remedy that cancels its deletion, if that is still
// possible. Until the deletion ends either way, the Unit cannot be promoted or rolled back. The recovery of a state comes first.
func (e *Engine) OfferCancellations(ctx context.Context, run *report.Run) {
	staysMarked := func(u report.UnitResult) bool {
		return u.Action == report.Destroy && u.Is(report.Failed) && !u.KeptItsLease() // that lease refuses a cancellation
	}
	if !slices.ContainsFunc(run.Units, staysMarked) {
		return
	}
	view, err := e.environments.View(ctx, environment.Target{Environment: run.Environment})
	if err != nil || view.Refs.Desired != run.DesiredRef { // a remedy names no other branch
		return
	}
	for i, u := range run.Units {
		switch {
		case !staysMarked(u):
		case u.HasLockedState():
			run.Units[i].Remedies = slices.Concat(u.Remedies, finalizer.CancelRemedy(view.State, u.Unit))
		default:
			run.Units[i].Remedies = append(finalizer.CancelRemedy(view.State, u.Unit), u.Remedies...)
		}
	}
}
