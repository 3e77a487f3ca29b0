package gitstate

import (
	"context"
	"errors"
	"slices"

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
		if s.Remote.conn.HasTip(id) {
			return true, nil
		}
		_, err := s.SourceSnapshot(ctx, revision) // fetches it from the remote or an external repository
		var failed *transport.FetchError
		switch {
		case err == nil && s.objects.marked(s.objects.imported, id):
			return s.History.markForPush(ctx, id)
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
		return s.History.markForPush(ctx, id)
	}
	on, err := s.History.IsOnRemote(ctx, revision, func(string) bool { return false })
	if on || err != nil {
		return on, err
	}
	return s.History.markForPush(ctx, id)
}

// markForPush marks a commit and the ancestors that the remote lacks for the next pack. It returns false if any is
// incomplete.
func (h *History) markForPush(ctx context.Context, id plumbing.Hash) (bool, error) {
	known := map[plumbing.Hash]bool{}
	for _, tip := range h.remote.conn.Refs() {
		known[tip] = true
	}
	var send []plumbing.Hash
	_, err := h.breadthFirst(ctx, []plumbing.Hash{id}, func(at plumbing.Hash) bool {
		if !known[at] {
			send = append(send, at)
		}
		return !known[at]
	})
	if err != nil || slices.ContainsFunc(send, func(at plumbing.Hash) bool { return !h.objects.hasTree(at) }) {
		return false, err
	}
	for _, at := range send {
		h.objects.mark(h.objects.created, at, true)
	}
	return true, nil
}
