package gitstate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A Remote reads the branches of the state repository and remembers their heads.
type Remote struct {
	conn     *transport.Remote
	local    *cloneResolver
	objects  *objects
	expected expectedCommits

	mu    sync.Mutex
	heads map[string]plumbing.Hash // as last fetched or pushed; zero for a missing branch
}

// URL returns the address without credentials, with insteadOf rules applied.
func (r *Remote) URL() string { return r.conn.String() }

// OnGitLab is [transport.Remote.OnGitLab].
func (r *Remote) OnGitLab() bool { return r.conn.OnGitLab() }

// DefaultBranch returns the branch of the remote's HEAD. It is "" before the first fetch, and if HEAD is detached or
// unborn.
func (r *Remote) DefaultBranch() string {
	return r.conn.DefaultBranch()
}

// Fetch reads the current heads of branches as one consistent view of the remote. Missing branches are absent from the
// result. Only new objects are downloaded, without history.
func (r *Remote) Fetch(ctx context.Context, refs ...string) (map[string]*Snapshot, error) {
	heads := map[string]plumbing.Hash{}
	err := r.download(ctx, func(a transport.Advertisement) transport.Request {
		request := transport.Request{Depth: 1}
		clear(heads)
		for _, ref := range refs {
			id, ok := a.Refs[headsPrefix+ref]
			if !ok {
				continue
			}
			heads[ref] = id
			if !r.objects.hasSnapshot(id) {
				request.Wants = append(request.Wants, id)
			}
		}
		return request
	}, r.objects.receive)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", strings.Join(refs, ", "), err)
	}
	out := make(map[string]*Snapshot, len(heads))
	for ref, id := range heads {
		snapshot, err := r.objects.snapshot(id)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", ref, err)
		}
		r.objects.mark(r.objects.created, id, false) // the remote has it
		out[ref] = snapshot
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, ref := range refs {
		r.heads[ref] = heads[ref]
	}
	return out, nil
}

// Head reads the current head of a branch. ok is false if the branch does not exist.
func (r *Remote) Head(ctx context.Context, ref string) (revision string, ok bool, err error) {
	refs, err := listRefs(ctx, r.conn)
	if err != nil {
		return "", false, fmt.Errorf("read %s: %w", ref, err)
	}
	revision, ok = branchesIn(refs, ref)[ref]
	return revision, ok, nil
}

// Heads reads the current heads of the branches with a prefix.
func (r *Remote) Heads(ctx context.Context, prefix string) (map[string]string, error) {
	refs, err := listRefs(ctx, r.conn)
	if err != nil {
		return nil, fmt.Errorf("list branches %s*: %w", prefix, err)
	}
	return branchesIn(refs, prefix), nil
}

// Branches is like Heads, but returns the heads as of the last fetch and this run's later pushes. It uses the network only
// before the first fetch.
func (r *Remote) Branches(ctx context.Context, prefix string) (map[string]string, error) {
	if refs := r.conn.Refs(); refs != nil {
		return branchesIn(refs, prefix), nil
	}
	return r.Heads(ctx, prefix)
}

// listRefs returns the refs that a remote advertises, without downloading objects.
func listRefs(ctx context.Context, conn *transport.Remote) (refs map[string]plumbing.Hash, err error) {
	err = conn.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		refs = a.Refs
		return transport.Request{}
	}, nil)
	return refs, err
}

// branchesIn returns the heads of the branches among refs whose short name starts with prefix.
func branchesIn(refs map[string]plumbing.Hash, prefix string) map[string]string {
	heads := map[string]string{}
	for name, id := range refs {
		if short, ok := strings.CutPrefix(name, headsPrefix); ok && strings.HasPrefix(short, prefix) {
			heads[short] = id.String()
		}
	}
	return heads
}

