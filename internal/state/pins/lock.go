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
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Each desired or candidate branch with pins has a lock: a branch below Locks whose commit has no files. It has two uses.
//
// First, every publication moves the lock, so a cleanup can detect that another run has published meanwhile.
//
// Second, a "retaining" lock has the source commits as parents, which keeps them reachable without pins. It is also the fallback when the
// remote rejects pins: GitHub can limit the number of refs in a push, and does not let a job's token create a branch with an outdated
// workflow file.
//
// A new lock does not descend from the old one, so that the remote can collect the commits that are no longer needed. If the remote
// rejects that force push, the new lock becomes a child of the old one, and so also keeps everything that the old one kept.

// LockRef returns the name of the lock of a desired or candidate branch.
func LockRef(branch string) string { return Locks + escape(branch) }

// newLock returns the ref updates that move a branch's lock for the publication of revision, as alternatives in the order of preference.
// The first replaces the lock. If there is a lock already, the second is a fast-forward of it. refs holds the heads of the remote's branches.
func (k *Keeper) newLock(ctx context.Context, refs map[string]string, branch, revision string, retain retention) ([][]gitstate.RefUpdate, error) {
	ref := LockRef(branch)
	moveTo := func(lock *gitstate.Snapshot) []gitstate.RefUpdate {
		return []gitstate.RefUpdate{{Ref: ref, New: lock.Revision(), Expected: refs[ref]}}
	}
	sum := sha256.Sum256([]byte(branch + "\x00" + revision))
	message := "publication fence " + hex.EncodeToString(sum[:16])
	replacement, err := k.Store.Committer.EmptyCommit(ctx, message)
	if err != nil {
		return nil, err
	}
	if len(retain.ledger) > 0 {
		message += "\n\n" + retain.ledger.String()
	}
	// The first parent is an empty commit, so that the lock does not appear to delete files.
	commitOn := func(emptyCommit string) (*gitstate.Snapshot, error) {
		return k.Store.Committer.EmptyCommit(ctx, message+k.trailer(), append([]string{emptyCommit}, retain.commits...)...)
	}
	if len(retain.commits)+len(retain.ledger) > 0 {
		if replacement, err = commitOn(replacement.Revision()); err != nil {
			return nil, err
		}
	}
	if refs[ref] == "" {
		return [][]gitstate.RefUpdate{moveTo(replacement)}, nil
	}
	successor, err := commitOn(refs[ref])
	if err != nil {
		return nil, err
	}
	return [][]gitstate.RefUpdate{moveTo(replacement), moveTo(successor)}, nil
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
	locks, err := k.newLock(ctx, refs, k.Desired, refs[k.Desired], retain)
	if err != nil {
		return err
	}
	pushed, err := k.pushFirstAccepted(ctx, locks, assertHead(k.Desired, refs[k.Desired]))
	for _, lock := range pushed {
		refs[lock.Ref] = lock.New
	}
	return err
}

// pushFirstAccepted pushes one alternative after another, each with a condition, until the repository's rules accept one. It returns
// that alternative.
func (k *Keeper) pushFirstAccepted(ctx context.Context, alternatives [][]gitstate.RefUpdate,
	condition gitstate.RefUpdate) (pushed []gitstate.RefUpdate, err error) {
	for _, updates := range alternatives {
		if err = k.Store.Publisher.Push(ctx, append(slices.Clone(updates), condition)); err == nil {
			return updates, nil
		}
		if !transport.Rejected(err) {
			break
		}
	}
	return nil, err
}
