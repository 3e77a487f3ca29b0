package plan

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// introducedErrors returns the errors that an unmerged commit brings into the documents of a promoted environment, or nil. Its merge would
// deploy nothing, but they would stop the promotions of every service. Without a readable base, no error counts as introduced.
func (p *planning) introducedErrors(ctx context.Context) error {
	revision, err := p.op.Environments.Store.Resolve(ctx, p.request.SourceRevision)
	if err != nil {
		return ctx.Err()
	}
	f, err := p.forkOf(ctx, revision)
	base := cmp.Or(f.point, f.head)
	if err != nil || base == "" || base == revision {
		return ctx.Err()
	}
	before, baseErr := p.documentErrors(ctx, base)
	now, _ := p.documentErrors(ctx, revision) // the caller warns about the other errors
	var introduced []error
	for _, e := range now {
		inBase := slices.ContainsFunc(before, func(old *document.Error) bool {
			return old.File == e.File && old.Pointer == e.Pointer && old.Message == e.Message
		})
		// A build stops at the first step that fails, so an error of the base may have hidden this one.
		wasHidden := baseErr != nil && !p.changesFile(ctx, base, revision, e.File)
		if !inBase && !wasHidden {
			introduced = append(introduced, e)
		}
	}
	return desired.JoinDistinct(introduced...)
}

// documentErrors builds the documents of a commit as a promotion would. It returns the errors that need an edit, and the build's whole error.
func (p *planning) documentErrors(ctx context.Context, revision string) ([]*document.Error, error) {
	target := p.scope.Target
	target.Revision = revision
	scope, err := p.op.Environments.Open(ctx, target)
	if err != nil {
		return nil, err
	}
	draft := p.draft()
	draft.scope = scope
	if draft.applier, err = draft.readAuthored(ctx, scope, revision); draft.applier == nil {
		return documentErrorsIn(err), err
	}
	if err == nil {
		err = draft.rebuild(ctx)
	}
	return slices.DeleteFunc(documentErrorsIn(err), func(e *document.Error) bool { return !draft.applier.Expansion().NeedsEdit(e) }), err
}

// draft returns a new planning of the same request that ignores holds, logs nothing and runs no driver.
func (p *planning) draft() *planning {
	op, r := *p.op, p.request
	op.Apply = op.Apply.Quiet()
	op.Report = op.Report.Quiet()
	r.Static = true
	return op.newPlanning(p.scope, r, p.applier, p.view.WithHolds(nil))
}

// changesFile reports whether a file is known to differ between two commits.
func (p *planning) changesFile(ctx context.Context, from, to, file string) bool {
	before, beforeErr := p.op.Environments.Store.SourceSnapshot(ctx, from)
	after, afterErr := p.op.Environments.Store.SourceSnapshot(ctx, to)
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
