package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/restraint"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// followRestraint makes a plan of all documents ask the rules of the converge that it predicts. For a pull request, that is a push.
func (p *planning) followRestraint(ctx context.Context) {
	r := restraint.Request{Selects: p.units().ByName(), Documents: p.applier.Documents(), Whole: true}
	if p.request.Unmerged {
		r.Trigger = restraint.Routine
	}
	p.restraint = restraint.New(ctx, p.op.Inspect, p.view, r)
}

// verdict says whether the predicted converge starts a Unit.
func (p *planning) verdict(ctx context.Context, name string) restraint.Verdict {
	if p.restraint == nil {
		return restraint.Start
	}
	verdict, _ := p.restraint.Decide(ctx, p.view.WithState(p.known.next), name, false) // a Unit that may start is planned
	return verdict
}

// explainRestraint marks a Unit that the converge does not start. A failed one keeps its plan, which a manual run would deploy.
func (p *planning) explainRestraint(ctx context.Context, r *report.UnitResult) {
	mayRun := func(producer string) bool { return p.known.plans[producer] != nil }
	switch verdict := p.verdict(ctx, r.Unit); {
	case verdict == restraint.Removed:
		r.Reason = reason.DocumentRemoved.List()
	case verdict == restraint.Failed && !slices.ContainsFunc(p.units().Producers(r.Unit), mayRun):
		r.AddWarning(report.Explain("the merge does not deploy this Unit, and its job fails, because the Unit's last deployment has failed").
			Advising("fix it, roll it back, or start a manual run"))
	}
}
