package forecast

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// completePayload adds the diff of a Unit's payload, its rendered files such as Kubernetes manifests, to its result. It does
// so only if no driver planned the Unit: another controller such as Argo CD delivers it, or documentsOnly is set because the
// plan may run no driver. A Unit whose manifests need an approval gets that warning in any case.
func (p *planning) completePayload(ctx context.Context, r *report.UnitResult, documentsOnly bool) {
	p.warnOfPruning(ctx, r)
	status, err := p.known.next.Status(r.Unit)
	if err != nil || p.known.next.Unit(r.Unit) == nil {
		return // the Unit's own result reports an invalid status
	}
	if status.Condition != observed.Materialized && !documentsOnly {
		return
	}
	t, err := p.newTask(ctx, r.Unit)
	if err != nil {
		return // the document diff is still shown
	}
	plan, err := p.session.Compare(ctx, t)
	r.AddToolWarnings(plan.Warnings)
	if err != nil || !plan.Changes.Any() { // the document diff is still shown
		return
	}
	op := p.op
	r.Changes = plan.Changes
	r.PlanText = op.Runner.Masker.String(plan.Text)
	if !documentsOnly {
		r.Outcome, r.Action, r.Reason = report.Planned, report.Plan, reason.PublishedForDelivery.List()
	}
	op.Report.Emit(report.UnitStarted{Unit: r.Unit, Kind: r.Kind, Action: report.Plan, Reason: r.Reason})
	for line := range strings.Lines(r.PlanText) {
		op.Report.Emit(report.UnitOutput{Unit: r.Unit, Line: strings.TrimSuffix(line, "\n")})
	}
	op.Report.Emit(report.UnitFinished{Result: *r, Previewed: p.shown != nil})
}

// warnOfPruning adds the approval code that the publication of a Unit's manifests will need. If they cannot be compared, the Unit fails,
// as its publication would.
func (p *planning) warnOfPruning(ctx context.Context, r *report.UnitResult) {
	if p.view.Gated() {
		return
	}
	pruning, err := p.op.Runner.Pruning(ctx, p.view, p.known.next, r.Unit)
	switch {
	case err != nil:
		r.FailWith(err)
	case pruning != nil:
		pruning.Warn(r)
		if p.promotion != nil {
			p.session.ForeseePruning(pruning)
		}
	}
}
