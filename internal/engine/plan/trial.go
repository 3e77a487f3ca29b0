package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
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

// omitExpectedDifference removes the warning that a Unit differs from its resources, if the planned commit explains that. The commit must
// reach the Unit. It explains neither an empty state, nor the plan of a Unit that it adds, whose settings may be wrong.
func (e edits) omitExpectedDifference(r *report.UnitResult) {
	isAdded := e.base == nil || !e.base.Documents().Defines(r.Unit)
	if r.Adoption == nil || r.Adoption.EmptyState || isAdded {
		return
	}
	r.Warnings = slices.DeleteFunc(slices.Clone(r.Warnings), r.Adoption.Warning.Equal)
}
