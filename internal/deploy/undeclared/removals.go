// Package undeclared finds the desired Units whose documents the user has removed. Removing a document destroys nothing, so reports offer
// the command that deletes such a Unit. A Unit that is renamed, or newer than the checkout, does not count as removed.
package undeclared

import (
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// A Set has the desired Units whose documents are proven to be removed. A missing document is enough for the hint of
// MarkUnauthored, but not for leaving a Unit undeployed, because it may be applied from another file. So the commit that the Unit was
// applied from must have had the document in the environment's directory. A promoted environment has none.
type Set struct {
	repo *environment.Repository
	view *environment.View
	// authored reads the documents on its first call.
	authored func() func(unit string) bool
	proven   map[string]bool
}

// Find returns the Set of a view. documents are all documents of the environment, or nil for those of the worktree.
func Find(ctx context.Context, repo *environment.Repository, view *environment.View, documents *builder.Documents) *Set {
	authored := sync.OnceValue(func() func(string) bool {
		if documents != nil {
			return NotRemovedIn(ctx, repo, documents, view, view.State)
		}
		files, err := UnitFiles(repo, view.Scope)
		if err != nil { // an unreadable directory proves no removal
			return func(string) bool { return true }
		}
		return Authored(ctx, repo, view, files)
	})
	return &Set{repo: repo, view: view, authored: authored, proven: map[string]bool{}}
}

// Has reports whether the document of a Unit, or of its Stack, was removed. It may fetch commits.
func (r *Set) Has(ctx context.Context, unit string) bool {
	if _, missing := Unauthored(r.view.State, unit, r.authored()); !missing || r.view.IsPromoted() {
		return false
	}
	if _, known := r.proven[unit]; !known {
		r.proven[unit] = slices.ContainsFunc(r.origins(ctx, r.view.State.Unit(unit)), func(revision string) bool {
			return r.view.HadDocument(ctx, revision, unit)
		})
	}
	return r.proven[unit]
}

// Deletion returns the operation that deletes a Unit whose document was removed, or nil for any other Unit.
func (r *Set) Deletion(ctx context.Context, unit string) *remedy.Remedy {
	if !r.Has(ctx, unit) {
		return nil
	}
	results := []report.UnitResult{{Unit: unit}}
	MarkUnauthored(results, r.view.State, r.view.Environment, r.authored())
	return results[0].DeleteWith
}

// origins returns the source commits that a Unit may have been applied from. The desired commit that wrote it records one, except behind
// a change gate. But new values rewrite a consumer without its document, so the commit of its files counts too.
func (r *Set) origins(ctx context.Context, u *observed.Unit) (revisions []string) {
	if recorded := recordedSource(ctx, r.repo, r.view, u); recorded != "" {
		revisions = append(revisions, recorded)
	}
	isUncertain := len(revisions) == 0 || len(u.Producers()) > 0
	if isUncertain && u.Source() != nil && r.view.State.Roots.SourceRepository(u) == "." {
		revisions = append(revisions, u.SourceRevision())
	}
	return revisions
}

// recordedSource returns the source commit in the message of the desired commit that wrote a Unit's present document, or "".
func recordedSource(ctx context.Context, repo *environment.Repository, view *environment.View, u *observed.Unit) (source string) {
	err := repo.Store.History.Walk(ctx, firstRunOn(view, u), func(commit *gitstate.Snapshot) (bool, error) {
		if commit.BlobID(u.Path) != u.Blob {
			return false, nil
		}
		source = trailers.Source(commit.Message())
		return true, nil
	})
	if err != nil { // an unreadable history proves no removal
		return ""
	}
	return source
}

// firstRunOn returns the desired commit on which a Unit's present document first ran, or else the head. It shortens the search.
func firstRunOn(view *environment.View, u *observed.Unit) string {
	if receipt, _ := view.State.Receipt(u.Name); receipt != nil && receipt.UnitBlob == u.Blob {
		return receipt.DesiredRevision
	}
	if attempt, _ := view.State.Attempt(u.Name); attempt != nil && attempt.UnitBlob == u.Blob {
		return attempt.DesiredRevision
	}
	return view.Desired.Revision()
}
