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

// review checks the documents after their first build and reports the findings as warnings. It returns buildErr, or the reason to
// refuse documents that did build. A build without documents and the replay of a candidate are not reviewed.
func (b *Builder) review(ctx context.Context, view *environment.View, c *desired.Candidate, buildErr error) error {
	if b.reviewed || b.Documents.origin == nil || view.Replayed != nil {
		return buildErr
	}
	if err := b.Documents.openTree(); err != nil {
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
	b.reader.warn(report.Problems(b.Documents.unexpandedInExternal()))
	b.reader.warn(b.unprovenSources(ctx, view))
	if b.Request.Authored {
		b.reader.warn(validation.UnauthoredTemplates(b.Documents.origin, view))
		b.reader.warn(report.Problems(errors.Join(b.reader.Environments.Abandoned(ctx)...)))
	}
	return nil
}

// deployment describes the run to package validation. The tree must be open.
func (b *Builder) deployment() validation.Deployment {
	return validation.Deployment{Scope: b.Scope, Drivers: b.reader.Drivers, Tree: b.Documents.origin, Sources: b.Documents.tree,
		Documents: b.Documents.decoded, Specs: b.Documents.specs(), Preview: b.Request.Dry}
}

// unexpandedInExternal returns the expressions that external templates leave as text. Validation does not fetch these templates.
func (in *Documents) unexpandedInExternal() error {
	var found document.Errors
	for _, t := range in.Templates {
		if t.Acquired == nil || document.As[bool](t.Spec.Get("interpolate")) {
			continue
		}
		found = append(found, stack.UnexpandedInTemplate(t.Acquired.File, t.Spec)...)
		for _, s := range in.Stacks {
			if s.Spec.Get("template").Str() == t.Name {
				found = append(found, stack.UnexpandedInOverrides(s.File, t.Name, s.Spec.Get("overrides"))...)
			}
		}
	}
	if len(found) == 0 {
		return nil
	}
	return found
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
