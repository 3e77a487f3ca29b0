package forecast

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// PlanPromotion plans a promotion and the converge that follows it. The view after contains the unpublished commit of
// the promotion, and the Applier builds the later dependency levels on it. The selection is that of the converge. shown receives the
// plans, and may be nil. The run has the approval codes that the converge will need, unless a change gate comes first.
func (op *Operation) PlanPromotion(ctx context.Context, run report.Run, view, after *environment.View, a *apply.Applier,
	selection workset.Selection, shown *planreview.Shown, promotion planreview.Promotion) (operation.Outcome, error) {
	start := op.Report.Now()
	in := Input{View: view, shown: shown, Request: Request{ApplyRequest: apply.Request{Target: view.Target, Dry: true}, Units: selection.Units,
		WithoutDependencies: true, Skip: selection.Skip}}
	if !view.Gated() {
		in.promotion = &promotion
	}
	in, err := op.startFrom(ctx, in, after.Desired)
	if err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	f, err := op.Run(ctx, in.Continuing(in.After(after), a))
	if err != nil {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	if selection.Limited() {
		return f.outcome(ctx, run, start, nil)
	}
	return f.outcome(ctx, run, start, f.p.authoredAtHead(ctx))
}

// addPlannedCodes gives a run and its Units the approval codes that the deployment of a promotion will need. A failed plan has none, because
// nothing can deploy it.
func (p *planning) addPlannedCodes(run *report.Run) (err error) {
	if len(report.Named(*run, report.Failed)) > 0 {
		return nil
	}
	if run.Approvals, err = p.session.PlannedCodes(); err != nil {
		return err
	}
	for _, approval := range run.Approvals {
		if i := slices.IndexFunc(run.Units, func(u report.UnitResult) bool { return u.Unit == approval.Unit }); i >= 0 {
			run.Units[i].NeededApproval = approval.Code
		}
	}
	return nil
}

// authoredAtHead returns a function that reports whether a Unit has a document at HEAD, or nil unless the environment
// changes by promotion. It reads HEAD, as `delete removed` does, because the promoted commit may be a hotfix that
// lacks newer documents.
func (p *planning) authoredAtHead(ctx context.Context) func(unit string) bool {
	policy, err := p.view.Rules.Policy()
	if err != nil || !policy.ByPromotion() {
		return nil
	}
	documents, err := p.op.Apply.Builder.Read(ctx, p.scope, apply.Request{Target: p.scope.Target, Authored: true, SourceRevision: "HEAD"})
	if err != nil {
		return nil // an invalid document at HEAD must not stop a hotfix
	}
	return undeclared.NotRemovedIn(ctx, p.op.Environments, documents, p.view, p.known.next)
}
