package plan

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// payloads returns a Unit's payload as it would be published and as it is; the second is empty for a new Unit. Both are nil for a
// kind without payload.
func (p *planning) payloads(name string) (next, published map[string][]byte, err error) {
	if next, err = p.next.Payload(name); err != nil || next == nil {
		return nil, nil, err
	}
	if published, err = p.view.State.Payload(name); published == nil {
		published = map[string][]byte{}
	}
	return next, published, err
}

// completePayload compares the payloads of a Unit that no driver planned, because another controller delivers it or drivers are
// disabled.
func (p *planning) completePayload(r *report.UnitResult, notAsked bool) {
	status, err := p.next.Status(r.Unit)
	if err != nil || status.Condition != observed.Materialized && !notAsked {
		return
	}
	comparer, ok := p.svc.Drivers.Runner.Drivers[r.Kind].(driver.Comparer)
	if !ok {
		return
	}
	next, published, err := p.payloads(r.Unit)
	if err != nil {
		return
	}
	plan, err := comparer.Compare(published, next)
	if err != nil || !plan.Changes.Any() { // the document's own difference is shown all the same
		return
	}
	svc := p.svc
	r.Changes, r.PlanText = plan.Changes, svc.Drivers.Runner.Masker.String(plan.Text)
	if !notAsked {
		r.Outcome, r.Action, r.Reason = report.Planned, report.Plan, "published for the controller that delivers it"
	}
	svc.Report.Emit(report.UnitStarted{Unit: r.Unit, Kind: r.Kind, Action: report.Plan, Reason: r.Reason})
	for line := range strings.Lines(r.PlanText) {
		svc.Report.Emit(report.UnitOutput{Unit: r.Unit, Line: strings.TrimSuffix(line, "\n")})
	}
	svc.Report.Emit(report.UnitFinished{Result: *r})
}
