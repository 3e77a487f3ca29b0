package gitstate

import (
	"context"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// MayPublish checks for permission to push a branch, without changing it. It repeats the push that created the last known head.
// That push must lose the compare-and-swap, but the server checks credentials, rules and hooks first, and only their refusal is
// returned. If the branch is missing, the probe uses the head of the branch other. A branch that cannot be probed counts as
// writable.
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
