package prcheck

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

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
