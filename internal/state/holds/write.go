package holds

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// A Branch writes the holds of one environment. Each change is applied to the current head, so runs never lose each other's holds.
type Branch struct {
	Store                   *gitstate.Store
	Queue                   *push.Queue
	Environment, DesiredRef string
	// By names the user of this run, and is "" if that is unknown.
	By string
	// Refusal is the error of every change if the rules of the environment forbid the run to write, and otherwise nil.
	Refusal error
}

// Place adds a hold. It replaces the holds with the given IDs, which earlier attempts of the same operation placed.
func (b Branch) Place(ctx context.Context, h Hold, replaces ...string) error {
	h.Environment = b.Environment
	h.DesiredRef = b.DesiredRef
	h.At = h.At.UTC()
	err := b.update(ctx, "Hold "+b.Environment+": "+h.Reason, func(current List) List {
		return current.After(Lift{IDs: append(replaces, h.ID())}).With(h)
	})
	if err != nil {
		return fmt.Errorf("hold %s: %w", b.Environment, err)
	}
	return nil
}

// Lift ends holds for the Units of a lift. Holds that have ended already are no error.
func (b Branch) Lift(ctx context.Context, lift Lift) error {
	message := trailers.WithRequester("Lift the hold on "+b.Environment, b.By)
	err := b.update(ctx, message, func(current List) List { return current.After(lift) })
	if err != nil {
		return fmt.Errorf("lift the hold on %s: %w", b.Environment, err)
	}
	return nil
}

// Reinstate undoes a lift, given the holds as they were before it.
func (b Branch) Reinstate(ctx context.Context, earlier List) error {
	err := b.update(ctx, "Reinstate the hold on "+b.Environment, func(current List) List { return current.reinstating(earlier) })
	if err != nil {
		return fmt.Errorf("reinstate the hold on %s: %w", b.Environment, err)
	}
	return nil
}

// StoreImplied writes the holds that Implied finds to the branch. Implied looks back only to the last apply, so they would be lost
// with the next one.
func (b Branch) StoreImplied(ctx context.Context) error {
	return b.update(ctx, "Hold "+b.Environment+" after its rollback", func(current List) List { return current })
}

// update applies an edit to the stored holds. The branch stays after the last lift, because its history is the record of who placed and
// lifted each hold.
func (b Branch) update(ctx context.Context, message string, edit func(List) List) error {
	if b.Refusal != nil {
		return b.Refusal
	}
	heads, err := b.Store.Remote.Fetch(ctx, b.DesiredRef, Ref(b.DesiredRef))
	if err != nil {
		return err
	}
	desired := heads[b.DesiredRef]
	implied, err := Implied(ctx, b.Store, b.DesiredRef, desired)
	if err != nil {
		return err
	}
	_, err = b.Queue.Update(ctx, Ref(b.DesiredRef), func(head *gitstate.Snapshot) ([]push.Change, error) {
		current, err := b.current(ctx, head, desired, implied)
		if err != nil {
			return nil, err
		}
		next := edit(current)
		if len(current)+len(next) == 0 {
			return nil, nil
		}
		content := b.encode(next)
		if document.BlobID(content) == head.BlobID(fileName) {
			return nil, nil
		}
		return []push.Change{{Message: message, Edits: []gitstate.Edit{{Path: fileName, Content: content}}}}, nil
	})
	return err
}

// current returns the holds that an edit starts from: the stored ones that may still apply, or else the implied ones.
func (b Branch) current(ctx context.Context, head, desired *gitstate.Snapshot, implied List) (List, error) {
	if head.Revision() == "" {
		return implied, nil
	}
	if desired == nil {
		desired = gitstate.EmptySnapshot()
	}
	return read(ctx, b.Store, head, desired.Revision(), proposed)
}

// encode returns hold.json for a list.
func (b Branch) encode(list List) []byte {
	return document.EncodeJSON(document.From(struct {
		Schema      int    `json:"schema"`
		Environment string `json:"environment"`
		DesiredRef  string `json:"desiredRef"`
		Holds       List   `json:"holds"`
	}{1, b.Environment, b.DesiredRef, append(List{}, list...)}))
}
