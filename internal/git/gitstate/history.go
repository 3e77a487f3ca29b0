package gitstate

import (
	"context"
	"fmt"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// firstHistoryStep is how many commits are fetched with their files when a history is followed beyond what is known;
// each further fetch quadruples it.
const firstHistoryStep = 32

// History visits a commit and its ancestors, newest first, until visit returns false. Commits are fetched with their
// files as they are needed.
func (s *Store) History(ctx context.Context, revision string, visit func(*Snapshot) (more bool, err error)) error {
	from, err := parseRevision(revision)
	if err != nil {
		return err
	}
	step, loaded := firstHistoryStep, 0
	load := func(id plumbing.Hash) (*object.Commit, error) {
		if !s.objects.hasSnapshot(id) {
			if err := s.fetchHistory(ctx, from, id, loaded, step); err != nil {
				return nil, fmt.Errorf("history of %s: %w", revision, err)
			}
			step *= 4
		}
		loaded++
		return s.objects.commit(id)
	}
	return newestFirst(ctx, from, load, func(c *object.Commit) (bool, error) {
		snapshot, err := s.objects.snapshot(c.Hash)
		if err != nil {
			return false, err
		}
		return visit(snapshot)
	})
}

// newestFirst visits a commit and its ancestors, as load reads them, the one with the latest date first, until visit returns false.
func newestFirst(
	ctx context.Context, from plumbing.Hash, load func(plumbing.Hash) (*object.Commit, error),
	visit func(*object.Commit) (more bool, err error),
) error {
	first, err := load(from)
	if err != nil {
		return err
	}
	seen := map[plumbing.Hash]bool{from: true}
	for open := []*object.Commit{first}; len(open) > 0; {
		if err := ctx.Err(); err != nil {
			return err
		}
		next := newest(open)
		c := open[next]
		open = slices.Delete(open, next, next+1)
		if more, err := visit(c); err != nil || !more {
			return err
		}
		for _, id := range c.ParentHashes {
			if seen[id] {
				continue
			}
			seen[id] = true
			parent, err := load(id)
			if err != nil {
				return err
			}
			open = append(open, parent)
		}
	}
	return nil
}

// newest is the index of the commit with the latest date; among equals the first.
func newest(commits []*object.Commit) int {
	best := 0
	for i, c := range commits {
		if c.Committer.When.After(commits[best].Committer.When) {
			best = i
		}
	}
	return best
}

// fetchHistory downloads depth commits with their files, starting at id. If the server only serves the tips of refs, the
// download starts at head instead, which is at most distance commits above id.
func (s *Store) fetchHistory(ctx context.Context, head, id plumbing.Hash, distance, depth int) error {
	err := s.remote.fetch(ctx, func(a advertised) request {
		switch {
		case a.gives(id):
			return request{wants: []plumbing.Hash{id}, depth: depth}
		case a.gives(head):
			return request{wants: []plumbing.Hash{head}, depth: distance + depth}
		}
		return request{wants: a.tips()}
	}, s.objects.receiveToDisk)
	if err != nil {
		return err
	}
	if !s.objects.hasFetched(id) {
		return fmt.Errorf("the remote does not have commit %s", id)
	}
	s.objects.markWhole(id, depth)
	return nil
}

// markWhole notes that a commit and its ancestors were fetched with their files, depth commits deep.
func (o *objects) markWhole(id plumbing.Hash, depth int) {
	seen := map[plumbing.Hash]bool{id: true}
	for generation := []plumbing.Hash{id}; depth > 0 && len(generation) > 0; depth-- {
		var parents []plumbing.Hash
		for _, at := range generation {
			c, err := o.commit(at)
			if err != nil {
				continue
			}
			o.mark(o.whole, at, true)
			for _, p := range c.ParentHashes {
				if !seen[p] {
					seen[p] = true
					parents = append(parents, p)
				}
			}
		}
		generation = parents
	}
}

// hasFetched says whether a commit and its directories are there, and notes that it is whole. It must not be asked about
// commits of a partial clone, whose files may be missing, unless they were fetched.
func (o *objects) hasFetched(id plumbing.Hash) bool {
	c, err := o.commit(id)
	if err != nil {
		return false
	}
	if _, err := o.tree(c.TreeHash); err != nil {
		return false
	}
	o.mark(o.whole, id, true)
	return true
}
