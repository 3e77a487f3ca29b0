package gitstate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// ErrNoCommit is wrapped by the error for a commit that does not exist, such as one that the server has collected after a force push.
// That error never wraps a *[transport.FetchError], which means that the remote could not be read.
var ErrNoCommit = errors.New("neither in the clone nor on the remote")

// UnlessLost returns an error from reading an earlier commit if it is a failed fetch or a cancellation. Any other error means that the
// commit is gone or unusable, which leaves nothing to compare and must not stop the operation.
func UnlessLost(ctx context.Context, err error) error {
	if errors.As(err, new(*transport.FetchError)) {
		return err
	}
	return ctx.Err()
}

// noCommit returns the error for a commit that does not exist.
func (r *Remote) noCommit(id plumbing.Hash) error {
	return fmt.Errorf("commit %s is %w %s; push it first", id, ErrNoCommit, r.conn.String())
}

// A fetchPlan returns the request that downloads some commits from a server.
type fetchPlan func(transport.Advertisement, []plumbing.Hash) transport.Request

// fetchAvailable downloads those of the commits that the server has. The others stay missing, and are not requested again in this run.
//
// One unknown commit fails a whole request, and Git's message may name another one of the request. So a refused request is split in two.
func (r *Remote) fetchAvailable(ctx context.Context, ids []plumbing.Hash, plan fetchPlan) error {
	ids = slices.DeleteFunc(slices.Clone(ids), r.refused)
	if len(ids) == 0 {
		return nil
	}
	err := r.download(ctx, func(a transport.Advertisement) transport.Request { return plan(a, ids) }, r.objects.disk.receive)
	if !isUnknownCommit(err) {
		return err
	}
	if len(ids) == 1 {
		r.objects.mark(r.objects.refused, ids[0], true)
		return nil
	}
	half := len(ids) / 2
	if err := r.fetchAvailable(ctx, ids[:half], plan); err != nil {
		return err
	}
	return r.fetchAvailable(ctx, ids[half:], plan)
}

// refused reports whether the server has refused a request for the commit in this run.
func (r *Remote) refused(id plumbing.Hash) bool { return r.objects.marked(r.objects.refused, id) }

// isUnknownCommit reports whether a fetch failed because the server does not serve one of the requested commits.
func isUnknownCommit(err error) bool { return transport.KindOf(err) == transport.UnknownCommit }
