package pins

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Each desired or candidate branch with pins has a lock: a branch below Locks whose commit has no files. It has two uses.
//
// First, every publication moves the lock, so a cleanup can detect that another run has published meanwhile.
//
// Second, it is the fallback when the remote rejects pins. GitHub can limit the number of refs in a push, and does not let a
// job's token create a branch with an outdated workflow file. A "retaining" lock has the source commits as parents, which keeps
// them reachable without pins. This is safe with older releases, which replace a lock only in a push that creates their own pins.

// lockRef returns the name of the lock of a desired or candidate branch.
func lockRef(branch string) string { return Locks + escape(branch) }

// newLock returns the ref update that moves a branch's lock for the publication of revision. The new lock retains the commits of
// the given pins, if any. refs holds the heads of the remote's branches.
func (k *Keeper) newLock(ctx context.Context, refs map[string]string, branch, revision string, retain []Pin) (gitstate.RefUpdate, error) {
	sum := sha256.Sum256([]byte(branch + "\x00" + revision))
	message := "publication fence " + hex.EncodeToString(sum[:16])
	lock, err := k.Store.Committer.EmptyCommit(ctx, message)
	if err != nil {
		return gitstate.RefUpdate{}, err
	}
	if len(retain) > 0 {
		lock, err = k.Store.Committer.EmptyCommit(ctx, message, retainingParents(lock.Revision(), retain)...)
		if err != nil {
			return gitstate.RefUpdate{}, err
		}
	}
	ref := lockRef(branch)
	return gitstate.RefUpdate{Ref: ref, New: lock.Revision(), Expected: refs[ref]}, nil
}

// retainingParents returns the parents of a retaining lock: an empty commit, followed by each pinned commit once. The empty
// commit is first so that the lock does not appear to delete files.
func retainingParents(emptyCommit string, pins []Pin) []string {
	parents := []string{emptyCommit}
	for _, pin := range pins {
		if !slices.Contains(parents, pin.Revision) {
			parents = append(parents, pin.Revision)
		}
	}
	return parents
}

// unretained returns the pins whose commits are not parents of the branch's lock.
func (k *Keeper) unretained(ctx context.Context, refs map[string]string, branch string, pins []Pin) ([]Pin, error) {
	ref := lockRef(branch)
	if len(pins) == 0 || refs[ref] == "" {
		return pins, nil
	}
	heads, err := k.Store.Remote.Fetch(ctx, ref)
	if err != nil || heads[ref] == nil {
		return pins, err
	}
	retained := heads[ref].Parents()
	return slices.DeleteFunc(slices.Clone(pins), func(p Pin) bool { return slices.Contains(retained, p.Revision) }), nil
}

// pushRetainingLock pushes a retaining lock for a branch that is already published, and records the new lock in refs. The push
// fails if the branch has moved.
func (k *Keeper) pushRetainingLock(ctx context.Context, refs map[string]string, branch string, required []Pin) error {
	required, err := k.pushable(ctx, refs, required)
	if err != nil {
		return err
	}
	lock, err := k.newLock(ctx, refs, branch, refs[branch], required)
	if err != nil {
		return err
	}
	refs[lock.Ref] = lock.New
	return k.Store.Publisher.Push(ctx, []gitstate.RefUpdate{lock, assertHead(branch, refs[branch])})
}
