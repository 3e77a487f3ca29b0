package gitstate

import (
	"context"
	"io"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// download is [transport.Remote.Fetch] without the files that are already stored. For a source commit, that leaves only its difference
// from the checkout.
func (r *Remote) download(ctx context.Context, plan func(transport.Advertisement) transport.Request, receive func(io.Reader) error) error {
	return r.conn.Fetch(ctx, func(a transport.Advertisement) transport.Request {
		request := plan(a)
		if len(request.Wants) > 0 {
			request.Trees = r.storedTrees(ctx)
		}
		return request
	}, receive)
}

// storedTrees returns the root trees of some complete commits, always including HEAD if it is complete. The server ignores those that it
// does not know.
func (r *Remote) storedTrees(ctx context.Context) []plumbing.Hash {
	commits := r.completeCommits(transport.MaxHaves - 1)
	if head, err := r.local.resolve(ctx, "HEAD"); err == nil && r.objects.hasSnapshot(head) {
		commits = append(commits, head)
	}
	var trees []plumbing.Hash
	for _, id := range commits {
		if c, err := r.objects.commit(id); err == nil {
			trees = append(trees, c.TreeHash)
		}
	}
	return trees
}

// completeCommits returns up to limit commits that are stored with their files and that the remote should have too.
func (r *Remote) completeCommits(limit int) []plumbing.Hash {
	r.objects.mu.RLock()
	defer r.objects.mu.RUnlock()
	var out []plumbing.Hash
	for id := range r.objects.complete {
		if len(out) < limit && !r.objects.created[id] && !r.objects.imported[id] {
			out = append(out, id)
		}
	}
	return out
}
