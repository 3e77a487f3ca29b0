package gitstate

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A Publisher moves the remote's branches by compare-and-swap.
type Publisher struct {
	objects    *objects
	remote     *Remote
	history    *History
	committer  *Committer
	retry      Retry
	pushURLErr error // see MayPush
	// restricted is set once a push succeeded only with its fallback refs. Later pushes use those at once.
	restricted atomic.Bool
	// withoutExtras is set once a push with an Extra was refused or lost a race. Later pushes have none.
	withoutExtras atomic.Bool

	mu         sync.Mutex
	queues     map[string]*queue             // by branch
	additional map[string]AdditionalRefsFunc // by branch
}

// Publish moves a branch from expected ("" if it must not exist) to its descendant head, and returns the published
// revision. After a failed push it checks the remote: the push counts as published if the branch is at head, contains
// head, or is at a commit with the same tree and parent. Otherwise the error is a *[transport.PushError].
func (p *Publisher) Publish(ctx context.Context, ref, head, expected string) (revision string, err error) {
	return p.publishExpecting(ctx, ref, head, expected, nil, nil)
}

// publishExpecting is like Publish, with conditions on other branches. The same atomic push moves or pins the branches in
// locked. Those in others are only checked at the start of the push.
func (p *Publisher) publishExpecting(ctx context.Context, ref, head, expected string, locked, others []RefUpdate) (revision string, err error) {
	if expected != "" {
		base := plumbing.NewHash(expected)
		fastForward, _, err := p.history.search(ctx, base, base, plumbing.NewHash(head))
		if err != nil {
			return "", fmt.Errorf("publish %s: %w", ref, err)
		}
		if !fastForward {
			return "", fmt.Errorf("publish %s: commit %s is not built on %s and would drop it from the history", ref, head, expected)
		}
	}
	return p.publishWithAdditionalRefs(ctx, append([]RefUpdate{{Ref: ref, New: head, Expected: expected}}, locked...), others)
}

// Push updates several branches atomically. It also succeeds if all are already at their new commits. Commits that the
// store did not create must be on the remote; see [Store.EnsurePushable]. Unlike Publish, it does not require a
// fast-forward.
func (p *Publisher) Push(ctx context.Context, updates []RefUpdate) error {
	if len(updates) == 0 {
		return nil
	}
	_, err := p.publish(ctx, updates, nil)
	return err
}

// publish pushes updates and additional atomically, provided that the branches in others are at their expected commits. It
// returns the published revision of the first update.
func (p *Publisher) publish(ctx context.Context, updates, additional []RefUpdate, others ...RefUpdate) (revision string, err error) {
	if err := p.CheckPushURL(); err != nil {
		return "", err
	}
	all := slices.Concat(updates, additional)
	commands := make([]*packp.Command, len(all))
	var heads []plumbing.Hash
	onlyDeletes := true // a push that only deletes branches has no pack
	for i, u := range all {
		if commands[i], err = command(u); err != nil {
			return "", err
		}
		onlyDeletes = onlyDeletes && commands[i].New.IsZero()
		if !commands[i].New.IsZero() && commands[i].New != commands[i].Old {
			heads = append(heads, commands[i].New)
		}
	}
	expect := map[plumbing.ReferenceName]plumbing.Hash{}
	for _, o := range others {
		expect[plumbing.NewBranchReferenceName(o.Ref)] = plumbing.NewHash(o.Expected)
	}
	var pack []byte
	if !onlyDeletes {
		if pack, err = p.pack(heads); err != nil {
			return "", fmt.Errorf("publish %s: %w", updates[0].Ref, err)
		}
	}
	refusal := p.remote.conn.Push(ctx, commands, pack, expect)
	if refusal == nil {
		p.published(heads)
		p.remote.recordHeads(all)
		return updates[0].New, nil
	}
	revision, err = p.checkOutcome(ctx, refusal, updates, additional)
	if err != nil {
		return "", err
	}
	p.published(heads)
	return revision, nil
}

// checkOutcome returns the published revision if a push took effect despite its failure. Otherwise it returns the failure, updated
// with the findings. Only updates have to be at their new commits, because the additional refs may have moved again.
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
	if failure.Kind == transport.Other && (moved || p.remote.anyMoved(additional)) {
		failure.MarkMoved()
	}
	return "", failure
}

// command validates an update and converts it to a command of the push protocol.
func command(u RefUpdate) (*packp.Command, error) {
	if err := checkBranch(u.Ref); err != nil {
		return nil, err
	}
	c := &packp.Command{Name: plumbing.NewBranchReferenceName(u.Ref)}
	var err error
	if u.New != "" {
		if c.New, err = parseRevision(u.New); err != nil {
			return nil, fmt.Errorf("publish %s: %w", u.Ref, err)
		}
	}
	if u.Expected != "" {
		if c.Old, err = parseRevision(u.Expected); err != nil {
			return nil, fmt.Errorf("publish %s: expected %w", u.Ref, err)
		}
	}
	if c.New.IsZero() && c.Old.IsZero() {
		return nil, fmt.Errorf("publish %s: nothing to do", u.Ref)
	}
	return c, nil
}

// published records that the remote has these commits with their history.
func (p *Publisher) published(heads []plumbing.Hash) {
	for queue := slices.Clone(heads); len(queue) > 0; queue = queue[1:] {
		if !p.objects.marked(p.objects.created, queue[0]) {
			continue
		}
		p.objects.mark(p.objects.created, queue[0], false)
		if c, err := p.objects.commit(queue[0]); err == nil {
			queue = append(queue, c.ParentHashes...)
		}
	}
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
		current := heads[u.Ref].revisionOrNone()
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

// A RefUpdate moves one branch by compare-and-swap.
type RefUpdate struct {
	Ref string // short branch name
	// New is the target commit; "" deletes the branch.
	New string
	// Expected is the current head, or "" if the branch must not exist. If it equals New, the update is only a condition.
	Expected string
}
