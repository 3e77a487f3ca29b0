package pins

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// Complete is the cleanup for a run that has published nothing. It creates the missing pins of the desired head, for example after
// a merge. If closed candidates or killed runs have left refs behind, it calls Tidy instead. It does not push merely to remove the
// owner refs of earlier desired heads, which the Python implementation keeps.
func (k *Keeper) Complete(ctx context.Context, head string, required []Pin) error {
	refs, err := k.Store.Remote.Branches(ctx, "")
	if err != nil || refs[k.Desired] != head {
		return err // the run that published meanwhile completes the pins
	}
	if k.LockOnly {
		return k.completeLock(ctx, refs, required)
	}
	unneeded, err := superfluous(k.Environment, k.Desired, refs, required, k.Now(),
		func(o owner) (bool, error) { return k.alive(ctx, refs, head, o) })
	if err != nil {
		return err
	}
	for _, ref := range unneeded {
		if o, isOwner := parseOwner(ref); !isOwner || o.branch != k.Desired {
			return k.Tidy(ctx, head, required)
		}
	}
	updates, err := k.missing(ctx, refs, required)
	if err != nil || len(updates) == 0 {
		return err
	}
	return ignoreRace(k.update(ctx, refs, required, updates, nil))
}

// Tidy creates missing pins, and removes outdated owner refs, unowned pins and expired claims. The pins of the desired
// head and of mergeable candidates stay. It uses cached refs, and does nothing if one of them has moved.
func (k *Keeper) Tidy(ctx context.Context, head string, required []Pin) error {
	refs, err := k.Store.Remote.Branches(ctx, "")
	if err != nil || refs[k.Desired] != head {
		return err
	}
	if k.LockOnly {
		return k.tidyLock(ctx, refs, required)
	}
	updates, err := k.missing(ctx, refs, required)
	if err != nil {
		return err
	}
	unneeded, err := superfluous(k.Environment, k.Desired, refs, required, k.Now(),
		func(o owner) (bool, error) { return k.alive(ctx, refs, head, o) })
	if err != nil || len(updates)+len(unneeded) == 0 {
		return err
	}
	return ignoreRace(k.update(ctx, refs, required, updates, unneeded))
}

// deletionsPerPush keeps a push, with its checks of the desired branch and the lock, within GitHub's suggested five refs.
const deletionsPerPush = 3

// update creates and deletes refs, provided that the desired branch and its lock have not moved. If the repository rejects
// the single push, a retaining lock replaces the new pins, and the deletions follow in small pushes.
func (k *Keeper) update(
	ctx context.Context, refs map[string]string, required []Pin, creations []gitstate.RefUpdate, unneeded []string,
) error {
	var deletions []gitstate.RefUpdate
	for _, ref := range unneeded {
		deletions = append(deletions, gitstate.RefUpdate{Ref: ref, Expected: refs[ref]})
	}
	push := func(updates []gitstate.RefUpdate) error {
		updates = append(slices.Clone(updates), assertHead(k.Desired, refs[k.Desired]))
		if lock := LockRef(k.Desired); refs[lock] != "" {
			updates = append(updates, assertHead(lock, refs[lock]))
		}
		return k.Store.Publisher.Push(ctx, updates)
	}
	if err := push(slices.Concat(creations, deletions)); !transport.Rejected(err) {
		return err
	}
	if len(creations) > 0 {
		if err := k.pushRetainingLock(ctx, refs, required, nil); err != nil {
			return err
		}
	}
	for batch := range slices.Chunk(deletions, deletionsPerPush) {
		if err := push(batch); err != nil {
			return err
		}
	}
	return nil
}

// ignoreRace returns nil if a push failed because a ref had moved, and err otherwise. The run that moved the ref will clean up.
func ignoreRace(err error) error {
	var push *transport.PushError
	if errors.As(err, &push) && push.Kind == transport.Moved {
		return nil
	}
	return err
}

