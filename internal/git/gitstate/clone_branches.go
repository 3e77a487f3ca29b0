package gitstate

import (
	"context"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
)

// KnownBranch is [Store.Known] for the full name of a local or remote-tracking branch. A run asks for many that do not exist, so the
// clone's branches are listed once, and later changes to them are not seen.
func (s *Store) KnownBranch(ctx context.Context, ref string) (*Snapshot, bool) {
	if s.Clone == nil {
		return nil, false
	}
	heads, err := s.Clone.branchHeads(ctx)
	if err != nil { // Git is missing, or cannot list a damaged clone
		return s.Known(ctx, ref)
	}
	head, exists := heads[ref]
	if !exists {
		return nil, false
	}
	commit, err := s.objects.peel(head)
	if err != nil {
		return nil, false
	}
	return s.Stored(commit.String())
}

// branchHeads returns the heads of the local and the remote-tracking branches by their full names.
func (c *Clone) branchHeads(ctx context.Context) (map[string]plumbing.Hash, error) {
	c.branchesMu.Lock()
	defer c.branchesMu.Unlock()
	if c.branches != nil {
		return c.branches, nil
	}
	out, err := c.git(ctx, nil, "for-each-ref", "--format=%(objectname) %(refname)", headsPrefix, "refs/remotes/")
	if err != nil {
		return nil, err
	}
	c.branches = map[string]plumbing.Hash{}
	for line := range strings.Lines(string(out)) {
		id, name, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
		c.branches[name] = plumbing.NewHash(id)
	}
	return c.branches, nil
}
