package gitstate

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// A Publisher moves the remote's branches by compare-and-swap, to commits that the caller has made. It reports a lost race, which means
// that another run has moved a branch first. Package push builds on it, and makes the commits again after such a race.
type Publisher struct {
	objects    *objects
	remote     *Remote
	history    *History
	retry      Retry
	pushURLErr error // see CheckPushURL

	mu         sync.Mutex
	additional map[string]AdditionalRefsFunc // by branch
	accepted   map[string]int                // by branch, the index in AdditionalRefs.Alternatives of its last publication
}

// Atomic reports whether the server is known to update several branches atomically. It is false before the first push or probe.
func (p *Publisher) Atomic() bool { return p.remote.conn.Atomic() }

// Publish moves a branch from expected ("" if it must not exist) to its descendant head, and returns the published
// revision. After a failed push it checks the remote: the push counts as published if the branch is at head, contains
// head, or is at a commit with the same tree and parent. Otherwise the error is a *[transport.PushError].
// It retries after an outage, but not after a lost race.
func (p *Publisher) Publish(ctx context.Context, ref, head, expected string) (revision string, err error) {
	err = p.retry.throughOutages(ctx, p.retry.newWindow(), func() (err error) {
		revision, err = p.TryPublish(ctx, RefUpdate{Ref: ref, New: head, Expected: expected}, nil, nil)
		return err
	})
	return revision, err
}

// TryPublish is one attempt of Publish, with conditions on other branches. The updates in locked are part of the same atomic push, so the
// server compares those branches while it holds their locks. The branches in others are only compared at the start of the push.
func (p *Publisher) TryPublish(ctx context.Context, move RefUpdate, locked, others []RefUpdate) (revision string, err error) {
	ref, head, expected := move.Ref, move.New, move.Expected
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
	return p.publishWithAdditionalRefs(ctx, append([]RefUpdate{move}, locked...), others)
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

// A RefUpdate moves one branch by compare-and-swap.
type RefUpdate struct {
	Ref string // short branch name
	// New is the target commit; "" deletes the branch.
	New string
	// Expected is the current head, or "" if the branch must not exist. If it equals New, the update is only a condition.
	Expected string
}

// MayPublish checks for permission to push a branch, without changing it. It sends a push with a wrong old value, which the server's
// compare-and-swap must refuse. The server checks credentials, rules and hooks before that, and MayPublish returns only their refusals.
//
// For an existing branch, the push repeats the last one: from the head's parent to the head. For a missing branch, it pretends that the
// branch is at the head of the branch other. A branch that cannot be probed in either way counts as writable.
func (p *Publisher) MayPublish(ctx context.Context, ref, other string) error {
	if err := checkBranch(ref); err != nil {
		return err
	}
	head, seen := p.remote.lastHead(ref)
	otherHead, _ := p.remote.lastHead(other)
	probe := &packp.Command{Name: plumbing.NewBranchReferenceName(ref)}
	switch {
	case !seen:
		return nil
	case head.IsZero() && !otherHead.IsZero():
		probe.Old = otherHead
		probe.New = otherHead
	case !head.IsZero():
		commit, err := p.objects.commit(head)
		if err != nil || len(commit.ParentHashes) == 0 {
			return err
		}
		probe.Old = commit.ParentHashes[0]
		probe.New = head
	default:
		return nil
	}
	refusal := p.remote.conn.Probe(ctx, probe)
	if refusal == nil {
		return nil
	}
	switch refusal.Kind {
	case transport.Protected, transport.Denied, transport.HookDeclined, transport.Auth, transport.NotFound:
		return refusal
	}
	return nil
}

// CheckPushURL returns an error if the push URL names another repository. Another protocol for the same repository is
// fine.
func (p *Publisher) CheckPushURL() error {
	return p.pushURLErr
}
