package pins

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// Each desired or candidate branch with pins has a lock: a branch below Locks whose commit has no files. It has two uses.
//
// First, every publication moves the lock, so a cleanup can detect that another run has published meanwhile.
//
// Second, a "retaining" lock has the source commits as parents, which keeps them reachable without pins. It is also the fallback when the
// remote rejects pins: GitHub can limit the number of refs in a push, and does not let a job's token create a branch with an outdated
// workflow file. This is safe with older releases, which replace a lock only in a push that creates their own pins.

// LockRef returns the name of the lock of a desired or candidate branch.
func LockRef(branch string) string { return Locks + escape(branch) }

// newLock returns the ref update that moves a branch's lock for the publication of revision.
// refs holds the heads of the remote's branches.
func (k *Keeper) newLock(ctx context.Context, refs map[string]string, branch, revision string, retain retention) (gitstate.RefUpdate, error) {
	sum := sha256.Sum256([]byte(branch + "\x00" + revision))
	message := "publication fence " + hex.EncodeToString(sum[:16])
	lock, err := k.Store.Committer.EmptyCommit(ctx, message)
	if err != nil {
		return gitstate.RefUpdate{}, err
	}
	if len(retain.ledger) > 0 {
		message += "\n\n" + retain.ledger.String()
	}
	if len(retain.commits)+len(retain.ledger) > 0 {
		// The empty commit is the first parent, so that the lock does not appear to delete files.
		parents := append([]string{lock.Revision()}, retain.commits...)
		lock, err = k.Store.Committer.EmptyCommit(ctx, message+k.trailer(), parents...)
		if err != nil {
			return gitstate.RefUpdate{}, err
		}
	}
	ref := LockRef(branch)
	return gitstate.RefUpdate{Ref: ref, New: lock.Revision(), Expected: refs[ref]}, nil
}

// trailer returns the end of a retaining lock's message. It names the environment of a candidate whose branch is gone.
func (k *Keeper) trailer() string { return "\n\nDesired-Ref: " + k.Desired + "\n" }

// owns reports whether a lock is a retaining lock of the environment.
func (k *Keeper) owns(lock *gitstate.Snapshot) bool {
	return strings.HasSuffix(lock.Message(), k.trailer())
}

// readLocks returns the locks that may be the environment's, by the branch that each belongs to.
func (k *Keeper) readLocks(ctx context.Context, refs map[string]string) (map[string]*gitstate.Snapshot, error) {
	heads := map[string]string{}
	for ref, head := range refs {
		escaped, isLock := strings.CutPrefix(ref, Locks)
		branch, err := url.PathUnescape(escaped)
		if isLock && err == nil && (k.Gated || branch == k.Desired) {
			heads[branch] = head
		}
	}
	k.Store.Remote.Prefetch(ctx, slices.Collect(maps.Values(heads)))
	locks := map[string]*gitstate.Snapshot{}
	for branch, head := range heads {
		lock, err := k.readLock(ctx, branch, head)
		if err != nil {
			return nil, err
		}
		locks[branch] = lock
	}
	return locks, nil
}

// readLock returns the lock of a branch, which was listed at head. Unless that commit is stored, it reads the current lock, because a
// server may refuse a commit that another run has replaced. A push that depends on the lock then loses its race.
func (k *Keeper) readLock(ctx context.Context, branch, head string) (*gitstate.Snapshot, error) {
	if lock, stored := k.Store.Stored(head); stored {
		return lock, nil
	}
	heads, err := k.Store.Remote.Fetch(ctx, LockRef(branch))
	return cmp.Or(heads[LockRef(branch)], gitstate.EmptySnapshot()), err
}

// unretained returns the pins whose commits are not parents of the branch's lock.
func (k *Keeper) unretained(ctx context.Context, refs map[string]string, branch string, pins []Pin) ([]Pin, error) {
	ref := LockRef(branch)
	if len(pins) == 0 || refs[ref] == "" {
		return pins, nil
	}
	lock, err := k.readLock(ctx, branch, refs[ref])
	if err != nil {
		return nil, err
	}
	retained := lock.Parents()
	return slices.DeleteFunc(slices.Clone(pins), func(p Pin) bool { return slices.Contains(retained, p.Revision) }), nil
}

// pushRetainingLock pushes a retaining lock for the desired head, and records the new lock in refs. The push
// fails if the branch has moved.
func (k *Keeper) pushRetainingLock(ctx context.Context, refs map[string]string, required []Pin, l ledger) error {
	required, err := k.pushable(ctx, refs, required, nil)
	if err != nil {
		return err
	}
	retain, err := k.retainReleases(ctx, refs, required, l)
	if err != nil {
		return err
	}
	lock, err := k.newLock(ctx, refs, k.Desired, refs[k.Desired], retain)
	if err != nil {
		return err
	}
	refs[lock.Ref] = lock.New
	return k.Store.Publisher.Push(ctx, []gitstate.RefUpdate{lock, assertHead(k.Desired, refs[k.Desired])})
}
