package builder

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// review checks the documents after their first build and reports the findings as warnings. It returns buildErr if the build failed,
// and otherwise any error that refuses the documents. Builds without documents and replays of a candidate are not reviewed.
func (b *Builder) review(ctx context.Context, view *environment.View, c *desired.Candidate, buildErr error) error {
	if b.reviewed || b.documents.origin == nil || view.Replayed != nil {
		return buildErr
	}
	if err := b.documents.openTree(); err != nil {
		return errors.Join(buildErr, err)
	}
	if buildErr == nil {
		buildErr = errors.Join(b.checkPlacement(ctx, view, c), b.checkQuoting(ctx, view.State))
	}
	findings := validation.Findings(b.deployment())
	if buildErr != nil {
		b.reader.warn(withoutErrors(findings, report.Problems(buildErr)))
		return buildErr
	}
	b.reviewed = true
	b.reader.warn(findings)
	b.reader.warn(report.Problems(b.documents.unexpandedInExternal()))
	b.reader.warn(b.unprovenSources(ctx, view))
	if b.Request.Authored {
		b.reader.warn(validation.UnauthoredTemplates(b.documents.origin, view))
		b.reader.warn(report.Problems(errors.Join(b.reader.Environments.Abandoned(ctx)...)))
	}
	return nil
}

// deployment returns the input for the checks of package validation. Call Documents.openTree first.
func (b *Builder) deployment() validation.Deployment {
	return validation.Deployment{Scope: b.Scope, Drivers: b.reader.Drivers, Tree: b.documents.origin, Sources: b.documents.tree(),
		Documents: b.documents.decoded, Specs: b.documents.specs(), Preview: b.Request.Dry}
}

// unexpandedInExternal returns the expressions that external templates leave as text. Validation does not fetch these templates.
func (docs *Documents) unexpandedInExternal() error {
	var found document.Errors
	for _, t := range docs.Templates {
		if t.Acquired == nil || document.As[bool](t.Spec.Get("interpolate")) {
			continue
		}
		found = append(found, stack.UnexpandedInTemplate(t.Acquired.File, t.Spec)...)
		for _, s := range docs.Stacks {
			if s.TemplateName() == t.Name {
				found = append(found, stack.UnexpandedInOverrides(s.File, t.Name, s.Spec.Get("overrides"))...)
			}
		}
	}
	if len(found) == 0 {
		return nil
	}
	return found
}

// withoutErrors removes the findings that are errors, and those at a position for which a failed build has reported a problem.
func withoutErrors(findings, reported []report.Problem) []report.Problem {
	positions := map[report.Position]bool{}
	for _, p := range reported {
		positions[p.Position] = true
	}
	return slices.DeleteFunc(findings, func(p report.Problem) bool { return p.Severity == report.Error || positions[p.Position] })
}

// warn emits each finding as a warning, once per Reader. That includes findings which are errors for validate: they did not stop the
// build, so they do not fail the run.
func (r *Reader) warn(findings []report.Problem) {
	for _, p := range findings {
		p.Severity = report.Warning
		if _, repeated := r.warned.LoadOrStore(p.Explained(nil), true); !repeated {
			r.Emit(p)
		}
	}
}
