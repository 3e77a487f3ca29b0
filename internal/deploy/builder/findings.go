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
// and otherwise any error that refuses the documents.
func (e Expansion) review(ctx context.Context, view *environment.View, c *desired.Candidate, buildErr error) error {
	reader := e.builder.reader
	if err := e.Documents.openTree(); err != nil {
		return errors.Join(buildErr, err)
	}
	if buildErr == nil {
		buildErr = errors.Join(e.checkPlacement(ctx, view, c), e.checkQuoting(ctx, view.State), e.checkStandIns(ctx, view),
			e.checkDependencies(ctx, view, c))
	}
	deployment := e.deployment()
	deployment.IsAdded = func(file string) bool {
		merged, stored := reader.Store.Stored(view.Rules.MainlineHead())
		return stored && merged.BlobID(file) == ""
	}
	findings := validation.Findings(deployment)
	if buildErr != nil {
		reader.Log.Warn(withoutErrors(findings, report.Problems(buildErr))...)
		return buildErr
	}
	reader.Log.Warn(findings...)
	reader.Log.Warn(report.Problems(e.Documents.unexpandedInExternal())...)
	reader.Log.Warn(e.untestedWarnings(ctx, view, c)...)
	if e.builder.Request.Authored {
		reader.Log.Warn(validation.UnauthoredTemplates(e.Documents.origin, view)...)
		reader.Log.Warn(report.Problems(errors.Join(reader.Environments.Abandoned(ctx)...))...)
	}
	return nil
}

// deployment returns the input for the checks of package validation. Call Documents.openTree first.
func (e Expansion) deployment() validation.Deployment {
	return validation.Deployment{Scope: e.builder.Scope, Drivers: e.builder.reader.Drivers, Tree: e.Documents.origin, Sources: e.Documents.tree(),
		Documents: e.Documents.decoded, Specs: e.Documents.specs(), Preview: e.builder.Request.Dry, Scaffolding: e.builder.reader.Scaffolding}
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
