package gitstate

import (
	"context"
	"maps"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// IsOnRemote reports whether a commit is reachable from a branch or tag of the remote, or is the head of a pull request. It
// skips the branches for which ignore returns true. It tries the cached refs first, and lists the refs again before it returns
// false.
func (h *History) IsOnRemote(ctx context.Context, revision string, ignore func(branch string) bool) (bool, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return false, err
	}
	cached := h.remote.conn.Refs()
	if cached != nil {
		if reachable, err := h.isOn(ctx, id, cached, ignore); reachable || err != nil {
			return reachable, err
		}
	}
	if _, err := h.remote.Heads(ctx, ""); err != nil {
		return false, err
	}
	refs := h.remote.conn.Refs()
	if maps.Equal(refs, cached) {
		return false, nil
	}
	return h.isOn(ctx, id, refs, ignore)
}

// isOn reports whether a commit is reachable from refs, except from branches for which ignore returns true.
func (h *History) isOn(ctx context.Context, id plumbing.Hash, refs map[string]plumbing.Hash, ignore func(branch string) bool) (bool, error) {
	var tips []plumbing.Hash
	for name, tip := range refs {
		branch, isBranch := strings.CutPrefix(name, headsPrefix)
		if isBranch && ignore(branch) {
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
	served, err := h.Served(ctx, []string{revision})
	return served[revision], err
}

// Served is like Serves for several commits. It asks the server for them in one request, and searches history only if the server does not
// serve commits by ID.
func (h *History) Served(ctx context.Context, revisions []string) (map[string]bool, error) {
	var ids []plumbing.Hash
	for _, revision := range revisions {
		if id, err := parseRevision(revision); err == nil {
			ids = append(ids, id)
		}
	}
	requested := map[plumbing.Hash]bool{}
	err := h.remote.fetchAvailable(ctx, ids, func(a transport.Advertisement, ids []plumbing.Hash) transport.Request {
		request := transport.Request{Depth: 1, CommitsOnly: true}
		for _, id := range ids {
			if requested[id] = a.Serves(id); requested[id] {
				request.Wants = append(request.Wants, id)
			}
		}
		return request
	})
	if err != nil {
		return nil, err
	}
	served := map[string]bool{}
	for id, byID := range requested {
		if byID {
			served[id.String()] = !h.remote.refused(id)
			continue
		}
		if served[id.String()], err = h.IsOnRemote(ctx, id.String(), func(string) bool { return false }); err != nil {
			return nil, err
		}
	}
	return served, nil
}
