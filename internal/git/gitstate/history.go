package gitstate

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A History answers questions about the commit graph, fetching the commits that a shallow clone lacks.
type History struct {
	objects *objects
	remote  *Remote
	budget  fetchBudget // see BestEffortLog

	mu    sync.Mutex
	log   map[plumbing.Hash]LogEntry // see Log
	nodes map[plumbing.Hash]node     // see History.node
}

// firstHistoryStep is the number of commits in the first fetch of a history. Each further fetch is four times as large.
const firstHistoryStep = 32

// maxResumedStep limits the first fetch of a walk that has passed stored commits.
const maxResumedStep = 512

// Walk visits a commit and its ancestors, newest first, until visit returns false. Commits are fetched with their
// files as they are needed.
func (h *History) Walk(ctx context.Context, revision string, visit func(*Snapshot) (more bool, err error)) error {
	from, err := parseRevision(revision)
	if err != nil {
		return err
	}
	fetcher := h.newFetcher(from)
	load := func(id plumbing.Hash) (*object.Commit, error) {
		if err := fetcher.ensure(ctx, id); err != nil {
			return nil, fmt.Errorf("history of %s: %w", revision, err)
		}
		return h.objects.commit(id)
	}
	return newestFirst(ctx, from, load, func(c *object.Commit) (bool, error) {
		snapshot, err := h.objects.snapshot(c.Hash)
		if err != nil {
			return false, err
		}
		return visit(snapshot)
	})
}

// Commit reads one commit as Walk does, which fetches its ancestors in the same round trip.
func (h *History) Commit(ctx context.Context, revision string) (commit *Snapshot, err error) {
	err = h.Walk(ctx, revision, func(s *Snapshot) (bool, error) {
		commit = s
		return false, nil
	})
	return commit, err
}

// Reader returns a function that reads the ancestors of a commit, for a caller that chooses its own path from child to parent. It fetches
// as Walk does.
func (h *History) Reader(ctx context.Context, head string) func(revision string) (*Snapshot, error) {
	fetcher := h.newFetcher(plumbing.NewHash(head))
	return func(revision string) (*Snapshot, error) {
		id, err := parseRevision(revision)
		if err != nil {
			return nil, err
		}
		if err := fetcher.ensure(ctx, id); err != nil {
			return nil, fmt.Errorf("history of %s: %w", head, err)
		}
		return h.objects.snapshot(id)
	}
}

// A historyFetcher downloads the commits of one walk from head, with their files.
type historyFetcher struct {
	history *History
	head    plumbing.Hash
	// distance counts the commits that the walk has passed. step is the size of the next fetch.
	distance, step int
}

func (h *History) newFetcher(head plumbing.Hash) *historyFetcher {
	return &historyFetcher{history: h, head: head, step: firstHistoryStep}
}

// ensure fetches the next commit of the walk and some of its ancestors, unless it is stored.
func (f *historyFetcher) ensure(ctx context.Context, id plumbing.Hash) error {
	if !f.history.objects.hasSnapshot(id) {
		f.step = max(f.step, min(4*f.distance, maxResumedStep)) // an earlier walk may have made the small fetches
		if err := f.history.fetchHistory(ctx, f.head, id, f.distance, f.step); err != nil {
			return err
		}
		f.step *= 4
	}
	f.distance++
	return nil
}

// newestFirst visits a commit and its ancestors by descending committer date, until visit returns false.
func newestFirst(
	ctx context.Context, from plumbing.Hash, load func(plumbing.Hash) (*object.Commit, error),
	visit func(*object.Commit) (more bool, err error),
) error {
	first, err := load(from)
	if err != nil {
		return err
	}
	seen := map[plumbing.Hash]bool{from: true}
	for open := []*object.Commit{first}; len(open) > 0; {
		if err := ctx.Err(); err != nil {
			return err
		}
		c := slices.MaxFunc(open, func(a, b *object.Commit) int { return a.Committer.When.Compare(b.Committer.When) })
		open = slices.DeleteFunc(open, func(other *object.Commit) bool { return other == c })
		if more, err := visit(c); err != nil || !more {
			return err
		}
		for _, id := range c.ParentHashes {
			if seen[id] {
				continue
			}
			seen[id] = true
			parent, err := load(id)
			if err != nil {
				return err
			}
			open = append(open, parent)
		}
	}
	return nil
}