// retained returns commits that the remote is known to have with their history: the tips of its refs, and the parents of the branch heads
// that this run has read. Source commits are kept in either way.
func (r *Remote) retained() map[plumbing.Hash]bool {
	commits := map[plumbing.Hash]bool{}
	for _, tip := range r.conn.Refs() {
		commits[tip] = true
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, head := range r.heads {
		c, err := r.objects.commit(head)
		if err != nil {
			continue // the branch is missing, or its head is not stored
		}
		for _, parent := range c.ParentHashes {
			commits[parent] = true
		}
	}
	return commits
}

// lastHead returns the cached head of a branch. seen is false if it was never fetched or pushed.
func (r *Remote) lastHead(ref string) (id plumbing.Hash, seen bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	id, seen = r.heads[ref]
	return id, seen
}

// LastSeen is like Fetch, but returns the heads as this run has last fetched or pushed them. It does not use the network.
func (r *Remote) LastSeen(refs ...string) (map[string]*Snapshot, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	heads := map[string]*Snapshot{}
	for _, ref := range refs {
		id, seen := r.heads[ref]
		switch {
		case !seen:
			return nil, fmt.Errorf("%s has not been read", ref)
		case id.IsZero():
			continue
		}
		snapshot, err := r.objects.snapshot(id)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", ref, err)
		}
		heads[ref] = snapshot
	}
	return heads, nil
}

// recordHeads caches the heads after a push.
func (r *Remote) recordHeads(updates []RefUpdate) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, u := range updates {
		r.heads[u.Ref] = plumbing.NewHash(u.New)
	}
}

// anyMoved reports whether the last fetch saw a branch at neither its expected nor its new commit.
func (r *Remote) anyMoved(updates []RefUpdate) bool {
	refs := r.conn.Refs()
	return slices.ContainsFunc(updates, func(u RefUpdate) bool {
		at := refs[headsPrefix+u.Ref]
		return at != plumbing.NewHash(u.Expected) && at != plumbing.NewHash(u.New)
	})
}

// snapshot reads a commit from the clone or the remote.
func (r *Remote) snapshot(ctx context.Context, id plumbing.Hash) (*Snapshot, error) {
	if !r.objects.hasSnapshot(id) {
		r.fetchExpected(ctx, id.String())
	}
	if !r.objects.hasSnapshot(id) {
		if err := r.fetchCommit(ctx, id); err != nil {
			return nil, err
		}
	}
	return r.objects.snapshot(id)
}

// Prefetch downloads the missing commits with their trees in one request. It is only an optimization: after a failure, each
// commit is fetched when it is read.
func (r *Remote) Prefetch(ctx context.Context, revisions []string) { r.prefetch(ctx, revisions, 1) }

// prefetch is like Prefetch, but includes ancestors up to a depth.
func (r *Remote) prefetch(ctx context.Context, revisions []string, depth int) {
	var missing, wants []plumbing.Hash
	for _, revision := range slices.Compact(slices.Sorted(slices.Values(revisions))) {
		if id, err := parseRevision(revision); err == nil && !r.objects.hasSnapshots(id, depth) && !r.refused(id) {
			missing = append(missing, id)
		}
	}
	if len(missing) == 0 {
		return
	}
	err := r.download(ctx, func(a transport.Advertisement) transport.Request {
		wants = slices.DeleteFunc(slices.Clone(missing), func(id plumbing.Hash) bool { return !a.Serves(id) })
		return transport.Request{Wants: wants, Depth: depth}
	}, r.objects.disk.receive)
	if isUnknownCommit(err) { // one lost commit fails the whole request, and the server names it
		named := func(revision string) bool {
			return plumbing.IsHash(revision) && strings.Contains(err.Error(), revision)
		}
		if others := slices.DeleteFunc(slices.Clone(revisions), named); len(others) < len(revisions) {
			r.prefetch(ctx, others, depth)
		}
	}
	if err != nil {
		return
	}
	for _, id := range wants {
		_, _ = r.objects.snapshot(id) // marks it as complete
	}
}

// fetchCommit downloads one commit with its tree, or all refs if the server serves only their tips.
func (r *Remote) fetchCommit(ctx context.Context, id plumbing.Hash) error {
	err := r.fetchAvailable(ctx, []plumbing.Hash{id}, func(a transport.Advertisement, wants []plumbing.Hash) transport.Request {
		if a.Serves(id) {
			return transport.Request{Wants: wants, Depth: 1}
		}
		return transport.Request{Wants: a.Tips()}
	})
	if err != nil {
		return fmt.Errorf("fetch commit %s: %w", id, err)
	}
	switch _, err := r.objects.commit(id); {
	case r.refused(id), errors.Is(err, plumbing.ErrObjectNotFound):
		return r.noCommit(id)
	case err != nil:
		return fmt.Errorf("fetch commit %s: %w", id, err)
	}
	r.objects.mark(r.objects.complete, id, true)
	return nil
}
