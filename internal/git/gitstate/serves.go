package gitstate

import (
	"context"
	"errors"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Serves reports whether a new clone could fetch a commit from the remote: it is on a branch or tag, or the server still
// hands it out by ID.
func (s *Store) Serves(ctx context.Context, revision string) (bool, error) {
	if reachable, err := s.IsOnRemote(ctx, revision, func(string) bool { return false }); err != nil || reachable {
		return reachable, err
	}
	id, byID := plumbing.NewHash(revision), false
	err := s.remote.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		if byID = a.Serves(id); !byID {
			return transport.Request{}
		}
		return transport.Request{Wants: []plumbing.Hash{id}, Depth: 1}
	}, s.objects.receiveToDisk)
	if refused := (*transport.FetchError)(nil); errors.As(err, &refused) && refused.Kind == transport.NotFound {
		return false, nil
	}
	return byID && err == nil, err
}
