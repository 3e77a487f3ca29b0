package gitstate

import (
	"context"
	"errors"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// EnsurePushable reports whether a branch on the remote can be pointed at a commit. That is so if the remote has the commit, or if the
// store has the history that the remote lacks. In the second case it marks that history, so that the push of the commit sends it.
func (s *Store) EnsurePushable(ctx context.Context, revision string) (bool, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return false, err
	}
	if s.objects.marked(s.objects.created, id) {
		return true, nil
	}
	_, err = s.objects.commit(id)
	if errors.Is(err, plumbing.ErrObjectNotFound) {
		return s.fetchForPush(ctx, revision)
	}
	if err != nil {
		return false, err
	}
	if s.objects.marked(s.objects.imported, id) {
		return s.History.markForPush(ctx, id)
	}
	onRemote, err := s.History.IsOnRemote(ctx, revision, func(string) bool { return false })
	if onRemote || err != nil {
		return onRemote, err
	}
	return s.History.markForPush(ctx, id)
}

// EnsurePushableWithoutClone is like EnsurePushable, but reports false for a commit that only the clone has.
func (s *Store) EnsurePushableWithoutClone(ctx context.Context, revision string) (bool, error) {
	id := plumbing.NewHash(revision)
	if _, err := s.objects.commit(id); err != nil || s.objects.marked(s.objects.imported, id) {
		return s.EnsurePushable(ctx, revision)
	}
	served, err := s.History.Served(ctx, []string{revision})
	return served[revision], err
}

// fetchForPush is EnsurePushable for a commit that the store lacks. It looks for it on the remote and in external repositories.
func (s *Store) fetchForPush(ctx context.Context, revision string) (bool, error) {
	id := plumbing.NewHash(revision)
	if s.Remote.conn.HasTip(id) {
		return true, nil
	}
	if _, err := s.SourceSnapshot(ctx, revision); err != nil {
		failure, isFetchError := errors.AsType[*transport.FetchError](err)
		transient := isFetchError && failure.Kind.Transient()
		if transient || ctx.Err() != nil {
			return false, err
		}
		return false, nil // a permanent failure: the commit is not available
	}
	if s.objects.marked(s.objects.imported, id) {
		return s.History.markForPush(ctx, id)
	}
	return true, nil
}

// markForPush marks a commit and the ancestors that the remote lacks, so that the next pack includes them. It marks nothing and
// returns false if one of them is not stored with its trees.
func (h *History) markForPush(ctx context.Context, id plumbing.Hash) (bool, error) {
	retained := h.remote.retained()
	var send []plumbing.Hash
	_, err := h.breadthFirst(ctx, []plumbing.Hash{id}, func(at plumbing.Hash) bool {
		if retained[at] {
			return false
		}
		send = append(send, at)
		return true
	})
	if err != nil || slices.ContainsFunc(send, func(at plumbing.Hash) bool { return !h.objects.hasTree(at) }) {
		return false, err
	}
	for _, at := range send {
		h.objects.mark(h.objects.created, at, true)
	}
	return true, nil
}
