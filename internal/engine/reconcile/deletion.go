package reconcile

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/teardown"
)

// reconcileDeletion tears down a Unit that is marked for deletion, and reports whether it was destroyed
// (docs/spec/reconcile.md, section 3.1 step 6). It does not wait for former consumers, so it is the way to destroy a Unit before its
// successor is deployed. head is the newest desired commit.
func (op *Operation) reconcileDeletion(ctx context.Context, view *environment.View, r command,
	head string) (report.UnitResult, bool, error) {
	u := view.State.Unit(r.Unit)
	blockers := teardown.Dependents(view.State, r.Unit)
	waiting := report.UnitResult{
		Unit: u.Name, Kind: u.Kind, State: report.Wait, Outcome: report.Waiting, Producers: u.Producers(),
		Reason: teardown.Pending(view.State, u, blockers),
	}
	retention := reason.Text(op.Drivers.Runner.Drivers.Retention(u.Kind, u.Spec))
	if r.Plan && len(blockers) == 0 {
		waiting.Reason = waiting.Reason.And(retention.Or(reason.TeardownNotPlanned.List()))
	}
	if r.Plan || len(blockers) > 0 {
		op.Report.Emit(report.UnitState{Unit: r.Unit, State: report.Wait, Reason: waiting.Reason})
		return waiting, false, nil
	}
	if view.Desired.Revision() != head {
		return report.UnitResult{}, false, fmt.Errorf("revision %s is not the head of %s: a deletion progresses only there; leave --desired-revision out", view.Desired.Revision(), view.Refs.Desired)
	}
	t, err := op.Drivers.Runner.NewTask(ctx, view, report.Destroy, r.Unit)
	if err != nil {
		return report.UnitResult{}, false, err
	}
	t.Reason = reason.Marked.List().And(retention).And(losingValues(view, r.Unit))
	session, err := op.Drivers.OpenSession(view)
	if err != nil {
		return report.UnitResult{}, false, err
	}
	var result report.UnitResult
	if op.Inspect.TearsDown(u) || t.TornDown() {
		act := report.PlannedAction{Verb: report.WillDestroy, On: u.Name, Kind: u.Kind, Reason: t.Reason}
		if t.TornDown() {
			act.Reason = reason.TornDownAlready.List()
		}
		if result, err = op.runConfirmed(ctx, session, view, t, act, r.confirmation); err != nil {
			return report.UnitResult{}, false, err
		}
	} else { // no driver runs, and the result has the remedy
		result = session.Run(ctx, t).UnitResult
	}
	return result, result.Outcome == report.Destroyed, failure(result)
}

// losingValues names the former consumers that the teardown of a Unit leaves without their producer, or returns nil.
func losingValues(view *environment.View, unit string) reason.List {
	former := view.State.FormerConsumers(unit)
	if len(former) == 0 {
		return nil
	}
	return reason.DestroyedInUse.Naming(former...)
}

// reconcileFinalized handles a Unit whose deletion is already finished. The run that tore it down may have died before it
// released its lease, so that is released now (docs/spec/reconcile.md, section 3.1 step 7). ok is false for any other Unit.
func (op *Operation) reconcileFinalized(ctx context.Context, view *environment.View,
	r Request) (result report.UnitResult, released, ok bool, err error) {
	if view.State.Unit(r.Unit) != nil || !workset.Finalized(view.State, r.Unit) {
		return result, false, false, nil
	}
	if !r.Plan {
		if released, err = op.Drivers.Runner.Leases.ReleaseEnded(ctx, view); err != nil {
			return result, false, true, err
		}
	}
	result = report.UnitResult{Unit: r.Unit, State: report.Wait, Outcome: report.Waiting,
		Reason: reason.Finalized.List()}
	op.Report.Emit(report.UnitState{Unit: r.Unit, State: report.Wait, Reason: result.Reason})
	return result, released, true, nil
}
