package gitstate

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/go-git/go-git/v5/plumbing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A push that reports a failure may still have had the intended effect: the server's response can be lost, or another run can publish
// the same change first. The functions in this file read the remote to find out.

// checkOutcome returns the published revision if a push took effect despite its failure. Otherwise it returns the failure, which it
// reclassifies as a lost race if the server gave no known reason and a branch has moved. Only the branches in updates have to be at their
// new commits, because another run may have moved the additional refs again.
func (p *Publisher) checkOutcome(ctx context.Context, failure *transport.PushError, updates, additional []RefUpdate) (string, error) {
	switch failure.Kind {
	case transport.Auth, transport.NotFound, transport.Locked, transport.Limited:
		return "", failure // nothing was accepted
	}
	revision, moved, err := p.landed(ctx, updates, failure.Unconfirmed)
	if err != nil {
		failure.Detail += "; the outcome could not be checked: " + err.Error()
		return "", failure
	}
	if revision != "" {
		return revision, nil
	}
	unexplained := failure.Kind == transport.Other || failure.Kind == transport.Faltered
	if unexplained && (moved || p.remote.anyMoved(additional)) {
		failure.MarkMoved()
	}
	return "", failure
}

// outcomeTimeout limits the check for the outcome of a cancelled push.
const outcomeTimeout = 10 * time.Second

// landed checks whether a failed push took effect. If so, it returns the revision of the first ref, and otherwise "". moved
// reports that a ref is at neither its old nor its new commit. unconfirmed means that the server's response was lost, so that
// other runs may already have built on our commit.
func (p *Publisher) landed(ctx context.Context, updates []RefUpdate, unconfirmed bool) (revision string, moved bool, err error) {
	if ctx.Err() != nil {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), outcomeTimeout)
		defer cancel()
	}
	refs := make([]string, len(updates))
	for i, u := range updates {
		refs[i] = u.Ref
	}
	heads, err := p.remote.Fetch(ctx, refs...)
	if err != nil {
		return "", false, err
	}
	allLanded := true
	for i, u := range updates {
		current := heads[u.Ref].RevisionOrNone()
		if current == u.New {
			continue
		}
		if current != u.Expected {
			moved = true
		}
		published, err := p.publishedAs(ctx, heads[u.Ref], u, unconfirmed)
		if err != nil {
			return "", moved, err
		}
		if published == "" {
			allLanded = false
		} else if i == 0 {
			revision = published
		}
	}
	if !allLanded {
		return "", moved, nil
	}
	return cmp.Or(revision, updates[0].New), moved, nil
}

// publishedAs returns the revision under which the branch at head contains an update, or "". That is head itself if it has the
// same tree and parent as the update's commit. After an unconfirmed push, it is also the update's commit if that is an ancestor
// of head.
func (p *Publisher) publishedAs(ctx context.Context, head *Snapshot, u RefUpdate, unconfirmed bool) (string, error) {
	if head == nil || head.Revision() == u.Expected || u.New == "" {
		return "", nil
	}
	want, err := p.objects.snapshot(plumbing.NewHash(u.New))
	if err != nil {
		return "", err
	}
	if len(want.parents) <= 1 && slices.Equal(want.parents, head.parents) && want.root.id == head.root.id {
		return head.Revision(), nil
	}
	if !unconfirmed {
		return "", nil
	}
	found, err := p.history.reaches(ctx, plumbing.NewHash(head.Revision()), plumbing.NewHash(u.New), plumbing.NewHash(u.Expected))
	if err != nil || !found {
		return "", err
	}
	return u.New, nil
}
