package pins

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A Keeper keeps the pins of one environment.
type Keeper struct {
	Store       *gitstate.Store
	Environment string
	// Now tells which claims have expired.
	Now func() time.Time
	// Lost is told of commits that a desired tree names and that nobody has any more; they cannot be pinned.
	Lost func(Pin)

	candidates map[string]bool // by commit, whether they may still be merged
}

// A ConflictError tells that a pin points to another commit than its name says. Nothing that keeps to the rules writes that.
type ConflictError struct{ Ref, Revision, Want string }

func (e *ConflictError) Error() string {
	return fmt.Sprintf("the branch %s is at %s, not at %s as its name says: somebody moved it; put it back, or delete it", e.Ref, e.Revision, e.Want)
}

// With are the updates that go with the publication of a commit on a branch, desired or candidate, whose tree needs these pins:
// the pins that are missing, the owner refs of this publication in place of those of the commit that it replaces, and a new lock
// (chapter E 9). None are needed where there are no pins and never were.
//
// The server reads all branches for every push, of a Receipt too. A run that publishes its desired branch ten times must not leave
// ten times as many for it.
func (k *Keeper) With(ctx context.Context, branch, revision string, required []Pin) ([]gitstate.RefUpdate, error) {
	refs, err := k.Store.Branches(ctx, "")
	if err != nil {
		return nil, err
	}
	lock := Locks + escape(branch)
	if len(required) == 0 && refs[lock] == "" {
		return nil, nil
	}
	var updates []gitstate.RefUpdate
	add := func(ref, at string) error {
		switch refs[ref] {
		case at:
			return nil
		case "":
			updates = append(updates, gitstate.RefUpdate{Ref: ref, New: at})
			return nil
		}
		return &ConflictError{Ref: ref, Revision: refs[ref], Want: at}
	}
	required, err = k.secured(ctx, refs, required)
	if err != nil {
		return nil, err
	}
	for _, pin := range required {
		if err := add(Pins+pin.Name, pin.Revision); err != nil {
			return nil, err
		}
		if err := add(ownerRef(branch, revision, pin.Name), pin.Revision); err != nil {
			return nil, err
		}
	}
	for _, ref := range slices.Sorted(maps.Keys(refs)) {
		if o, isOwner := parseOwner(ref); isOwner && o.branch == branch && o.revision == refs[branch] &&
			o.revision != revision && of(k.Environment, o.pin) {
			updates = append(updates, gitstate.RefUpdate{Ref: ref, Expected: refs[ref]})
		}
	}
	sum := sha256.Sum256([]byte(branch + "\x00" + revision)) // another one for each publication
	fence, err := k.Store.EmptyCommit(ctx, "publication fence "+hex.EncodeToString(sum[:16]))
	if err != nil {
		return nil, err
	}
	return append(updates, gitstate.RefUpdate{Ref: lock, New: fence.Revision(), Expected: refs[lock]}), nil
}

// secured are the pins whose commits the remote has or will be sent.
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
			if known, err = k.Store.Secure(ctx, pin.Revision); err != nil {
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
