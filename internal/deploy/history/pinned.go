package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// In this file the History ends in the pinned state, which is the state that a promotion was planned with. The environment may withdraw
// its versions while the promotion waits for its approval.

// A Withdrawal says that a Unit has gone back to a version older than the pinned one.
type Withdrawal struct {
	Unit string
	// Rollback is nil for a revert.
	Rollback *holds.Rollback

	pinned Version
	// same compares the part of the version that was withdrawn.
	same func(a, b Version) bool
}

// In reports whether a desired commit has the version that was withdrawn.
func (w Withdrawal) In(commit *gitstate.Snapshot) bool {
	return w.same(w.pinned, versionIn(commit, w.Unit))
}

// WithdrawnSince returns the withdrawals of some Units between the desired commits since and head: first the rollbacks, newest first,
// and then the reverts. It leaves out the Units that have the pinned version again.
func (h *History) WithdrawnSince(ctx context.Context, files FileComparer, since string, head *gitstate.Snapshot, units []string) ([]Withdrawal, error) {
	found, err := h.rolledBack(ctx, files, since, head, units)
	if err != nil {
		return nil, err
	}
	others := slices.DeleteFunc(slices.Clone(units), func(name string) bool {
		u := h.state.Unit(name)
		unchanged := u == nil || u.Blob == blobOf(head, name)
		return unchanged || slices.ContainsFunc(found, func(w Withdrawal) bool { return w.Unit == name })
	})
	if len(others) == 0 || since == head.Revision() {
		return found, nil
	}
	reverted, err := h.reverted(ctx, files, since, head, others)
	return append(found, reverted...), err
}

func (h *History) rolledBack(ctx context.Context, files FileComparer, since string, head *gitstate.Snapshot, units []string) (found []Withdrawal, err error) {
	rollbacks, err := holds.RollbacksSince(ctx, h.store, head, since)
	if err != nil {
		return nil, err
	}
	c := Comparer{Files: files, Environment: h.state.Environment, Identity: ByDefinition}
	same := func(a, b Version) bool { return c.Same(ctx, a, b) }
	for _, rollback := range rollbacks {
		kept, err := h.precedesTarget(ctx, rollback)
		if err != nil {
			return nil, err
		}
		if kept {
			continue
		}
		for _, name := range rollback.Units {
			w := Withdrawal{Unit: name, Rollback: &rollback, pinned: h.Current(name), same: same}
			if slices.Contains(units, name) && !w.In(rollback.Commit) && !w.In(head) {
				found = append(found, w)
			}
		}
	}
	return found, nil
}

// precedesTarget reports whether a rollback restored the pinned state or a later one, and so does not withdraw it.
func (h *History) precedesTarget(ctx context.Context, rollback holds.Rollback) (bool, error) {
	target, err := h.store.ResolveIn(ctx, rollback.Commit.Revision(), rollback.Target)
	if err != nil {
		return false, err
	}
	return h.store.History.IsAncestor(ctx, h.state.Desired.Revision, target)
}

func (h *History) reverted(ctx context.Context, files FileComparer, since string, head *gitstate.Snapshot, units []string) (found []Withdrawal, err error) {
	state := h.state
	now, err := observed.Next(state, observed.PlaneOf(state.Desired.Ref, head), state.Observed)
	if err != nil {
		return nil, err
	}
	renames := references.RenamesIn(now)
	commits, err := h.commitsSince(ctx, since, head)
	if err != nil {
		return nil, err
	}
	for _, name := range units {
		pinned := h.Current(name)
		c := Comparer{Files: files, Environment: state.Environment, References: references.Read(state.Desired.Tree, name, state.Unit(name).Spec)}
		for _, a := range c.releasedAspects(ctx, state) {
			if renames.Of(name) == name { // reverting a new Unit removes it
				a.Undoes = func(_, _ Version) bool { return true }
			}
			returned, err := h.returnedIn(ctx, commits, name, a)
			if err != nil {
				return nil, err
			}
			if returned {
				found = append(found, Withdrawal{Unit: name, pinned: pinned, same: a.Same})
			}
		}
	}
	return found, nil
}

// commitsSince returns the desired commits from head back to since, including both. It leaves out the candidates of merges.
func (h *History) commitsSince(ctx context.Context, since string, head *gitstate.Snapshot) (commits []*gitstate.Snapshot, err error) {
	read := h.store.History.Reader(ctx, head.Revision())
	at := head
	for at.Revision() != since && len(at.Parents()) > 0 {
		commits = append(commits, at)
		if at, err = read(at.Parents()[0]); err != nil {
			return nil, err
		}
	}
	return append(commits, at), nil
}

// returnedIn reports whether one of some commits, which are sorted from new to old, gave a Unit a version from before the pinned one.
// Only those count that follow the last commit with the pinned version.
func (h *History) returnedIn(ctx context.Context, commits []*gitstate.Snapshot, unit string, a VersionPart) (bool, error) {
	pinned := h.Current(unit)
	var later []Version
	for i, at := range commits[:len(commits)-1] {
		before := commits[i+1]
		if !differs(at, before, unit) {
			continue
		}
		v := versionIn(at, unit)
		if a.Same(pinned, v) {
			break
		}
		if !a.Same(v, versionIn(before, unit)) {
			later = append(later, v)
		}
	}
	if len(later) == 0 {
		return false, nil
	}
	earlier, err := h.versionsOf(ctx, unit)
	if err != nil {
		return false, err
	}
	return newTimeline(slices.Concat(later, earlier), pinned, a).returned(), nil
}
