package gitstate

import (
	"context"
	"errors"
	"fmt"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// EnsurePushable reports whether a push may refer to a commit: either the remote has it, or the store has its whole
// history and will send it.
func (s *Store) EnsurePushable(ctx context.Context, revision string) (bool, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return false, err
	}
	if s.objects.marked(s.objects.created, id) {
		return true, nil
	}
	if _, err := s.objects.commit(id); errors.Is(err, plumbing.ErrObjectNotFound) {
		for _, tip := range s.Remote.conn.Refs() {
			if tip == id {
				return true, nil
			}
		}
		_, err := s.SourceSnapshot(ctx, revision) // brings it, if the remote or another repository gives it
		var failed *transport.FetchError
		switch {
		case err == nil && s.objects.marked(s.objects.imported, id):
			return s.objects.markForPush(ctx, id, s.Remote.conn.Refs())
		case err == nil:
			return true, nil
		case ctx.Err() != nil, errors.As(err, &failed) && failed.Kind.Transient():
			return false, err
		}
		return false, nil
	} else if err != nil {
		return false, err
	}
	if s.objects.marked(s.objects.imported, id) {
		return s.objects.markForPush(ctx, id, s.Remote.conn.Refs())
	}
	on, err := s.History.IsOnRemote(ctx, revision, func(string) bool { return false })
	if on || err != nil {
		return on, err
	}
	return s.objects.markForPush(ctx, id, s.Remote.conn.Refs())
}

// markForPush marks a commit and the ancestors that the remote lacks for the next pack. It returns false if any is
// incomplete.
func (o *objects) markForPush(ctx context.Context, id plumbing.Hash, remote map[string]plumbing.Hash) (bool, error) {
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
