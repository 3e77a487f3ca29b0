package converge

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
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
	failedProducer := res.ledger.blockedBy(func(name string, s observed.Status) bool {
		return res.ledger.failed(name, s) || res.ledger.awaitsAnswer(name)
	})
	lockedProducer := res.ledger.blockedBy(res.ledger.locked)
	waitingProducer := res.ledger.blockedBy(func(name string, s observed.Status) bool { return res.ledger.waitingDependency(name, s) != "" })
	removedProducer := res.ledger.blockedBy(res.ledger.withdrawn)
	heldProducer := res.ledger.blockedBy(res.ledger.frozen)
	gone := maps.Clone(res.ledger.destroyed)
	for i := range units {
		r := &units[i]
		res.explain(r, idleUnit{stoppedProducer: failedProducer[r.Unit], leasedProducer: lockedProducer[r.Unit], waitingProducer: waitingProducer[r.Unit],
			removedProducer: removedProducer[r.Unit], heldProducer: heldProducer[r.Unit]})
		res.explainStartVerdict(ctx, r)
		r.Earlier.Deleted = res.ledger.deletedFirst(r.Unit)
		r.Earlier.Destroyed = res.ledger.destroyedResources(r.Unit)
	}
	res.cycles(units).Fail(units, res.source.candidate)
	res.failStuckRollbacks(units)
	for _, r := range units {
		delete(gone, r.Unit)
	}
	run.Units = slices.AppendSeq(units, maps.Values(gone))
	slices.SortFunc(run.Units, func(a, b report.UnitResult) int { return strings.Compare(a.Unit, b.Unit) })
	res.explainDeliveries(ctx, run)
	if !failed {
		run.Result = res.verdictOn(units)
	}
	return nil
}

// cycles returns the cycles that the documents form among the covered Units.
func (res result) cycles(units []report.UnitResult) builder.UnitErrors {
	if res.source.candidate == nil { // no documents were applied
		return nil
	}
	return res.source.applier.Expansion().Cycles(res.view, report.UnitNames(units))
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

// explain adds this run's result to the final state of a Unit, or the reason why the Unit did not run. idle has the transitive
// producers that block it.
func (res result) explain(r *report.UnitResult, idle idleUnit) {
	u := res.view.State.Unit(r.Unit)
	_, idle.proposed = slices.BinarySearch(res.source.proposed, r.Unit)
	status, _ := res.view.State.Status(r.Unit) // an error would have stopped fill before it calls explain
	if record := res.ledger.records[r.Unit]; record != nil {
		res.addTaskResult(r, record.result, status, idle.proposed)
	} else {
		res.explainIdle(r, idle, status)
	}
	if u != nil {
		r.Template = unitresult.TemplateOf(res.view.State, u)
	}
	if pruning := res.source.locked[r.Unit].Pruning; pruning != nil { // also if its observer has checked the previous manifests
		pruning.Block(r)
	}
	// If the new document cannot be built, the Unit fails even if its previous document was deployed.
	if d, ok := res.source.candidate.Decision(r.Unit); ok && d.Err != nil {
		if r.Err == "" {
			r.FailWith(d.Err)
		}
		r.Fail(r.Err) // an error of its driver comes first
	}
}

// explainIdle completes the facts about a Unit without a task, and adds their cause to its result.
func (res result) explainIdle(r *report.UnitResult, idle idleUnit, status observed.Status) {
	idle.state = r.State
	if u := res.view.State.Unit(r.Unit); marked(u) {
		blockers := slices.DeleteFunc(finalizer.Blockers(res.view.State, r.Unit), res.ledger.deletedSinceView)
		idle.deletion = finalizer.Pending(res.view.State, u, blockers)
		idle.preview = res.ledger.previews[r.Unit]
	}
	idle.lock = res.source.locked[r.Unit]
	stopped := res.ledger.records[idle.stoppedProducer]
	idle.planBlocked = stopped != nil && stopped.result.Is(report.Blocked)
	idle.planUnconfirmed = res.ledger.awaitsAnswer(idle.stoppedProducer)
	idle.waitingDependency = res.ledger.waitingDependency(r.Unit, status)
	idle.describe(r)
}

// addTaskResult replaces r with the result of the Unit's task, but keeps the fields that describe its final state. proposed
// is set if the Unit's next document waits in a pull request.
func (res result) addTaskResult(r *report.UnitResult, task report.UnitResult, status observed.Status, proposed bool) {
	final := *r
	*r = task
	r.State = final.State
	r.Producers = final.Producers
	r.Position = final.Position
	r.Document = final.Document
	r.SourceDir = final.SourceDir
	r.DeleteWith = final.DeleteWith
	if r.Is(report.Unconfirmed) {
		r.Reason = reason.Unconfirmed.List()
		r.Err = ""
	}
	if r.Is(report.Applied) && (final.State == report.Wait || proposed) {
		r.Reason = r.Reason.And(reason.NowWaits.Introducing(final.Reason))
	}
	if !r.Is(report.Waiting) && res.ledger.locked(r.Unit, status) {
		if r.Is(report.Applied) {
			r.Earlier.Applied = &task.Changes
		}
		r.Outcome = report.Waiting
		r.Reason = status.Reason
	}
	if proposed && !r.Is(report.Failed) {
		r.State = report.Wait
	}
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
