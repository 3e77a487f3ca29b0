package pins

import (
	"context"
	"maps"
	"slices"
)

// A retention is the content of a lock: the commits that it keeps reachable and, with LockOnly, its ledger.
type retention struct {
	commits []string
	ledger  ledger
}

// retaining returns the retention of the commits of pins.
func retaining(pins []Pin) retention {
	var r retention
	for _, pin := range pins {
		if !slices.Contains(r.commits, pin.Revision) {
			r.commits = append(r.commits, pin.Revision)
		}
	}
	return r
}

// retainReleases returns the retention of the pins, which must be pushable, and of the commits of a ledger that the remote still has.
func (k *Keeper) retainReleases(ctx context.Context, refs map[string]string, pins []Pin, l ledger) (retention, error) {
	kept := map[string]bool{}
	for _, pin := range pins {
		kept[pin.Revision] = true
	}
	others := slices.DeleteFunc(l.commits(), func(commit string) bool { return kept[commit] })
	reachable, err := k.reachable(ctx, refs, others)
	if err != nil {
		return retention{}, err
	}
	unknown := slices.DeleteFunc(slices.Clone(others), func(commit string) bool { return reachable[commit] })
	served, err := k.Store.History.Served(ctx, unknown)
	if err != nil {
		return retention{}, err
	}
	for _, commit := range others {
		if reachable[commit] || served[commit] {
			kept[commit] = true
		}
	}
	return retention{commits: slices.Sorted(maps.Keys(kept)), ledger: l.keeping(kept)}, nil
}

// storedLedger returns the ledger in the lock of the desired branch. It is empty if there is none.
func (k *Keeper) storedLedger(ctx context.Context, refs map[string]string) (ledger, error) {
	head := refs[LockRef(k.Desired)]
	if head == "" {
		return ledger{}, nil
	}
	lock, err := k.readLock(ctx, k.Desired, head)
	if err != nil {
		return nil, err
	}
	return parseLedger(lock.Message()), nil
}

// publishedLedger returns the ledger that a publication builds on. The first one starts with the sources that it replaces.
func (k *Keeper) publishedLedger(ctx context.Context, refs map[string]string) (ledger, error) {
	stored, err := k.storedLedger(ctx, refs)
	if err != nil || len(stored) > 0 || refs[k.Desired] == "" {
		return stored, err
	}
	replaced, err := k.SourcesAt(ctx, refs[k.Desired])
	return stored.after(replaced), err
}

// mergedLedger returns the ledger of a candidate that has the sources of the desired head, as it has once it is merged. It is empty if
// there is none.
func (k *Keeper) mergedLedger(ctx context.Context, refs map[string]string) (ledger, error) {
	locks, err := k.readLocks(ctx, refs)
	for _, branch := range slices.Sorted(maps.Keys(locks)) {
		if branch == k.Desired || !k.owns(locks[branch]) {
			continue
		}
		if l := parseLedger(locks[branch].Message()); l.isAt(k.Sources) {
			return l, nil
		}
	}
	return ledger{}, err
}