// fetchHistory downloads depth commits with their files, starting at id. If the server only serves the tips of refs, the
// download starts at head instead, which is at most distance commits above id.
func (h *History) fetchHistory(ctx context.Context, head, id plumbing.Hash, distance, depth int) error {
	err := h.remote.fetchAvailable(ctx, []plumbing.Hash{id}, func(a transport.Advertisement, wants []plumbing.Hash) transport.Request {
		switch {
		case a.Serves(id):
			return transport.Request{Wants: wants, Depth: depth}
		case a.Serves(head):
			return transport.Request{Wants: []plumbing.Hash{head}, Depth: distance + depth}
		}
		return transport.Request{Wants: a.Tips()}
	})
	if err != nil {
		return err
	}
	if h.remote.refused(id) || !h.objects.hasTree(id) {
		return h.remote.noCommit(id)
	}
	h.markComplete(id, depth)
	return nil
}

// markComplete records that a commit and its ancestors were fetched with their files, depth commits deep.
func (h *History) markComplete(id plumbing.Hash, depth int) {
	seen := map[plumbing.Hash]bool{id: true}
	for generation := []plumbing.Hash{id}; depth > 0 && len(generation) > 0; depth-- {
		var parents []plumbing.Hash
		for _, at := range generation {
			c, err := h.objects.commit(at)
			if err != nil {
				continue // it was not received, so it is not complete
			}
			h.objects.mark(h.objects.complete, at, true)
			for _, p := range c.ParentHashes {
				if !seen[p] {
					seen[p] = true
					parents = append(parents, p)
				}
			}
		}
		generation = parents
	}
}

// Messages visits up to limit commit messages, newest first, until visit returns false. Missing commits are fetched
// without files.
func (h *History) Messages(ctx context.Context, revision string, limit int, visit func(message string) (more bool)) error {
	from, err := parseRevision(revision)
	if err != nil {
		return err
	}
	if limit <= 0 {
		return nil
	}
	return newestFirst(ctx, from, h.commitsDeepening(ctx, deepening[0]), func(c *object.Commit) (bool, error) {
		limit--
		return visit(c.Message) && limit > 0, nil
	})
}

// A Header is a commit without its files.
type Header struct {
	Revision, Message string
	Parents           []string
}

// Header reads a commit. If it is missing, it is fetched without files, together with thousands of its ancestors.
func (h *History) Header(ctx context.Context, revision string) (Header, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return Header{}, err
	}
	c, err := h.commitsDeepening(ctx, deepening[1])(id)
	if err != nil {
		return Header{}, err
	}
	header := Header{Revision: revision, Message: c.Message}
	for _, parent := range c.ParentHashes {
		header.Parents = append(header.Parents, parent.String())
	}
	return header, nil
}

// HeaderIn is like Header for an ancestor of a branch's head. It fetches from that head, because a server that does not serve commits by
// ID would otherwise send the history of all its branches.
func (h *History) HeaderIn(ctx context.Context, head, revision string) (Header, error) {
	if _, err := h.objects.commit(plumbing.NewHash(revision)); err != nil {
		if err := h.deepen(ctx, []plumbing.Hash{plumbing.NewHash(head)}, deepening[1]); err != nil {
			return Header{}, fmt.Errorf("history of %s: %w", head, err)
		}
	}
	return h.Header(ctx, revision)
}

// AuthorOf returns the name of a commit's author, or "" if the commit is not stored. It does not fetch.
func (h *History) AuthorOf(revision string) string {
	if !plumbing.IsHash(revision) {
		return ""
	}
	c, err := h.objects.commit(plumbing.NewHash(revision))
	if err != nil {
		return ""
	}
	return c.Author.Name
}

// FirstParents returns a commit and its first-parent ancestors, newest first and at most limit. Missing commits are fetched
// without files.
func (h *History) FirstParents(ctx context.Context, revision string, limit int) ([]string, error) {
	id, err := parseRevision(revision)
	if err != nil {
		return nil, err
	}
	load := h.commitsDeepening(ctx, limit)
	commits := []string{revision}
	for len(commits) < limit {
		c, err := load(id)
		if err != nil || len(c.ParentHashes) == 0 {
			return commits, err
		}
		id = c.ParentHashes[0]
		commits = append(commits, id.String())
	}
	return commits, nil
}
