package prcheck

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// mistakes returns, by Unit, the errors in the documents that would make the Unit wait forever: a cycle of references, or a
// reference to a Unit that does not exist. They fail the plan of that Unit.
func (p PullRequest) mistakes(ctx context.Context, b forecast.Build) (builder.UnitErrors, error) {
	mistakes := b.Cycles()
	if p.Forecast.IsProposal() || b.Applier.Documents().FromDesiredState {
		return mistakes, nil
	}
	undefined, err := undefinedProducers(ctx, b)
	maps.Copy(mistakes, undefined)
	return mistakes, err
}

// undefinedProducers returns an error for each Unit that a pull request edits and that reads from a Unit which does not
// exist. After the merge that is no error, because a later commit or another run can still add the producer.
func undefinedProducers(ctx context.Context, b forecast.Build) (builder.UnitErrors, error) {
	undefined := b.Applier.Expansion().UndefinedProducers(b.View, b.Candidate, b.Units.Covered())
	if len(undefined) == 0 {
		return nil, nil
	}
	if unmerged, err := b.Edits.IsUnmerged(ctx, b.Applier); err != nil || !unmerged {
		return nil, err
	}
	commit, err := b.Edits.Of(ctx, b.Applier, b.Units.Known())
	edited := commit.Own()
	maps.DeleteFunc(undefined, func(name string, _ *document.Error) bool { return !edited[name] })
	return undefined, err
}

// A MistakeError wraps the document errors that a pull request would bring into the next promotion. It fails the
// plan.
type MistakeError struct{ error }

func (e MistakeError) Unwrap() error { return e.error }

// NextPromotion returns an error if a Draft cannot be planned. That is a MistakeError if the documents of an unmerged pull request are
// misplaced, form a cycle or read an undefined producer.
func NextPromotion(ctx context.Context, d *forecast.Draft) error {
	b, edited, buildErr := d.Build, d.Commit.Own(), d.Err
	if buildErr != nil && !errors.As(buildErr, new(*builder.MisplacedError)) {
		return buildErr
	}
	mistakes := buildErr
	if buildErr == nil {
		mistakes = endlessWaits(b, edited)
	}
	if mistakes == nil {
		return nil
	}
	if unmerged, err := b.Edits.IsUnmerged(ctx, b.Applier); err != nil || !unmerged {
		return errors.Join(err, buildErr)
	}
	return MistakeError{mistakes}
}

// endlessWaits returns the errors of edited Units that would wait forever: on a cycle, or on an undefined producer.
func endlessWaits(b forecast.Build, edited map[string]bool) error {
	mistakes := b.Cycles()
	maps.Copy(mistakes, b.Applier.Expansion().UndefinedProducers(b.View, b.Candidate, b.Units.Covered()))
	var errs []error
	for _, name := range slices.Sorted(maps.Keys(mistakes)) {
		if edited[name] {
			errs = append(errs, mistakes[name])
		}
	}
	return desired.JoinDistinct(errors.Join(errs...))
}
