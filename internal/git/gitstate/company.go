package gitstate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
)

// Branches are the branches whose short names begin with a prefix, with their heads, as the last session told of them and as
// this store has left them since. The remote is asked only when there was no session yet.
func (s *Store) Branches(ctx context.Context, prefix string) (map[string]string, error) {
	if s.remote.notedRefs() == nil {
		if _, err := s.Heads(ctx, prefix); err != nil {
			return nil, err
		}
	}
	out := map[string]string{}
	for name, id := range s.remote.notedRefs() {
		if short, ok := strings.CutPrefix(name, headsPrefix); ok && strings.HasPrefix(short, prefix) {
			out[short] = id.String()
		}
	}
	return out, nil
}

// Secure makes sure that a publication can put a branch on a commit: either the remote has it, or the store has it with its
// whole history and will send it. It is false when neither is so.
func (s *Store) Secure(ctx context.Context, revision string) (bool, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return false, err
	}
	if s.objects.marked(s.objects.created, id) {
		return true, nil
	}
	if _, err := s.objects.commit(id); errors.Is(err, plumbing.ErrObjectNotFound) {
		for _, tip := range s.remote.notedRefs() {
			if tip == id {
				return true, nil
			}
		}
		_, err := s.SourceSnapshot(ctx, revision) // brings it, if the remote or another repository gives it
		var failed *FetchError
		switch {
		case err == nil && s.objects.marked(s.objects.brought, id):
			return s.objects.sendAlong(ctx, id, s.remote.notedRefs())
		case err == nil:
			return true, nil
		case ctx.Err() != nil, errors.As(err, &failed) && failed.Kind.transient():
			return false, err
		}
		return false, nil
	} else if err != nil {
		return false, err
	}
	if s.objects.marked(s.objects.brought, id) {
		return s.objects.sendAlong(ctx, id, s.remote.notedRefs())
	}
	on, err := s.IsOnRemote(ctx, revision, func(string) bool { return false })
	if on || err != nil {
		return on, err
	}
	return s.objects.sendAlong(ctx, id, s.remote.notedRefs())
}

// sendAlong marks a commit, and what of its history the remote has not, to be sent with what is published on top of them or beside
// them. It is false when some of that is not there.
func (o *objects) sendAlong(ctx context.Context, id plumbing.Hash, remote map[string]plumbing.Hash) (bool, error) {
	known := map[plumbing.Hash]bool{}
	for _, tip := range remote {
		known[tip] = true
	}
	var send []plumbing.Hash
	seen := map[plumbing.Hash]bool{id: true}
	for queue := []plumbing.Hash{id}; len(queue) > 0; queue = queue[1:] {
		at := queue[0]
		if known[at] {
			continue
		}
		if err := ctx.Err(); err != nil {
			return false, err
		}
		c, err := o.commit(at)
		if errors.Is(err, plumbing.ErrObjectNotFound) {
			return false, nil
		} else if err != nil {
			return false, fmt.Errorf("commit %s: %w", at, err)
		}
		if _, err := o.tree(c.TreeHash); err != nil {
			return false, nil //nolint:nilerr // a history without files cannot be sent
		}
		send = append(send, at)
		for _, p := range c.ParentHashes {
			if !seen[p] {
				seen[p] = true
				queue = append(queue, p)
			}
		}
	}
	for _, at := range send {
		o.mark(o.created, at, true)
	}
	return true, nil
}

// noteUpdates remembers where a push has left branches.
func (r *remote) noteUpdates(updates []RefUpdate) {
	r.mu.Lock()
	defer r.mu.Unlock()
	refs := maps.Clone(r.refs) // others may be reading the old ones
	if refs == nil {
		return
	}
	for _, u := range updates {
		if u.New == "" {
			delete(refs, headsPrefix+u.Ref)
		} else {
			refs[headsPrefix+u.Ref] = plumbing.NewHash(u.New)
		}
	}
	r.refs = refs
}

// elsewhere tells whether a branch is neither where an update expects it nor where it would bring it, as the last session told.
func (r *remote) elsewhere(updates []RefUpdate) bool {
	refs := r.notedRefs()
	return slices.ContainsFunc(updates, func(u RefUpdate) bool {
		at := refs[headsPrefix+u.Ref]
		return at != plumbing.NewHash(u.Expected) && at != plumbing.NewHash(u.New)
	})
}