// alive reports whether an owner ref of a candidate branch is still needed, because the candidate may still be merged. That
// requires that the branch is at the commit which the ref names, and that the desired branch has not moved past the candidate's
// base.
func (k *Keeper) alive(ctx context.Context, refs map[string]string, head string, o owner) (bool, error) {
	if refs[o.branch] != o.revision {
		return false, nil
	}
	if alive, known := k.candidates[o.revision]; known {
		return alive, nil
	}
	commit, err := k.Store.SourceSnapshot(ctx, o.revision)
	if err != nil {
		return false, err
	}
	alive := true
	for _, base := range commit.Parents() {
		outdated := false
		if base != head {
			if outdated, err = k.Store.History.IsAncestor(ctx, base, head); err != nil {
				return false, err
			}
		}
		alive = alive && !outdated
	}
	if k.candidates == nil {
		k.candidates = map[string]bool{}
	}
	k.candidates[o.revision] = alive
	return alive, nil
}

// PinCandidate adds the missing pins and owner refs of an existing candidate.
func (k *Keeper) PinCandidate(ctx context.Context, branch, candidate string, required []Pin) error {
	if len(required) == 0 {
		return nil
	}
	additional, err := k.ForPublication(ctx, branch, candidate, required)
	if hasAllPins := !k.LockOnly && len(additional.Updates) <= 1; err != nil || hasAllPins {
		return err
	}
	refs, err := k.Store.Remote.Branches(ctx, Locks)
	if err != nil {
		return err
	}
	if unretained, err := k.unretained(ctx, refs, branch, required); err != nil || len(unretained) == 0 {
		return err
	}
	_, err = k.pushFirstAccepted(ctx, additional.Alternatives(), assertHead(branch, candidate))
	return err
}

// assertHead returns a ref update that changes nothing, but makes the push fail unless the branch is at the given commit.
func assertHead(branch, at string) gitstate.RefUpdate {
	return gitstate.RefUpdate{Ref: branch, New: at, Expected: at}
}

// missing returns the updates that create the required pins which neither exist nor are retained by the lock.
func (k *Keeper) missing(ctx context.Context, refs map[string]string, required []Pin) ([]gitstate.RefUpdate, error) {
	var absent []Pin
	for _, pin := range required {
		switch at := refs[Pins+pin.Name]; at {
		case "":
			absent = append(absent, pin)
		case pin.Revision:
		default:
			return nil, &ConflictError{Ref: Pins + pin.Name, Revision: at, Want: pin.Revision}
		}
	}
	absent, err := k.unretained(ctx, refs, k.Desired, absent)
	if err != nil {
		return nil, err
	}
	if absent, err = k.pushable(ctx, refs, absent, nil); err != nil {
		return nil, err
	}
	var updates []gitstate.RefUpdate
	for _, pin := range absent {
		updates = append(updates, gitstate.RefUpdate{Ref: Pins + pin.Name, New: pin.Revision})
	}
	return updates, nil
}

// superfluous returns the environment's unneeded pins, owner refs and claims, sorted. An owner ref is needed if it belongs
// to the desired head, or to another branch for which alive is true.
func superfluous(
	environment, desired string, refs map[string]string, required []Pin, now time.Time, alive func(owner) (bool, error),
) ([]string, error) {
	requires := map[string]bool{}
	for _, pin := range required {
		requires[pin.Name] = true
	}
	needed := maps.Clone(requires)
	var unneeded []string
	for ref := range refs {
		o, isOwner := parseOwner(ref)
		if !isOwner || !inEnvironment(environment, o.pin) {
			continue
		}
		inUse := refs[desired] == o.revision && requires[o.pin]
		if o.branch != desired {
			var err error
			if inUse, err = alive(o); err != nil {
				return nil, err
			}
		}
		if inUse {
			needed[o.pin] = true
		} else {
			unneeded = append(unneeded, ref)
		}
	}
	for ref := range refs {
		if pin, until, ok := parseClaim(ref); ok && inEnvironment(environment, pin) {
			if now.Before(until) {
				needed[pin] = true
			} else {
				unneeded = append(unneeded, ref)
			}
		}
	}
	for ref := range refs {
		if pin, ok := strings.CutPrefix(ref, Pins); ok && inEnvironment(environment, pin) && !needed[pin] {
			unneeded = append(unneeded, ref)
		}
	}
	slices.Sort(unneeded)
	return unneeded, nil
}
