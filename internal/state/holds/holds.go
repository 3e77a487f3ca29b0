// Package holds keeps what a rollback brought back: while an environment is held, no run applies documents that would change
// the Units which went back, until somebody lifts the hold. A hold lies on a branch of its own, which other implementations never
// read, so the desired state of an environment is what it is without.
package holds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// file is what the branch holds.
const file = "hold.json"

// A Hold says that a rollback counts until it is lifted.
type Hold struct {
	// Desired is the branch whose environment is held.
	Environment string `json:"environment"`
	Desired     string `json:"desiredRef"`
	// From is the desired commit that was rolled back, Target the one that the rollback went back to.
	From   string `json:"fromDesiredRevision"`
	Target string `json:"targetDesiredRevision"`
	Reason string `json:"reason"`
	// Units are those whose documents the rollback changed, sorted.
	Units []string `json:"units"`
	// Unchanged are the other Units that it covered, whose documents already were the earlier ones.
	Unchanged []string `json:"unchangedUnits"`
	// Tree is the tree of the candidate that proposes the rollback, "" for one that was published directly. Such a hold begins when
	// the candidate is merged.
	Tree string `json:"candidateTree"`
	// At is when the rollback was made, By who or which run made it.
	At time.Time `json:"at"`
	By string    `json:"by"`
	// Revision is the head of the hold branch, "" for an implied hold.
	Revision string
	// shadowed is set if that head is the hold of a later rollback that is not merged yet.
	shadowed bool
}

// Ref is the branch of the hold on a desired branch, both by their short names.
func Ref(desired string) string {
	if name, ok := strings.CutPrefix(desired, "gitopsctr/desired/"); ok {
		return "gitopsctr/holds/" + name
	}
	return "gitopsctr/holds/refs/" + desired
}

// Read takes the hold out of the head of its branch; nil when there is none.
func Read(head *gitstate.Snapshot) (*Hold, error) {
	if head == nil || head.Revision() == "" {
		return nil, nil
	}
	data, err := head.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the hold at %s: %w", head.Revision(), err)
	}
	n, err := document.Decode(file, data)
	if err != nil {
		return nil, fmt.Errorf("read the hold at %s: %w", head.Revision(), err)
	}
	h := document.As[Hold](n)
	if h.Tree == liftedTree {
		return nil, nil
	}
	h.Revision = head.Revision()
	return &h, nil
}

func (h *Hold) encode() []byte {
	record := *h
	record.At = h.At.UTC()
	return document.EncodeJSON(document.From(record).With("schema", document.NewInt(1)))
}

// Place publishes a hold. Units that an earlier hold keeps stay held. It also returns that earlier hold, or nil, as it was at
// the time of the push.
func Place(ctx context.Context, store *gitstate.Store, h *Hold) (placed, earlier *Hold, err error) {
	result, err := store.Publisher.Update(ctx, Ref(h.Desired), func(current *gitstate.Snapshot) ([]gitstate.Change, error) {
		earlier, _ = Read(current) // an unreadable hold is replaced
		return h.After(earlier).commit(), nil
	})
	if err != nil {
		return nil, nil, fmt.Errorf("hold %s: %w", h.Environment, err)
	}
	placed, err = Read(result.After)
	return placed, earlier, err
}

// Lift takes a hold away, unless another one has taken its place.
func Lift(ctx context.Context, store *gitstate.Store, h *Hold) error {
	if recorded, err := recordLift(ctx, store, h); recorded || err != nil {
		return err
	}
	err := store.Publisher.Push(ctx, []gitstate.RefUpdate{{Ref: Ref(h.Desired), Expected: h.Revision}})
	var push *transport.PushError
	if errors.As(err, &push) && push.Kind == transport.Moved {
		if heads, err := store.Remote.Fetch(ctx, Ref(h.Desired)); err == nil && heads[Ref(h.Desired)] == nil {
			return nil // somebody else has just lifted it
		}
		return fmt.Errorf("the hold on %s was changed by another run; check its status: %w", h.Environment, err)
	}
	return err
}

