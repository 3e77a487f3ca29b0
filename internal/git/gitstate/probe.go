package gitstate

import (
	"context"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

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
