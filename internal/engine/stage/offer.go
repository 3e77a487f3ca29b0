package stage

import (
	"context"
	"slices"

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
	for i, u := range run.Units {
		if !isPartlyDeployed(u) || !failedWithRelease(view, u.Unit) {
			continue
		}
		for _, offer := range op.rollbacksOf(ctx, view, []string{u.Unit}) {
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

// failedWithRelease reports whether a Unit has failed to deploy or to test a release, and not in a repair or a rollback.
func failedWithRelease(view *environment.View, name string) bool {
	u := view.State.Unit(name)
	receipt, _ := view.State.Receipt(name) // an error only costs the offer
	if u == nil || receipt == nil || view.Origins().Hold(name).Restored() {
		return false
	}
	return receipt.UnitBlob != u.Blob || len(u.RerunAfter()) > 0
}
