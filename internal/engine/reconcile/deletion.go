package reconcile

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/finalizer"
)

// selectTeardown is selectWork for a Unit that is marked for deletion. It does not wait for former consumers, so it is the way to destroy a
// Unit before its successor is deployed.
func (op *Operation) selectTeardown(ctx context.Context, view *environment.View, r Request, head string) (work, error) {
	u := view.State.Unit(r.Unit)
	blockers := finalizer.Dependents(view.State, r.Unit)
	waiting := report.UnitResult{
		Unit: u.Name, Kind: u.Kind, State: report.Wait, Outcome: report.Waiting, Producers: u.Producers(),
		Reason: finalizer.Pending(view.State, u, blockers),
	}
	retention := reason.Text(op.Runner.Drivers.Retention(u.Kind, u.Spec))
	if r.Plan && len(blockers) == 0 {
		waiting.Reason = waiting.Reason.And(retention.Or(reason.TeardownNotPlanned.List()))
	}
	if r.Plan || len(blockers) > 0 {
		return op.noWork(waiting), nil
	}
	if view.Desired.Revision() != head {
		return work{}, fmt.Errorf("revision %s is not the head of %s: a deletion progresses only there; leave --desired-revision out", view.Desired.Revision(), view.Refs.Desired)
	}
	t, err := op.Runner.NewTask(ctx, view, report.Destroy, r.Unit)
	if err != nil {
		return work{}, err
	}
	t.Reason = reason.Marked.List().And(retention).And(losingValues(view, r.Unit))
	return work{action: report.Destroy, task: t, view: view}, nil
}

// losingValues names the former consumers that the teardown of a Unit leaves without their producer, or returns nil.
func losingValues(view *environment.View, unit string) reason.List {
	former := view.State.FormerConsumers(unit)
	if len(former) == 0 {
		return nil
	}
	return reason.DestroyedInUse.Naming(former...)
}
