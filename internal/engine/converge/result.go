package converge

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// A result turns the final view, source and ledger of a run into its report.
type result struct {
	op     *Operation
	view   *environment.View
	source *source
	ledger *ledger
}

// fill sets the revisions, Units and verdict of a run. After an error, the run is reported as failed and has no Units.
func (res result) fill(ctx context.Context, run *report.Run, failed bool) error {
	run.DesiredRevision = res.view.Desired.Revision()
	run.ObservedRevision = cmp.Or(res.ledger.observed, res.view.Observed.Revision())
	run.DriversRan = res.ledger.driversRan
	run.Services = selection.NamedServices(res.view.State)
	run.Result = report.RunFailed
	units, err := res.states(ctx)
	if err != nil {
		return err
	}
	res.addWork(ctx, units)
	gone := maps.Clone(res.ledger.destroyed)
	for _, r := range units {
		delete(gone, r.Unit)
	}
	run.Units = slices.AppendSeq(units, maps.Values(gone))
	slices.SortFunc(run.Units, func(a, b report.UnitResult) int { return strings.Compare(a.Unit, b.Unit) })
	res.explainDeliveries(ctx, run)
	if !failed {
		run.Result = res.verdictOn(run.Units)
	}
	return nil
}

// states returns the final state of each covered Unit.
func (res result) states(ctx context.Context) (units []report.UnitResult, err error) {
	src, state := res.source, res.view.State
	set := src.units(state)
	covered, err := res.ledger.schedule(set)
	if err != nil {
		return nil, err
	}
	if src.candidate != nil {
		units, err = src.applier.Results(res.view, src.candidate)
	} else {
		units, err = unitresult.Of(state, covered.Order())
	}
	if err != nil {
		return nil, err
	}
	apply.MarkProposed(units, src.candidate, src.publication)
	units = slices.DeleteFunc(units, func(r report.UnitResult) bool { return !covered.Has(r.Unit) || res.ledger.deletedSinceView(r.Unit) })
	// Point out the Units that are still deployed although their documents were removed.
	switch {
	case src.held != nil: // the run has dropped its documents, so there is nothing to compare with
	case src.request.WholeEnvironment():
		undeclared.MarkUnauthored(units, state, res.view.Environment, undeclared.NotRemovedIn(ctx, res.op.Environments, set.Documents, res.view, state))
	case !src.request.hasDocuments() && !set.Limited():
		files, err := undeclared.UnitFiles(res.op.Environments, res.view.Scope)
		if err != nil {
			break // the marks are only hints, and this run did not need the documents
		}
		if len(files) == 0 || src.policy.ByPromotion() {
			undeclared.MarkUnauthored(units, state, res.view.Environment, undeclared.Authored(ctx, res.op.Environments, res.view, files))
		}
	}
	return units, nil
}

// emit logs the findings that are only known at the end.
func (res result) emit(units []report.UnitResult) {
	state := res.view.State
	for _, r := range units {
		if !r.Is(report.Waiting) || res.ledger.records[r.Unit] != nil {
			continue
		}
		// Skip a wait that the applier has logged, unless dependents block the Unit's deletion: only this reason names them.
		logged := res.source.mode != desiredOnly && res.source.applier.HasReportedWait(r.Unit)
		if !logged || (marked(state.Unit(r.Unit)) && len(finalizer.Blockers(state, r.Unit)) > 0) {
			res.op.Report.Emit(report.UnitState{Unit: r.Unit, State: report.Wait, Reason: r.Reason})
		}
	}
	res.emitRestrained(units)
	res.op.Report.Unauthored(units)
	res.op.Report.PinnedInputs(res.view, units)
	res.op.Report.Invalid(units)
	if len(res.ledger.restamped) > 0 {
		res.op.Report.Emit(report.Notef("SAME", "%s did not have to run, as the values are the same: %s",
			wording.Count(len(res.ledger.restamped), "Unit"), wording.List(res.ledger.restamped)))
	}
}

// emitIdleLeases logs the leases of other runs on clean Units. Such a lease will block the next change, and the run
// that took it may have died.
func (res result) emitIdleLeases(ctx context.Context, units []report.UnitResult) {
	if !res.ledger.foreignLeases {
		return
	}
	clean := map[string]bool{}
	for _, u := range units {
		clean[u.Unit] = u.State == report.Clean
	}
	if err := res.op.Runner.Leases.Report(ctx, res.view, func(unit string) bool { return clean[unit] }); err != nil {
		res.op.Report.CleanupFailed("check the leases of clean Units", err)
	}
}

// explainDeliveries completes the results of the Units that another controller deploys.
func (res result) explainDeliveries(ctx context.Context, run *report.Run) {
	res.op.Timeline.MarkPublished(ctx, run, "")
	for i, r := range run.Units {
		u := res.view.State.Unit(r.Unit)
		if u == nil || !u.DeliveredExternally() || r.Is(report.Failed) {
			continue
		}
		status, _ := res.view.State.Status(r.Unit) // an error would have stopped fill
		if status.Condition == observed.Ready && r.Is(report.Skipped, report.Waiting) {
			run.Units[i].Delivery.Published = true // perhaps by an earlier run
		}
	}
}
