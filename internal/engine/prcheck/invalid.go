package prcheck

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/edits"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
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

// IntroducedErrors returns the errors that an unmerged commit brings into the documents of a promoted environment, or nil. Its merge would
// deploy nothing, but they would stop the promotions of every service. Without a readable base, no error counts as introduced.
func IntroducedErrors(ctx context.Context, planned forecast.Forecast) error {
	reader := planned.Build().Edits
	store := reader.Apply.Environments.Store
	revision, err := store.Resolve(ctx, reader.Request.SourceRevision)
	if err != nil {
		return ctx.Err()
	}
	f, err := reader.Fork(ctx, revision)
	base := cmp.Or(f.Point, f.Head)
	if err != nil || base == "" || base == revision {
		return ctx.Err()
	}
	before, baseErr := documentErrors(ctx, planned, base)
	now, _ := documentErrors(ctx, planned, revision) // the caller warns about the other errors
	var introduced []error
	for _, e := range now {
		inBase := slices.ContainsFunc(before, func(old *document.Error) bool {
			return old.File == e.File && old.Pointer == e.Pointer && old.Message == e.Message
		})
		// A build stops at the first step that fails, so an error of the base may have hidden this one.
		wasHidden := baseErr != nil && !changesFile(ctx, store, base, revision, e.File)
		if !inBase && !wasHidden {
			introduced = append(introduced, e)
		}
	}
	return desired.JoinDistinct(introduced...)
}

// documentErrors builds the documents of a commit as a promotion would. It returns the errors that need an edit, and the build's whole error.
func documentErrors(ctx context.Context, planned forecast.Forecast, revision string) ([]*document.Error, error) {
	reader := planned.Build().Edits
	reader.Apply, reader.View = reader.Apply.Quiet(), reader.View.WithHolds(nil)
	a, err := reader.At(ctx, revision)
	if a == nil {
		return documentErrorsIn(err), err
	}
	if err == nil {
		err = planned.TryBuild(ctx, a)
	}
	return slices.DeleteFunc(documentErrorsIn(err), func(e *document.Error) bool { return !a.Expansion().NeedsEdit(e) }), err
}

// changesFile reports whether a file is known to differ between two commits.
func changesFile(ctx context.Context, store *gitstate.Store, from, to, file string) bool {
	before, beforeErr := store.SourceSnapshot(ctx, from)
	after, afterErr := store.SourceSnapshot(ctx, to)
	return beforeErr == nil && afterErr == nil && before.BlobID(file) != after.BlobID(file)
}

// documentErrorsIn returns all errors of documents that err joins or wraps.
func documentErrorsIn(err error) (found []*document.Error) {
	switch e := err.(type) { //nolint:errorlint // it walks the chain itself
	case nil:
		return nil
	case *document.Error:
		return []*document.Error{e}
	case interface{ Unwrap() []error }:
		for _, part := range e.Unwrap() {
			found = append(found, documentErrorsIn(part)...)
		}
		return found
	}
	return documentErrorsIn(errors.Unwrap(err))
}
