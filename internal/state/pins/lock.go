package pins

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A repository may reject pins. GitHub can limit the number of refs in a push, and does not let a job's token create a
// branch with an outdated workflow file. The lock then does the work of the pins: a retaining lock has no files, and has
// the source commits as parents. Older releases replace a lock only in a push that creates their own pins.

func lockRef(branch string) string { return Locks + escape(branch) }

// newLock returns the update of a branch's lock for one publication. The lock retains the commits of the given pins.
func (k *Keeper) newLock(ctx context.Context, refs map[string]string, branch, revision string, retain []Pin) (gitstate.RefUpdate, error) {
	sum := sha256.Sum256([]byte(branch + "\x00" + revision))
	message := "publication fence " + hex.EncodeToString(sum[:16])
	lock, err := k.Store.Committer.EmptyCommit(ctx, message)
	if err == nil && len(retain) > 0 {
		parents := []string{lock.Revision()} // an empty first parent, so that the commit does not appear to delete files
		for _, pin := range retain {
			if !slices.Contains(parents, pin.Revision) {
				parents = append(parents, pin.Revision)
			}
		}
		lock, err = k.Store.Committer.EmptyCommit(ctx, message, parents...)
	}
	if err != nil {
		return gitstate.RefUpdate{}, err
	}
	return gitstate.RefUpdate{Ref: lockRef(branch), New: lock.Revision(), Expected: refs[lockRef(branch)]}, nil
}

// unretained returns the pins whose commits the branch's lock does not retain.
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

// retain gives a branch that is already published a retaining lock, and records it in refs.
func (k *Keeper) retain(ctx context.Context, refs map[string]string, branch string, required []Pin) error {
	required, err := k.secured(ctx, refs, required)
	if err != nil {
		return err
	}
	lock, err := k.newLock(ctx, refs, branch, refs[branch], required)
	if err != nil {
		return err
	}
	refs[lock.Ref] = lock.New
	return k.Store.Publisher.Push(ctx, []gitstate.RefUpdate{lock, still(branch, refs[branch])})
}
