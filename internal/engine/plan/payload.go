package plan

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// attachPayloads adds the ownership records to a task, and marks that of a restored Unit. To that of a rendered Unit it adds the
// candidate's payload and the published one.
func (p *planning) attachPayloads(t *runner.Task) (err error) {
	name := t.Unit.Name
	if current := p.view.State.Unit(name); current != nil && current.Blob == t.Unit.Blob {
		t.RolledBack = p.view.RolledBack(name)
	} else {
		t.RolledBack = slices.Contains(p.request.RolledBack, name)
	}
	t.Candidate = &runner.Candidate{State: p.next, Observed: p.view.Observed}
	if t.Payload, err = p.next.Payload(name); err != nil || t.Payload == nil {
		return err
	}
	if t.Receipt, err = p.next.Receipt(name); err != nil {
		return err
	}
	if t.Published, err = p.view.State.Payload(name); t.Published == nil {
		t.Published = map[string][]byte{}
	}
	return err
}

// completePayload compares the payloads of a Unit that no driver planned, because another controller delivers it or drivers are
// disabled.
func (p *planning) completePayload(ctx context.Context, r *report.UnitResult, documentsOnly bool) {
	status, err := p.next.Status(r.Unit)
	if err != nil || status.Condition != observed.Materialized && !documentsOnly {
		return
	}
	t := runner.Task{Unit: p.next.Unit(r.Unit)}
	if t.Unit == nil || p.attachPayloads(&t) != nil {
		return
	}
	plan, err := p.work.Compare(ctx, t)
	r.Warnings = append(r.Warnings, plan.Warnings...)
	if err != nil || !plan.Changes.Any() { // the document diff is still shown
		return
	}
	svc := p.svc
	r.Changes, r.PlanText = plan.Changes, svc.Drivers.Runner.Masker.String(plan.Text)
	if !documentsOnly {
		r.Outcome, r.Action, r.Reason = report.Planned, report.Plan, "published for the controller that delivers it"
	}
	svc.Report.Emit(report.UnitStarted{Unit: r.Unit, Kind: r.Kind, Action: report.Plan, Reason: r.Reason})
	for line := range strings.Lines(r.PlanText) {
		svc.Report.Emit(report.UnitOutput{Unit: r.Unit, Line: strings.TrimSuffix(line, "\n")})
	}
	svc.Report.Emit(report.UnitFinished{Result: *r})
}
