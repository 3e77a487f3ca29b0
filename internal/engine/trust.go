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

// Trusts reports whether HEAD and the revisions are trusted, and if not, why. A commit is trusted if it is in the history of a given
// commit or of the default branch, or is the head of another remote branch, which needs write access. Anything else is untrusted.
func (co *Checkout) Trusts(ctx context.Context, given []string, revisions ...string) (trusted bool, reason string, err error) {
	var good []string
	for _, v := range given {
		if id, err := co.store.Resolve(ctx, v); err == nil {
			good = append(good, id)
		}
	}
	var open []string
	for _, r := range append([]string{"HEAD"}, revisions...) {
		if r == "" {
			continue
		}
		id, err := co.store.Resolve(ctx, r)
		if err != nil {
			return false, "", err
		}
		if !slices.Contains(good, id) && !slices.Contains(open, id) {
			open = append(open, id)
		}
	}
	if len(open) == 0 {
		return true, "", nil
	}
	heads, err := co.store.Remote.Heads(ctx, "")
	if err != nil {
		return false, "", err
	}
	for name, id := range heads {
		if !strings.HasPrefix(name, mergeQueues) {
			good = append(good, id)
		}
	}
	for _, id := range open {
		if slices.Contains(good, id) {
			continue
		}
		if !inHistoryOf(ctx, co.store, id, append(known(heads[co.store.Remote.DefaultBranch()]), given...)) {
			return false, fmt.Sprintf("the commit %s is neither the workflow's commit nor on the default branch, nor the head of another branch of this repository", report.Abbreviate(id)), nil
		}
	}
	return true, "", nil
}

func known(revision string) []string {
	if revision == "" {
		return nil
	}
	return []string{revision}
}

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
