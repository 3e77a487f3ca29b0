package plan

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// PlanPromotion plans a promotion and the converge that follows it. after is the environment with the unpublished commit of the
// promotion, and a builds its later levels. units limits the plan; nil plans all.
func (svc *Service) PlanPromotion(ctx context.Context, run report.Run, view, after *environment.View, a *apply.Applier,
	units []string) (operation.Outcome, error) {
	start := svc.Report.Now()
	p := svc.newPlanning(view.Scope, Request{ApplyRequest: apply.Request{Target: view.Target, Dry: true}, Units: units,
		WithoutDependencies: true}, a, view)
	err := p.startFrom(ctx, after.Desired)
	if err == nil {
		after.State.SetExternal(p.known.next.External())
		p.proposed.chainView = after
		err = p.run(ctx)
	}
	if err != nil {
		return operation.Outcome{Run: svc.Report.Fail(run, start)}, err
	}
	if units == nil {
		p.isAuthored = p.authoredAtHead(ctx)
	}
	return p.outcome(ctx, run, start)
}

// authoredAtHead returns the test for documents that delete removed uses, or nil if it does not apply. The promotion's own commit may
// be a hotfix that lacks newer documents.
func (p *planning) authoredAtHead(ctx context.Context) func(unit string) bool {
	policy, err := p.svc.Environments.Policy(ctx, p.scope)
	if err != nil || !policy.ByPromotion() {
		return nil
	}
	documents, err := p.svc.Apply.Builder.Read(ctx, p.scope, apply.Request{Target: p.scope.Target, Authored: true, SourceRevision: "HEAD"})
	if err != nil {
		return nil // an invalid document at HEAD must not stop a hotfix
	}
	return p.svc.Inspect.AuthoredIn(documents, p.scope, p.known.next)
}
