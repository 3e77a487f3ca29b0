package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// finished reports whether the release of one service was deployed in its own time, which lasted until the state end. That its versions
// have passed does not show this: a rollback restores documents that have Receipts from their first deployment.
func (w *Walk) finished(ctx context.Context, c Change, end *State, units []string) (bool, error) {
	awaitsTeardown := func(u ChangedUnit) bool { return !u.To.Exists() && end.Unit(u.Name) != nil }
	if slices.ContainsFunc(c.Units, awaitsTeardown) {
		return false, nil
	}
	// A document with a new source commit has no Receipt from another time, which saves the search.
	mayRecur := c.Restoring != nil || slices.ContainsFunc(c.Units, func(u ChangedUnit) bool { return u.To.Source == nil })
	if end != w.present && !mayRecur {
		return true, nil
	}
	units = slices.DeleteFunc(slices.Clone(units), func(name string) bool { return end.Unit(name) == nil || !end.Unit(name).Reconciles() })
	then, err := w.observedAt(ctx, end, units)
	if then == nil {
		return len(units) == 0, err
	}
	for _, name := range units {
		receipt, _ := then.Receipt(name) // an unreadable record proves nothing
		attempt, _ := then.Attempt(name)
		switch {
		case end == w.present && attempt.Invalidates():
			return false, nil
		case receipt != nil && w.age(receipt.DesiredRevision) <= w.age(c.Start.Revision()):
		case then.RerunDue(name) != "":
			return false, nil
		case slices.Contains(c.UnitNames(), w.renames.Of(name)) && Receipts.lackingReceipt(then, name) != "":
			return false, nil
		}
	}
	return true, nil
}

// observedAt returns a visited state with the last observed commit before one of some Units ran for a later state, or nil.
func (w *Walk) observedAt(ctx context.Context, at *State, units []string) (*observed.State, error) {
	if at == w.present {
		return at.State, nil
	}
	isLater := func(revision string) bool { return w.age(revision) < w.age(at.Commit.Revision()) }
	then := at.State
	found, err := w.history.search(ctx, func(commit *gitstate.Snapshot) (_ string, err error) {
		if then, err = observed.Next(then, at.Desired, observed.PlaneOf(at.Observed.Ref, commit)); err != nil {
			return "", err
		}
		for _, name := range units {
			receipt, _ := then.Receipt(name) // nil if it is unreadable
			attempt, _ := then.Attempt(name)
			switch {
			case receipt == nil, // it has passed, so it was deleted or renamed since
				receipt != nil && isLater(receipt.DesiredRevision),
				attempt != nil && isLater(attempt.DesiredRevision):
				return name, nil
			}
		}
		return "", nil
	})
	if found == nil {
		return nil, err
	}
	return then, err
}

// age returns the number of states that followed a desired commit. A commit that the walk has not visited is older than all others.
func (w *Walk) age(revision string) int {
	if age, visited := w.ages[revision]; visited {
		return age
	}
	return len(w.ages)
}
