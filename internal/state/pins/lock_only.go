package pins

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// completeLock implements Complete with LockOnly. Pins of an earlier release count, so a run that publishes nothing does not migrate them.
func (k *Keeper) completeLock(ctx context.Context, refs map[string]string, required []Pin) error {
	missing, err := k.missing(ctx, refs, required)
	if err != nil || len(missing) == 0 {
		return err
	}
	return k.tidyLock(ctx, refs, required)
}

// tidyLock implements Tidy with LockOnly. It first makes the lock retain the sources of the desired head, as is necessary after a merge.
// Only then does it delete the refs that kept them: pins, owner refs and the locks of finished candidates.
func (k *Keeper) tidyLock(ctx context.Context, refs map[string]string, required []Pin) error {
	unretained, err := k.unretained(ctx, refs, k.Desired, required)
	if err != nil {
		return err
	}
	if unretained, err = k.pushable(ctx, refs, unretained); err != nil {
		return err
	}
	if len(unretained) > 0 {
		if err := k.pushRetainingLock(ctx, refs, k.Desired, required); err != nil {
			return ignoreRace(err)
		}
	}
	unneeded, err := superfluous(k.Environment, k.Desired, refs, nil, k.Now(),
		func(o owner) (bool, error) { return k.alive(ctx, refs, refs[k.Desired], o) })
	if err != nil {
		return err
	}
	finished, err := k.finishedLocks(ctx, refs)
	if err != nil || len(unneeded)+len(finished) == 0 {
		return err
	}
	var deletions []gitstate.RefUpdate
	for _, ref := range slices.Concat(unneeded, finished) {
		deletions = append(deletions, gitstate.RefUpdate{Ref: ref, Expected: refs[ref]})
	}
	return ignoreRace(k.update(ctx, refs, required, nil, deletions))
}

// finishedLocks returns the locks of the environment's candidates that can no longer be merged, and those that have neither a branch nor
// commits to retain.
func (k *Keeper) finishedLocks(ctx context.Context, refs map[string]string) ([]string, error) {
	locks, err := k.readLocks(ctx, refs)
	if err != nil {
		return nil, err
	}
	delete(locks, k.Desired)
	var finished []string
	for _, branch := range slices.Sorted(maps.Keys(locks)) {
		needed, err := k.lockNeeded(ctx, refs, branch, locks[branch])
		if err != nil {
			return nil, err
		}
		if !needed {
			finished = append(finished, LockRef(branch))
		}
	}
	return finished, nil
}

func (k *Keeper) lockNeeded(ctx context.Context, refs map[string]string, branch string, lock *gitstate.Snapshot) (bool, error) {
	exists := refs[branch] != ""
	if ours := strings.HasSuffix(lock.Message(), k.trailer()); !ours {
		return exists || len(lock.Parents()) > 0, nil
	}
	if !exists {
		return false, nil
	}
	return k.alive(ctx, refs, refs[k.Desired], owner{branch: branch, revision: refs[branch]})
}
