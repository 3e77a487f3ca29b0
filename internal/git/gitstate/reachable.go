package gitstate

import (
	"context"
	"errors"
	"maps"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// IsOnRemote reports whether a commit is reachable from a branch or tag of the remote, or is the head of a pull request.
// Branches for which leave returns true are ignored. Cached refs suffice for a yes; before a no, they are listed again.
func (h *History) IsOnRemote(ctx context.Context, revision string, leave func(branch string) bool) (bool, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return false, err
	}
	noted := h.remote.conn.Refs()
	if noted != nil {
		if on, err := h.isOn(ctx, id, noted, leave); on || err != nil {
			return on, err
		}
	}
	if _, err := h.remote.Heads(ctx, ""); err != nil {
		return false, err
	}
	refs := h.remote.conn.Refs()
	if maps.Equal(refs, noted) {
		return false, nil
	}
	return h.isOn(ctx, id, refs, leave)
}

// isOn reports whether a commit is reachable from refs, ignoring the branches for which leave returns true.
func (h *History) isOn(ctx context.Context, id plumbing.Hash, refs map[string]plumbing.Hash, leave func(branch string) bool) (bool, error) {
	var tips []plumbing.Hash
	for name, tip := range refs {
		branch, isBranch := strings.CutPrefix(name, headsPrefix)
		if isBranch && leave(branch) {
			continue
		}
		if tip == id {
			return true, nil
		}
		if isBranch || strings.HasPrefix(name, "refs/tags/") {
			tips = append(tips, tip)
		}
	}
	plumbing.HashesSort(tips)
	found, _, err := h.searchRemote(ctx, id, plumbing.ZeroHash, tips...)
	return found, err
}

// Serves reports whether a new clone could fetch a commit from the remote: it is on a branch or tag, or the server still
// hands it out by ID.
func (h *History) Serves(ctx context.Context, revision string) (bool, error) {
	if reachable, err := h.IsOnRemote(ctx, revision, func(string) bool { return false }); err != nil || reachable {
		return reachable, err
	}
	id, byID := plumbing.NewHash(revision), false
	err := h.remote.conn.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		if byID = a.Serves(id); !byID {
			return transport.Request{}
		}
		return transport.Request{Wants: []plumbing.Hash{id}, Depth: 1}
	}, h.objects.disk.receive)
	if refused := (*transport.FetchError)(nil); errors.As(err, &refused) && refused.Kind == transport.NotFound {
		return false, nil
	}
	return byID && err == nil, err
}
