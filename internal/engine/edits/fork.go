package edits

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
)

// maxBranchCommits bounds the search for the commit at which a change left its branch.
const maxBranchCommits = 500

// A Fork says where a commit has left its base branch. It is the zero value if there is no such branch.
type Fork struct {
	Branch, Head string
	// Point is the newest commit of the branch that the commit contains, or "" if none was found.
	Point string
}

// Fork finds the Fork of a revision.
func (r Reader) Fork(ctx context.Context, revision string) (f Fork, err error) {
	policy, err := r.View.Rules.Policy()
	if err != nil || policy.Branch == "" || revision == "" {
		return Fork{}, err
	}
	f.Branch = cmp.Or(r.Branch, policy.Branch)
	if f.Head, _, err = r.Apply.Environments.Store.Remote.Head(ctx, f.Branch); err != nil || f.Head == "" {
		return Fork{}, err
	}
	f.Point, err = r.forkPoint(ctx, revision, f.Head)
	return f, err
}

// IsUnmerged reports whether some documents are not merged yet. Either the Reader says so, or their commit is not on the base branch.
func (r Reader) IsUnmerged(ctx context.Context, documents *apply.Applier) (bool, error) {
	revision := documents.Documents().Revision
	if r.Unmerged || revision == "" {
		return r.Unmerged, nil
	}
	f, err := r.Fork(ctx, revision)
	return f.Point != revision, err
}

func (r Reader) forkPoint(ctx context.Context, revision, head string) (base string, err error) {
	if head == revision {
		return head, nil
	}
	store := r.Apply.Environments.Store
	// GitHub plans a merge with the head of the base, for which a shallow checkout need not fetch any history.
	if commit, known := store.Known(ctx, revision); known && slices.Contains(commit.Parents(), head) {
		return head, nil
	}
	branch, err := store.History.FirstParents(ctx, head, maxBranchCommits)
	if err != nil {
		return "", err
	}
	visited := 0
	err = store.History.Ancestors(ctx, revision, func(commit string) bool {
		visited++
		if slices.Contains(branch, commit) {
			base = commit
		}
		return base == "" && visited < maxBranchCommits
	})
	return base, err
}
