package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// mergeQueues is the prefix of merge queue branches, which contain unmerged code.
const mergeQueues = "gh-readonly-queue/"

// Trusts reports whether HEAD and the revisions are trusted, and if not, why. Drivers must not run on untrusted code, such
// as a pull request from a fork. given are commits that the caller trusts, such as the workflow's own.
//
// A commit is trusted if it is in the history of a given commit or of the default branch. It is also trusted if it is the
// head of another remote branch, because pushing a branch needs write access. Merge queue branches do not count.
func (co *Checkout) Trusts(ctx context.Context, given []string, revisions ...string) (trusted bool, reason string, err error) {
	var trustedIDs []string
	for _, revision := range given {
		id, err := co.store.Resolve(ctx, revision)
		if err != nil {
			continue // an unknown commit makes nothing trusted
		}
		trustedIDs = append(trustedIDs, id)
	}
	var unchecked []string
	for _, revision := range append([]string{"HEAD"}, revisions...) {
		if revision == "" {
			continue
		}
		id, err := co.store.Resolve(ctx, revision)
		if err != nil {
			return false, "", err
		}
		if !slices.Contains(trustedIDs, id) && !slices.Contains(unchecked, id) {
			unchecked = append(unchecked, id)
		}
	}
	if len(unchecked) == 0 {
		return true, "", nil
	}
	heads, err := co.store.Remote.Heads(ctx, "")
	if err != nil {
		return false, "", err
	}
	for name, id := range heads {
		if !strings.HasPrefix(name, mergeQueues) {
			trustedIDs = append(trustedIDs, id)
		}
	}
	for _, id := range unchecked {
		if slices.Contains(trustedIDs, id) {
			continue
		}
		if !inHistoryOf(ctx, co.store, id, append(known(heads[co.store.Remote.DefaultBranch()]), given...)) {
			return false, fmt.Sprintf("the commit %s is neither the workflow's commit nor on the default branch, nor the head of another branch of this repository", report.Abbreviate(id)), nil
		}
	}
	return true, "", nil
}

// known returns a list with the revision, or an empty list if the revision is "".
func known(revision string) []string {
	if revision == "" {
		return nil
	}
	return []string{revision}
}

// inHistoryOf reports whether a commit is in the history of one of the revisions. A revision that cannot be read does
// not count.
func inHistoryOf(ctx context.Context, store *gitstate.Store, id string, revisions []string) bool {
	return slices.ContainsFunc(revisions, func(r string) bool {
		head, err := store.Resolve(ctx, r)
		if err != nil {
			return false
		}
		in, err := store.History.IsAncestor(ctx, id, head)
		return err == nil && in
	})
}
