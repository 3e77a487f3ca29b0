package forecast

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// withPayload adds the diff of a Unit's payload, its rendered files such as Kubernetes manifests, to its result. It does
// so only if no driver planned the Unit: another controller such as Argo CD delivers it, or documentsOnly is set because the
// plan may run no driver. differs reports that there is such a diff.
func (p *planning) withPayload(ctx context.Context, r report.UnitResult, documentsOnly bool) (_ report.UnitResult, differs bool) {
	status, err := p.known.next.Status(r.Unit)
	if err != nil || p.known.next.Unit(r.Unit) == nil {
		return r, false // the Unit's own result reports an invalid status
	}
	if status.Condition != observed.Materialized && !documentsOnly {
		return r, false
	}
	t, err := p.newTask(ctx, r.Unit)
	if err != nil {
		return r, false // the document diff is still shown
	}
	plan, err := p.session.Compare(ctx, t)
	r.AddToolWarnings(plan.Warnings)
	if err != nil || !plan.Changes.Any() { // the document diff is still shown
		return r, false
	}
	r.Changes = plan.Changes
	r.PlanText = p.op.Runner.Masker.String(plan.Text)
	if documentsOnly {
		return r, true
	}
	r.Action = report.Plan
	return r.WithOutcome(report.Planned, reason.PublishedForDelivery.List()), true
}

// reportPayload logs the diff of a payload as if a driver had planned it.
func (p *planning) reportPayload(r report.UnitResult) {
	log := p.op.Report
	log.Emit(report.UnitStarted{Unit: r.Unit, Kind: r.Kind, Action: report.Plan, Reason: r.Reason})
	for line := range strings.Lines(r.PlanText) {
		log.Emit(report.UnitOutput{Unit: r.Unit, Line: strings.TrimSuffix(line, "\n")})
	}
	log.Emit(report.UnitFinished{Result: r, Previewed: p.shown != nil})
}

// judgePruning adds the approval code that the publication of a Unit's manifests will need. If they cannot be compared, the Unit fails,
// as its publication would.
func (p *planning) judgePruning(ctx context.Context, r report.UnitResult) report.UnitResult {
	if p.view.Gated() {
		return r
	}
	pruning, err := p.op.Runner.Pruning(ctx, p.view, p.known.next, r.Unit)
	switch {
	case err != nil:
		return r.WithError(err)
	case pruning != nil:
		pruning.Warn(&r)
		if p.promotion != nil {
			p.session.ForeseePruning(pruning)
		}
	}
	return r
}
