package gitstate

import (
	"context"
	"errors"

	"github.com/go-git/go-git/v5/plumbing"
)

// Serves reports whether a new clone could fetch a commit from the remote: it is on a branch or tag, or the server still
// hands it out by ID.
func (s *Store) Serves(ctx context.Context, revision string) (bool, error) {
	if reachable, err := s.IsOnRemote(ctx, revision, func(string) bool { return false }); err != nil || reachable {
		return reachable, err
	}
	id, byID := plumbing.NewHash(revision), false
	err := s.remote.fetch(ctx, func(a advertised) request {
		if byID = a.gives(id); !byID {
			return request{}
		}
		return request{wants: []plumbing.Hash{id}, depth: 1}
	}, s.objects.receiveToDisk)
	if refused := (*FetchError)(nil); errors.As(err, &refused) && refused.Kind == NotFound {
		return false, nil
	}
	return byID && err == nil, err
}
