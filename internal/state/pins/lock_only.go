package pins

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// lockForPublication implements ForPublication with LockOnly. Besides the required commits, the lock retains those of the ledger.
func (k *Keeper) lockForPublication(ctx context.Context, refs map[string]string, branch, revision string,
	required []Pin) (gitstate.AdditionalRefs, error) {
	var none gitstate.AdditionalRefs
	before, err := k.publishedLedger(ctx, refs)
	if err != nil {
		return none, err
	}
	// Without Stacks and new picks the lock is optional, so that a repository whose rules reject it can still publish.
	optional := len(required) == 0
	addsNothing := before.isAt(k.Sources) && (branch != k.Desired || len(before) == 0)
	if optional && addsNothing && refs[LockRef(branch)] == "" {
		return none, nil
	}
	published := before.commits()
	fresh := slices.DeleteFunc(retaining(required).commits, func(commit string) bool { return slices.Contains(published, commit) })
	if required, err = k.pushable(ctx, refs, required, fresh); err != nil {
		return none, err
	}
	next, err := k.ledgerAfter(ctx, before)
	if err != nil {
		return none, err
	}
	retain, err := k.retainReleases(ctx, refs, required, next)
	if err != nil {
		return none, err
	}
	locks, err := k.newLock(ctx, refs, branch, revision, retain)
	if err != nil {
		return none, err
	}
	if optional {
		locks = append(locks, nil)
	}
	return gitstate.AdditionalRefs{Updates: locks[0], Fallbacks: locks[1:]}, nil
}

// completeLock implements Complete with LockOnly. It pushes only if nothing keeps a required commit, or to take over from the lock of a
// merged candidate. So a run that publishes nothing neither migrates the pins of an earlier release nor starts a ledger.
func (k *Keeper) completeLock(ctx context.Context, refs map[string]string, required []Pin) error {
	missing, err := k.missing(ctx, refs, required)
	if err != nil {
		return err
	}
	if len(missing) > 0 {
		return k.tidyLock(ctx, refs, required)
	}
	if stored, err := k.storedLedger(ctx, refs); err != nil || stored.isAt(k.Sources) {
		return err
	}
	if merged, err := k.mergedLedger(ctx, refs); err != nil || len(merged) == 0 {
		return err
	}
	return k.tidyLock(ctx, refs, required)
}

// tidyLock implements Tidy with LockOnly. It first makes the lock retain the sources of the desired head, as is necessary after a merge.
// Only then does it delete the refs that kept them: pins, owner refs and the locks of finished candidates.
func (k *Keeper) tidyLock(ctx context.Context, refs map[string]string, required []Pin) error {
	if err := k.updateLock(ctx, refs, required); err != nil {
		return ignoreRace(err)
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
	return ignoreRace(k.update(ctx, refs, required, nil, slices.Concat(unneeded, finished)))
}

// updateLock replaces the lock of the desired branch, unless it already records and retains the sources of the desired head.
func (k *Keeper) updateLock(ctx context.Context, refs map[string]string, required []Pin) error {
	unretained, err := k.unretained(ctx, refs, k.Desired, required)
	if err != nil {
		return err
	}
	if unretained, err = k.pushable(ctx, refs, unretained, nil); err != nil {
		return err
	}
	before, err := k.storedLedger(ctx, refs)
	if err != nil {
		return err
	}
	if len(unretained) == 0 && before.isAt(k.Sources) {
		return nil
	}
	if len(before) == 0 {
		if before, err = k.mergedLedger(ctx, refs); err != nil {
			return err
		}
	}
	next, err := k.ledgerAfter(ctx, before)
	if err != nil {
		return err
	}
	return k.pushRetainingLock(ctx, refs, required, next)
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
	if !k.owns(lock) {
		return exists || len(lock.Parents()) > 0, nil
	}
	if !exists {
		return false, nil
	}
	return k.alive(ctx, refs, refs[k.Desired], owner{branch: branch, revision: refs[branch]})
}
