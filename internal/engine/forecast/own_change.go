package forecast

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An Explainer gives the Units of a candidate the reasons that a plan would, which name the edited fields and files.
type Explainer struct{ summary *summary }

// NewExplainer returns the Explainer of a candidate that was built on a view. next is the candidate's state.
func (op *Operation) NewExplainer(view *environment.View, c *desired.Candidate, next *observed.State) Explainer {
	return Explainer{&summary{known: &knowledge{view: view, candidate: c, next: next}, changedLine: op.Timeline.ChangedLine(view.Scope)}}
}

// Explain returns the reason why a Unit runs, beginning with the user's edit if the candidate has one.
func (e Explainer) Explain(ctx context.Context, unit string, why reason.List) reason.List {
	r, known := report.UnitResult{Unit: unit, Reason: why}, e.summary.known
	switch d := known.decision(unit); {
	case d == nil:
	case d.Draft != nil:
		e.summary.leadWithOwnChange(ctx, &r, d, d.Draft)
	case d.Changed && known.next.Unit(unit) != nil:
		e.summary.leadWithOwnChange(ctx, &r, d, known.next.Unit(unit).Spec)
	}
	return r.Reason
}
