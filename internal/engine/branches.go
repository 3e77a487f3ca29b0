package engine

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Resolve returns the full ID of a revision's commit.
func (co *Checkout) Resolve(ctx context.Context, revision string) (string, error) {
	return co.store.Resolve(ctx, revision)
}

// IsOn reports whether the checkout's HEAD is in the history of a remote branch.
func (co *Checkout) IsOn(ctx context.Context, branch string) (bool, error) {
	commit, err := co.store.Resolve(ctx, "HEAD")
	if err != nil {
		return false, err
	}
	head, exists, err := co.store.Remote.Head(ctx, branch)
	if err != nil || !exists {
		return false, err
	}
	return co.store.History.IsAncestor(ctx, commit, head)
}

// IsTag reports whether the short name under which a commit was pushed is that of a tag. If a branch has the same name, the tag must
// point to the commit.
func (co *Checkout) IsTag(ctx context.Context, name, commit string) (bool, error) {
	tagged, err := co.store.Resolve(ctx, "refs/tags/"+name)
	if errors.As(err, new(*transport.FetchError)) {
		return false, err
	}
	if err != nil || tagged == commit {
		return err == nil, ctx.Err()
	}
	_, isBranch, err := co.store.Remote.Head(ctx, name)
	return !isBranch && err == nil, err
}
