package builder

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// review checks the documents after their first build and reports the findings as warnings. It returns buildErr, or the reason to
// refuse documents that did build. A build without documents and the replay of a candidate are not reviewed.
func (b *Builder) review(ctx context.Context, view *environment.View, buildErr error) error {
	if b.reviewed || b.Documents.origin == nil || view.Replayed != nil {
		return buildErr
	}
	if err := b.Documents.openTree(); err != nil {
		return errors.Join(buildErr, err)
	}
	if buildErr == nil {
		buildErr = b.checkQuoting(ctx, view.State)
	}
	findings := validation.Findings(validation.Deployment{Scope: b.Scope, Drivers: b.reader.Drivers,
		Tree: b.Documents.origin, Sources: b.Documents.tree, Documents: b.Documents.decoded, Specs: b.Documents.specs(), Preview: b.Request.Dry})
	if buildErr != nil {
		b.reader.warn(withoutErrors(findings, report.Problems(buildErr)))
		return buildErr
	}
	b.reviewed = true
	b.reader.warn(findings)
	b.reader.warn(b.unprovenSources(ctx, view))
	if b.Request.Authored {
		b.reader.warn(validation.UnauthoredTemplates(b.Documents.origin, view))
		b.reader.warn(report.Problems(errors.Join(b.reader.Environments.Abandoned(ctx)...)))
	}
	return nil
}

// withoutErrors keeps the warnings that add something to the errors of a failed build.
func withoutErrors(findings, reported []report.Problem) []report.Problem {
	positions := map[report.Position]bool{}
	for _, p := range reported {
		positions[p.Position] = true
	}
	return slices.DeleteFunc(findings, func(p report.Problem) bool { return p.Severity == report.Error || positions[p.Position] })
}

// warn emits each finding once per process. An error of validate that did not stop the build does not fail the run either.
func (r *Reader) warn(findings []report.Problem) {
	for _, p := range findings {
		p.Severity = report.Warning
		if _, repeated := r.warned.LoadOrStore(p, true); !repeated {
			r.Emit(p)
		}
	}
}
