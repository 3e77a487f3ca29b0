package gitstate

import (
	"context"
	"errors"
	"fmt"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// deepening lists the depths of the successive fetches that answer an ancestry query; 0 is the whole history.
var deepening = [...]int{64, 1024, 0}

// IsAncestor reports whether ancestor is descendant or in its history; both are full IDs. Missing history is fetched in
// growing steps.
func (h *History) IsAncestor(ctx context.Context, ancestor, descendant string) (bool, error) {
	target, err := parseRevision(ancestor)
	if err != nil {
		return false, err
	}
	from, err := parseRevision(descendant)
	if err != nil {
		return false, err
	}
	found, err := h.reaches(ctx, from, target, plumbing.ZeroHash)
	if err != nil {
		return false, fmt.Errorf("is %s in the history of %s: %w", ancestor, descendant, err)
	}
	return found, nil
}

// reaches follows parents from a commit until it meets target. It does not go beyond stop.
func (h *History) reaches(ctx context.Context, from, target, stop plumbing.Hash) (bool, error) {
	for _, depth := range deepening {
		found, missing, err := h.objects.walkHistory(ctx, from, target, stop)
		if err != nil || found || len(missing) == 0 {
			return found, err
		}
		if err := h.deepen(ctx, missing, depth); err != nil {
			return false, err
		}
	}
	found, missing, err := h.objects.walkHistory(ctx, from, target, stop)
	if err == nil && !found && len(missing) > 0 {
		err = fmt.Errorf("the remote does not have the whole history; commit %s is missing", missing[0])
	}
	return found, err
}

// walkHistory searches the stored ancestors of from. If it does not find target, it returns the commits that the store
// lacks.
func (o *objects) walkHistory(
	ctx context.Context, from, target, stop plumbing.Hash,
) (found bool, missing []plumbing.Hash, err error) {
	seen := map[plumbing.Hash]bool{from: true}
	for queue := []plumbing.Hash{from}; len(queue) > 0; queue = queue[1:] {
		id := queue[0]
		if id == target {
			return true, nil, nil
		}
		if id == stop {
			continue
		}
		if err := ctx.Err(); err != nil {
			return false, nil, err
		}
		c, err := o.commit(id)
		if errors.Is(err, plumbing.ErrObjectNotFound) {
			missing = append(missing, id)
			continue
		} else if err != nil {
			return false, nil, fmt.Errorf("commit %s: %w", id, err)
		}
		for _, p := range c.ParentHashes {
			if !seen[p] {
				seen[p] = true
				queue = append(queue, p)
			}
		}
	}
	return false, missing, nil
}

// deepen fetches the history of the missing commits, without files if the server supports filters.
func (h *History) deepen(ctx context.Context, missing []plumbing.Hash, depth int) error {
	return h.remote.conn.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		return transport.Request{Wants: a.WantsFor(missing), Depth: depth, CommitsOnly: true}
	}, h.objects.receiveToDisk)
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

// commitsDeepening returns a commit reader that fetches depth commits whenever one is missing.
func (h *History) commitsDeepening(ctx context.Context, depth int) func(plumbing.Hash) (*object.Commit, error) {
	return func(id plumbing.Hash) (*object.Commit, error) {
		c, err := h.objects.commit(id)
		if !errors.Is(err, plumbing.ErrObjectNotFound) {
			return c, err
		}
		if err := h.deepen(ctx, []plumbing.Hash{id}, depth); err != nil {
			return nil, fmt.Errorf("history of %s: %w", id, err)
		}
		return h.objects.commit(id)
	}
}
