package pins

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A Keeper creates and removes the pins of one environment.
type Keeper struct {
	Store       *gitstate.Store
	Environment string
	// Now decides which claims have expired.
	Now func() time.Time
	// Lost is called for each required commit that exists nowhere and cannot be pinned.
	Lost func(Pin)

	candidates map[string]bool // by commit, whether they may still be merged
}

// A ConflictError reports a pin that was moved away from the commit in its name.
type ConflictError struct{ Ref, Revision, Want string }

func (e *ConflictError) Error() string {
	return fmt.Sprintf("the branch %s is at %s, not at %s as its name requires; reset or delete it", e.Ref, e.Revision, e.Want)
}

// ForPublication returns the refs to push atomically with a commit of a desired or candidate branch: missing pins, the
// commit's owner refs and a new lock. The owner refs of the previous commit are deleted, because every ref slows down every
// later push. The fallback is a single retaining lock.
func (k *Keeper) ForPublication(ctx context.Context, branch, revision string, required []Pin) (gitstate.AdditionalRefs, error) {
	var none gitstate.AdditionalRefs
	refs, err := k.Store.Remote.Branches(ctx, "")
	if err != nil || len(required) == 0 && refs[lockRef(branch)] == "" {
		return none, err
	}
	if required, err = k.secured(ctx, refs, required); err != nil {
		return none, err
	}
	var updates []gitstate.RefUpdate
	for _, pin := range required {
		for _, ref := range []string{Pins + pin.Name, ownerRef(branch, revision, pin.Name)} {
			if refs[ref] == "" {
				updates = append(updates, gitstate.RefUpdate{Ref: ref, New: pin.Revision})
			} else if refs[ref] != pin.Revision {
				return none, &ConflictError{Ref: ref, Revision: refs[ref], Want: pin.Revision}
			}
		}
	}
	for _, ref := range slices.Sorted(maps.Keys(refs)) {
		if o, isOwner := parseOwner(ref); isOwner && o.branch == branch && o.revision == refs[branch] &&
			o.revision != revision && of(k.Environment, o.pin) {
			updates = append(updates, gitstate.RefUpdate{Ref: ref, Expected: refs[ref]})
		}
	}
	plain, err := k.newLock(ctx, refs, branch, revision, nil)
	if err != nil {
		return none, err
	}
	retaining, err := k.newLock(ctx, refs, branch, revision, required)
	return gitstate.AdditionalRefs{Updates: append(updates, plain), Fallback: []gitstate.RefUpdate{retaining}}, err
}

// secured returns the pins whose commits the remote has or will be sent, and reports the others as lost.
func (k *Keeper) secured(ctx context.Context, refs map[string]string, required []Pin) ([]Pin, error) {
	have := map[string]bool{}
	for _, at := range refs {
		have[at] = true
	}
	var out []Pin
	for _, pin := range required {
		known, asked := have[pin.Revision]
		if !asked {
			var err error
			if known, err = k.Store.EnsurePushable(ctx, pin.Revision); err != nil {
				return nil, fmt.Errorf("pin the source commit %s: %w", pin.Revision, err)
			}
			have[pin.Revision] = known
			if !known && k.Lost != nil {
				k.Lost(pin)
			}
		}
		if known {
			out = append(out, pin)
		}
	}
	return out, nil
}
