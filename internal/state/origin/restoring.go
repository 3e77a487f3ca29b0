package origin

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// Restoring reports whether a Unit's next run deploys its rollback, or follows that of another service, and nothing else. Such a run
// needs no review. The result is false again once the Unit has had one complete, successful run after the rollback, even if the
// hold stays.
func (s Set) Restoring(ctx context.Context, unit string) (bool, error) {
	if s.follows(ctx, unit) {
		return true, nil
	}
	h := s.Hold(unit)
	if !h.Restored() {
		return false, nil
	}
	from := h.lastRollback().From
	if s.desired.Revision() == from { // the hold is pushed first, and the rollback commit has not followed yet
		return false, nil
	}
	if !s.asRestored(ctx, unit, map[string]bool{}) {
		return false, nil
	}
	status, err := s.state.Status(unit)
	if err != nil || status.Condition != observed.Ready {
		return false, err
	}
	receipt, err := s.state.Receipt(unit)
	if err != nil {
		return false, err
	}
	if receipt == nil || receipt.Deployment.Deferred != "" {
		return true, nil
	}
	// The rollback is still to be deployed if the last Receipt is for a commit from before it.
	return s.reader.History.IsAncestor(ctx, receipt.DesiredRevision, from)
}

// asRestored reports whether a Unit still has the document that its rollback restored. A value from a producer may differ, provided
// that the producer is as restored too. known caches the answers, and stops the recursion in a cycle.
func (s Set) asRestored(ctx context.Context, unit string, known map[string]bool) bool {
	if restored, seen := known[unit]; seen {
		return restored
	}
	known[unit] = false
	u := s.state.Unit(unit)
	h := s.Hold(unit)
	switch {
	case u == nil, u.Metadata.Deletion != nil, !h.Restored():
	case h.RolledBack: // it is frozen, so only a value from another environment or service can have changed it
		known[unit] = !s.tookSharedValue(ctx, u)
	default: // documents may have edited it since
		known[unit] = s.equalsRestored(ctx, u, known)
	}
	return known[unit]
}

// equalsRestored implements asRestored for a Unit that is not frozen, by comparing its document with the one at the rollback's
// target.
func (s Set) equalsRestored(ctx context.Context, u *observed.Unit, known map[string]bool) bool {
	restored, restoredRecord := s.restoredSpec(ctx, u)
	if restored == nil || !slices.Equal((&resource.Unit{Kind: u.Kind, Spec: restored}).Producers(), u.Producers()) {
		return false
	}
	if restoredRecord == nil {
		restoredRecord = s.derived(ctx, u)
	}
	present := s.References(ctx, u)
	return restoredRecord.EqualExcept(restored, u.Spec, func(ref *expression.Reference) bool {
		follows := present.Has(ref) && s.LinkOf(ctx, u, ref) == Restored
		return follows && s.hasCurrentValue(u, ref) && s.asRestored(ctx, ref.Unit, known)
	})
}

// hasCurrentValue reports whether a field of a Unit has the value in its producer's Receipt.
func (s Set) hasCurrentValue(u *observed.Unit, ref *expression.Reference) bool {
	receipt, _ := s.state.Receipt(ref.Unit) // the producer's status reports an invalid one
	if receipt == nil {
		return false
	}
	current, err := ref.ValueIn(receipt.Result)
	if err != nil {
		return false
	}
	taken, err := u.Spec.At(ref.At)
	return err == nil && document.Equal(current, taken)
}

// restoredSpec returns a restored Unit's spec and reference record at the target of its last rollback, with the present names. The
// spec is nil if it cannot be read.
func (s Set) restoredSpec(ctx context.Context, u *observed.Unit) (*document.Node, references.Record) {
	target, err := s.reader.History.Tree(ctx, s.Hold(u.Name).lastRollback().Target)
	if err != nil {
		return nil, nil
	}
	for _, name := range append([]string{u.Name}, u.Metadata.FormerNames()...) {
		if then := observed.UnitIn(target, name); then != nil {
			renames := references.RenamesIn(s.state)
			return renames.Spec(then.Kind, then.Spec), renames.Record(references.Read(target, name, then.Spec))
		}
	}
	return nil, nil
}

// unitAt returns a Unit at a desired commit, or nil if it cannot be read there.
func (s Set) unitAt(ctx context.Context, revision, unit string) *resource.Unit {
	tree, err := s.reader.History.Tree(ctx, revision)
	if err != nil {
		return nil
	}
	return observed.UnitIn(tree, unit)
}