// InForce returns the hold that applies at a desired commit, or nil. A proposed rollback takes effect when it is merged; until then
// the hold before it applies.
func InForce(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot, desired string) (*Hold, error) {
	for at := head; ; {
		h, err := Read(at)
		if h == nil || err != nil {
			return nil, err
		}
		if began, err := h.began(ctx, store, desired); began || err != nil {
			h.Revision, h.shadowed = head.Revision(), at != head
			return h, err
		}
		if len(at.Parents()) == 0 {
			return nil, nil
		}
		if at, err = store.SourceSnapshot(ctx, at.Parents()[0]); err != nil {
			return nil, err
		}
	}
}

// began reports whether the rollback was published directly, or its tree is in the history of a desired commit.
func (h *Hold) began(ctx context.Context, store *gitstate.Store, desired string) (bool, error) {
	if h.Tree == "" || desired == "" {
		return h.Tree == "", nil
	}
	merged := false
	err := store.History.Walk(ctx, desired, func(s *gitstate.Snapshot) (bool, error) {
		merged = s.TreeID() == h.Tree && s.Revision() != h.Target
		return !merged && s.Revision() != h.From, nil
	})
	if err != nil {
		return false, fmt.Errorf("look for the merge of the rollback of %s: %w", h.Environment, err)
	}
	return merged, nil
}

// Replace exchanges a hold for another, or lifts it if next is nil. A hold that another run has placed since stays.
func Replace(ctx context.Context, store *gitstate.Store, h, next *Hold) error {
	if next == nil {
		return Lift(ctx, store, h)
	}
	_, err := store.Publisher.Update(ctx, Ref(h.Desired), func(current *gitstate.Snapshot) ([]gitstate.Change, error) {
		if current.Revision() != h.Revision {
			return nil, nil
		}
		return next.commit(), nil
	})
	return err
}

// Release removes Units from a hold, and lifts it with the last one.
func Release(ctx context.Context, store *gitstate.Store, h *Hold, units []string) error {
	if len(units) == 0 || h.shadowed {
		return nil
	}
	next := *h
	next.Units = slices.DeleteFunc(slices.Clone(h.Units), func(name string) bool { return slices.Contains(units, name) })
	if len(next.Units) == 0 {
		return Lift(ctx, store, h)
	}
	return Replace(ctx, store, h, &next)
}

func (h *Hold) commit() []gitstate.Change {
	return []gitstate.Change{{Message: "Hold " + h.Environment + ": " + h.Reason, Edits: []gitstate.Edit{{Path: file, Content: h.encode()}}}}
}

// Keeps are the Units among those named that the hold keeps, sorted.
func (h *Hold) Keeps(units []string) []string {
	var out []string
	for _, name := range units {
		if slices.Contains(h.Units, name) {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

// Restores reports whether the rollback covered a Unit.
func (h *Hold) Restores(unit string) bool {
	return slices.Contains(h.Units, unit) || slices.Contains(h.Unchanged, unit)
}

// After returns the hold together with the Units of an earlier one, which may be nil.
func (h *Hold) After(earlier *Hold) *Hold {
	next := *h
	if earlier != nil {
		next.Units, next.Unchanged = union(h.Units, earlier.Units), union(h.Unchanged, earlier.Unchanged)
	}
	return &next
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// Text says what is held since when and why.
func (h *Hold) Text() string {
	by := cmp.Or(h.By, "an unknown user")
	return fmt.Sprintf("%s was rolled back to %s by %s on %s (%s): until the hold is lifted nothing is applied that changes %s",
		h.Environment, h.Target[:min(12, len(h.Target))], by, h.At.UTC().Format("2006-01-02 15:04 UTC"), h.Reason, wording.Some(h.Units, 5))
}
