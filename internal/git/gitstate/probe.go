package gitstate

import (
	"context"
	"crypto/sha1" // Git's own checksum of packs

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/protocol/packp"
	"github.com/go-git/go-git/v5/plumbing/transport"
)

// MayPublish asks the server whether it would let us move a branch, by a push that cannot succeed: it has the branch at
// another commit than the push expects, as a push has that lost a race. Hooks, protection rules and rights are asked before
// that is found, so what they say is the answer: a *[PushError] of the kind Protected, Denied, HookDeclined, Auth or NotFound.
// Any other outcome says nothing against it. Nothing is sent but the question, and nothing changes.
//
// The branch is taken to be where this store saw or left it last. If it exists, the push is the one that made its head. If it
// does not, other is a branch whose head the push pretends to find there. What cannot be asked in this way is taken to be
// allowed: a branch of one commit was published by us a moment ago.
func (s *Store) MayPublish(ctx context.Context, ref, other string) error {
	if err := checkBranch(ref); err != nil {
		return err
	}
	s.mu.Lock()
	at, seen := s.heads[ref]
	beside := s.heads[other]
	s.mu.Unlock()
	c := &packp.Command{Name: plumbing.NewBranchReferenceName(ref)}
	switch {
	case !seen:
		return nil
	case at.IsZero() && !beside.IsZero():
		c.Old, c.New = beside, beside
	case !at.IsZero():
		head, err := s.objects.commit(at)
		if err != nil || len(head.ParentHashes) == 0 {
			return err
		}
		c.Old, c.New = head.ParentHashes[0], at
	default:
		return nil
	}
	said, err := s.remote.pretend(ctx, c)
	if err == nil {
		return nil
	}
	refusal := s.remote.pushError(ctx, ref, err, said)
	switch refusal.Kind {
	case Protected, Denied, HookDeclined, Auth, NotFound:
		return refusal
	}
	return nil
}

// emptyPack holds no objects.
func emptyPack() []byte {
	pack := []byte("PACK\x00\x00\x00\x02\x00\x00\x00\x00")
	sum := sha1.Sum(pack) // Git's own checksum of packs
	return append(pack, sum[:]...)
}

// pretend sends a push that the server's comparison refuses: only where the branch is now where the push would bring it, or
// does not exist.
func (r *remote) pretend(ctx context.Context, c *packp.Command) (said string, err error) {
	var progress tail
	err = r.session(ctx, func(ctx context.Context, t transport.Transport, ep *transport.Endpoint, auth transport.AuthMethod) error {
		session, err := within(ctx, func() (transport.ReceivePackSession, error) { return t.NewReceivePackSession(ep, auth) }, closeLate)
		if err != nil {
			return err
		}
		defer func() { _ = session.Close() }()
		server, err := session.AdvertisedReferencesContext(ctx)
		if err != nil {
			return err
		}
		if at := server.References[string(c.Name)]; at != c.New && !at.IsZero() || at == c.Old {
			return errMoved // it could succeed
		}
		return send(ctx, session, server.Capabilities, []*packp.Command{c}, emptyPack(), &progress)
	})
	return progress.String(), err
}
