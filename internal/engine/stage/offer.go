package stage

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// OfferRollbacks gives each Unit that a converge has left partly deployed the rollback of its service, if that would end the failure.
func (op *Operation) OfferRollbacks(ctx context.Context, run *report.Run) {
	if !slices.ContainsFunc(run.Units, isPartlyDeployed) || run.LeftUnsavedState() {
		return
	}
	view, err := op.Environments.View(ctx, environment.Target{Environment: run.Environment})
	if err != nil || view.Refs.Desired != run.DesiredRef { // a remedy names no other branch
		return
	}
	past := history.New(op.Environments.Store, view.State, view.Cache)
	for i, u := range run.Units {
		if !isPartlyDeployed(u) || !past.BeganRelease(u.Unit) || !hasRollback(view, u.Unit) {
			continue
		}
		for _, offer := range op.rollbacksOf(ctx, view, []string{u.Unit}) {
			if offer.AlreadyRuns {
				continue
			}
			rollback := offer.Remedy()
			rollback.Name, rollback.Revision = offer.Service, report.Abbreviate(offer.Revision)
			run.Units[i].Remedies = append(slices.Clip(u.Remedies), rollback)
		}
	}
}

func isPartlyDeployed(u report.UnitResult) bool {
	hasChanged := u.LastFailure != nil && u.LastFailure.Dirty
	return hasChanged && (u.FailedToApply() || u.FailedEarlier())
}

// hasRollback reports whether a Unit was deployed before, and is not being rolled back already.
func hasRollback(view *environment.View, name string) bool {
	receipt, _ := view.State.Receipt(name) // an error only costs the offer
	return receipt != nil && !view.Origins().Hold(name).Restored()
}
