package gitstate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// deepening lists the depths of the successive fetches that answer an ancestry query; 0 is the whole history.
var deepening = [...]int{256, 4096, 0}

// IsAncestor reports whether ancestor equals descendant or is in its history. Both are full commit IDs. Missing history is
// fetched in growing steps.
func (h *History) IsAncestor(ctx context.Context, ancestor, descendant string) (bool, error) {
	target, err := parseRevision(ancestor)
	if err != nil {
		return false, err
	}
	from, err := parseRevision(descendant)
	if err != nil {
		return false, err
	}
	if h.precedes(ctx, from, target) { // otherwise only the whole history of descendant would show that the answer is no
		return false, nil
	}
	found, err := h.reaches(ctx, from, target, plumbing.ZeroHash)
	if err != nil {
		return false, fmt.Errorf("is %s in the history of %s: %w", ancestor, descendant, err)
	}
	return found, nil
}

// precedes reports whether older was found among the proper ancestors of newer. It searches only the commits between their dates, so
// false proves nothing.
func (h *History) precedes(ctx context.Context, older, newer plumbing.Hash) bool {
	first, err := h.node(older)
	if err != nil || older == newer {
		return false
	}
	found := false
	between := func(id plumbing.Hash) bool {
		if found = found || id == older; found {
			return false
		}
		n, err := h.node(id)
		if err != nil {
			return id != newer // a missing ancestor is fetched below
		}
		return !n.date.Before(first.date)
	}
	for _, depth := range deepening {
		missing, _ := h.breadthFirst(ctx, []plumbing.Hash{newer}, between) // the caller's own search reports errors
		if found || len(missing) == 0 || h.deepen(ctx, missing, depth) != nil {
			return found
		}
	}
	_, _ = h.breadthFirst(ctx, []plumbing.Hash{newer}, between)
	return found
}

// A node is the part of a commit that ancestry queries need.
type node struct {
	parents []plumbing.Hash
	date    time.Time
}

// node reads a stored commit once. It returns plumbing.ErrObjectNotFound if the store does not have it.
func (h *History) node(id plumbing.Hash) (node, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if n, cached := h.nodes[id]; cached {
		return n, nil
	}
	c, err := h.objects.commit(id)
	if err != nil {
		return node{}, err
	}
	h.nodes[id] = node{parents: c.ParentHashes, date: c.Committer.When}
	return h.nodes[id], nil
}

// reaches reports whether target is in the history of from, without going beyond stop. An incomplete history is an error.
func (h *History) reaches(ctx context.Context, from, target, stop plumbing.Hash) (bool, error) {
	found, missing, err := h.searchRemote(ctx, target, stop, from)
	if len(missing) > 0 {
		err = h.remote.noCommit(missing[0])
	}
	return found, err
}

// searchRemote is like search, but fetches the missing commits in growing steps.
func (h *History) searchRemote(ctx context.Context, target, stop plumbing.Hash, from ...plumbing.Hash) (bool, []plumbing.Hash, error) {
	for _, depth := range deepening {
		found, missing, err := h.search(ctx, target, stop, from...)
		if len(missing) == 0 {
			return found, nil, err
		}
		if err := h.deepen(ctx, missing, depth); err != nil {
			return false, nil, err
		}
	}
	return h.search(ctx, target, stop, from...)
}

// search looks for target among the commits from and their stored ancestors, without going beyond stop. If it does not find
// target, missing lists the commits that it could not follow because the store lacks them.
func (h *History) search(ctx context.Context, target, stop plumbing.Hash, from ...plumbing.Hash) (found bool, missing []plumbing.Hash, err error) {
	missing, err = h.breadthFirst(ctx, from, func(id plumbing.Hash) bool {
		found = found || id == target
		return !found && id != stop
	})
	if found {
		return true, nil, nil
	}
	return false, missing, err
}

// breadthFirst visits commits once each, and follows the parents of those for which visit returns true. It returns the
// commits that it could not follow because the store lacks them.
func (h *History) breadthFirst(ctx context.Context, from []plumbing.Hash, visit func(plumbing.Hash) bool) (missing []plumbing.Hash, err error) {
	seen := map[plumbing.Hash]bool{}
	for queue := slices.Clone(from); len(queue) > 0; queue = queue[1:] {
		id := queue[0]
		if seen[id] {
			continue
		}
		seen[id] = true
		if !visit(id) {
			continue
		}
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		switch n, err := h.node(id); {
		case errors.Is(err, plumbing.ErrObjectNotFound):
			missing = append(missing, id)
		case err != nil:
			return nil, fmt.Errorf("commit %s: %w", id, err)
		default:
			queue = append(queue, n.parents...)
		}
	}
	return missing, nil
}

// deepen fetches the history of the missing commits, without files if the server supports filters. Lost commits stay missing.
func (h *History) deepen(ctx context.Context, missing []plumbing.Hash, depth int) error {
	return h.remote.fetchAvailable(ctx, missing, func(a transport.Advertisement, ids []plumbing.Hash) transport.Request {
		return transport.Request{Wants: a.WantsFor(ids), Depth: depth, CommitsOnly: true}
	})
}

// Ancestors visits a commit and its ancestors, newest first, until visit returns false. Missing commits are fetched
// without files.
func (h *History) Ancestors(ctx context.Context, revision string, visit func(revision string) bool) error {
	from, err := parseRevision(revision)
	if err != nil {
		return err
	}
	return newestFirst(ctx, from, h.commitsDeepening(ctx, deepening[1]),
		func(c *object.Commit) (bool, error) { return visit(c.Hash.String()), nil })
}

// commitsDeepening returns a function that reads a commit, and fetches depth commits of its history if it is missing. Some servers serve
// only the tips of refs. The depth then counts from the tips and may not reach the commit, so a deeper fetch follows, and finally one of
// the whole history.
func (h *History) commitsDeepening(ctx context.Context, depth int) func(plumbing.Hash) (*object.Commit, error) {
	return func(id plumbing.Hash) (*object.Commit, error) {
		c, err := h.objects.commit(id)
		for _, step := range []int{depth, depth + deepening[1], 0} {
			if !errors.Is(err, plumbing.ErrObjectNotFound) {
				break
			}
			if err := h.deepen(ctx, []plumbing.Hash{id}, step); err != nil {
				return nil, fmt.Errorf("history of %s: %w", id, err)
			}
			c, err = h.objects.commit(id)
		}
		if errors.Is(err, plumbing.ErrObjectNotFound) {
			return nil, h.remote.noCommit(id)
		}
		return c, err
	}
}

// MergeBase returns the newest commit in the histories of two commits, or "".
func (h *History) MergeBase(ctx context.Context, a, b string) (string, error) {
	contained, err := h.IsAncestor(ctx, b, a)
	if err != nil {
		return "", err
	}
	if contained {
		return b, nil
	}
	ofB := map[string]bool{}
	collect := func(commit string) bool {
		ofB[commit] = true
		return true
	}
	if err := h.Ancestors(ctx, b, collect); err != nil {
		return "", err
	}
	base := ""
	err = h.Ancestors(ctx, a, func(commit string) bool {
		if ofB[commit] {
			base = commit
		}
		return base == ""
	})
	return base, err
}
