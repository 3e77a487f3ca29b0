package forecast

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// PlanRollback plans a rollback and the converge that follows it, which gives the restored values to their readers. The view after has the
// unpublished commit and its hold.
func (op *Operation) PlanRollback(ctx context.Context, t environment.Target, after *environment.View, restored []string,
	skip workset.Skip) (operation.Outcome, error) {
	start := op.Report.Now()
	in, run, err := op.Open(ctx, Request{ApplyRequest: apply.Request{Target: t}, Candidate: after.State.Desired.Revision, Skip: skip})
	if err != nil {
		return operation.Outcome{}, err
	}
	in.rolledBack = restored
	f, err := op.runRollback(ctx, in, after)
	if err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	return f.outcome(ctx, run, start, nil)
}

func (op *Operation) runRollback(ctx context.Context, in Input, after *environment.View) (Forecast, error) {
	if err := op.Apply.Publisher.CheckMerged(ctx, in.View); err != nil {
		return Forecast{}, err
	}
	in, _, err := op.Propose(ctx, in)
	if err != nil {
		return Forecast{}, err
	}
	if a := op.ApplierAfter(ctx, after); a != nil {
		in = in.Continuing(in.After(after), op.Apply.Quiet().DryCopy(a, after))
	}
	return op.Run(ctx, in)
}

// ApplierAfter returns the Applier of the converge that follows an unpublished rollback, or nil if it has nothing to build.
func (op *Operation) ApplierAfter(ctx context.Context, after *environment.View) *apply.Applier {
	a, err := op.Apply.Quiet().WithoutDocuments(ctx, after.Scope, after, apply.Request{Target: after.Target, Dry: true, Deploys: true})
	if err != nil { // it must not prevent the rollback
		op.Report.Emit(report.Notef("WARN", "the consumers are planned without new values: %s", err))
	}
	return a
}
