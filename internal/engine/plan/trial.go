package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// reportPolicy logs and returns the notices about the way in which the planned commit gets deployed. A trial knows of none.
func (p *planning) reportPolicy(ctx context.Context) ([]report.Problem, error) {
	if p.request.Trial {
		e := report.Explain("gitopsctr has not deployed to `%s` yet", p.scope.Environment).OmittedFromPages() // their next step says it
		return []report.Problem{p.op.Report.Problem(report.Notice, e.Note("NOTE"))}, nil
	}
	effects, err := p.op.Apply.ReportPolicy(ctx, p.op.Report, p.view, p.applier, p.request.SourceRevision)
	return effects.Problems, err
}

// explainInTrial gives the edits as the cause of the plan of a Unit that they reach. To gitopsctr, every Unit of a trial is new, and every
// change is a difference from its resources. That stays true of an empty state, and of an added Unit, whose settings may be wrong.
func (e edits) explainInTrial(r *report.UnitResult) {
	if isAdded := e.base == nil || !e.base.Documents().Defines(r.Unit); isAdded {
		return
	}
	if r.Adoption != nil && !r.Adoption.EmptyState {
		r.Warnings = slices.DeleteFunc(slices.Clone(r.Warnings), r.Adoption.Warning.Equal)
	}
	if !r.Reason.StartsWith(reason.NewUnit) {
		return
	}
	cause := reason.EditedInTrial
	if e.units[r.Unit] == inputs.Unedited {
		cause = reason.ReachedInTrial
	}
	r.Reason = cause.List().And(r.Reason[1:])
}
