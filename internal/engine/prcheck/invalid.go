package prcheck

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Validate returns the errors of validate that an unmerged commit is responsible for: those in the documents that it edits, and those that
// it causes in others. It returns nil for a run that has a failed Unit, which already fails the check with a more specific report.
func (p PullRequest) Validate(ctx context.Context, run report.Run) error {
	if p.Forecast.IsProposal() || len(report.Named(run, report.Failed)) > 0 {
		return nil
	}
	b := p.Forecast.Build()
	head := b.Applier
	if head.Documents().FromDesiredState { // the documents wait for a promotion
		var err error
		if head, err = b.Edits.Head(ctx); err != nil {
			return ctx.Err() // IntroducedErrors has judged documents that cannot be read
		}
	}
	problems, err := head.Expansion().ValidationErrors()
	if len(problems) == 0 || err != nil {
		return err
	}
	return ownErrors(ctx, b.Edits, head, problems)
}

// ownErrors joins the problems of head that are in a file which it has edited since it left its base branch, or that it has added since.
func ownErrors(ctx context.Context, reader edits.Reader, head *apply.Applier, problems []report.Problem) error {
	revision := head.Documents().Revision
	fork, err := reader.Fork(ctx, revision)
	base := cmp.Or(fork.Point, fork.Head)
	if err != nil || base == "" || base == revision {
		return err
	}
	inBase := problems // without a readable base, no error counts as added
	reader.Apply = reader.Apply.Quiet()
	if before, err := reader.At(ctx, base); err == nil {
		if inBase, err = before.Expansion().ValidationErrors(); err != nil {
			return err
		}
	}
	var errs []error
	for _, p := range problems {
		at := p.Position
		isOld := slices.ContainsFunc(inBase, func(old report.Problem) bool {
			return old.Position.File == at.File && old.Position.Pointer == at.Pointer && old.Message == p.Message
		})
		if !isOld || changesFile(ctx, reader.Apply.Environments.Store, base, revision, at.File) {
			errs = append(errs, &document.Error{File: at.File, Line: int32(at.Line), Column: int32(at.Column), Pointer: at.Pointer,
				Message: p.Message, Fix: p.Fix})
		}
	}
	return errors.Join(errs...)
}
