package plan

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// mistakes returns, by Unit, the errors in the documents that would make the Unit wait forever: a cycle of references, or a
// reference to a Unit that does not exist. It adds the introducedGaps. They fail the plan of that Unit.
func (p *planning) mistakes(ctx context.Context) (builder.UnitErrors, error) {
	selected := p.units().Covered()
	mistakes := p.applier.Expansion().Cycles(p.view, selected)
	if p.proposed != nil || p.applier.Documents().FromDesiredState {
		return mistakes, nil
	}
	undefined, err := p.undefinedProducers(ctx, p.initial.candidate, selected)
	gaps, gapsErr := p.introducedGaps(ctx)
	maps.Copy(mistakes, gaps)
	maps.Copy(mistakes, undefined)
	return mistakes, errors.Join(err, gapsErr)
}

// undefinedProducers returns an error for each Unit that a pull request edits and that reads from a Unit which does not
// exist. After the merge that is no error, because a later commit or another run can still add the producer.
func (p *planning) undefinedProducers(ctx context.Context, c *desired.Candidate, selected []string) (builder.UnitErrors, error) {
	undefined := p.applier.Expansion().UndefinedProducers(p.view, c, selected)
	if len(undefined) == 0 {
		return nil, nil
	}
	if unmerged, err := p.isUnmerged(ctx); err != nil || !unmerged {
		return nil, err
	}
	commit, err := p.commitEdits(ctx, p.applier)
	edited := commit.own()
	maps.DeleteFunc(undefined, func(name string, _ *document.Error) bool { return !edited[name] })
	return undefined, err
}

// isUnmerged reports whether the planned documents are not merged yet. Either the request says so, or their commit is not on
// the source branch.
func (p *planning) isUnmerged(ctx context.Context) (bool, error) {
	revision := p.applier.Documents().Revision
	if p.request.Unmerged || revision == "" {
		return p.request.Unmerged, nil
	}
	f, err := p.forkOf(ctx, revision)
	return f.point != revision, err
}

// A mistakeError wraps the document errors that a pull request would bring into the next promotion. It fails the
// plan.
type mistakeError struct{ error }

func (e mistakeError) Unwrap() error { return e.error }

// checkEdits builds the first candidate of the next promotion. It returns a mistakeError if the documents of an
// unmerged pull request are misplaced, form a cycle, read an undefined producer or lack a new Terragrunt dependency.
func (p *planning) checkEdits(ctx context.Context, edited map[string]bool) error {
	buildErr := p.rebuild(ctx)
	if buildErr != nil && !errors.As(buildErr, new(*builder.MisplacedError)) {
		return buildErr
	}
	mistakes := buildErr
	if buildErr == nil {
		gaps, err := p.introducedGaps(ctx)
		if err != nil {
			return err
		}
		mistakes = errors.Join(p.endlessWaits(edited), errorsOf(edited, gaps))
	}
	if mistakes == nil {
		return nil
	}
	if unmerged, err := p.isUnmerged(ctx); err != nil || !unmerged {
		return errors.Join(err, buildErr)
	}
	return mistakeError{mistakes}
}

// endlessWaits returns the errors of edited Units that would wait forever: on a cycle, or on an undefined producer.
func (p *planning) endlessWaits(edited map[string]bool) error {
	selected := p.units().Covered()
	mistakes := p.applier.Expansion().Cycles(p.view, selected)
	maps.Copy(mistakes, p.applier.Expansion().UndefinedProducers(p.view, p.known.candidate, selected))
	return errorsOf(edited, mistakes)
}

// errorsOf joins the mistakes of the edited Units.
func errorsOf(edited map[string]bool, mistakes builder.UnitErrors) error {
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(mistakes)) {
		if edited[name] {
			errs = append(errs, mistakes[name])
		}
	}
	return desired.JoinDistinct(errors.Join(errs...))
}
