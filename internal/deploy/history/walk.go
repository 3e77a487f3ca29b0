package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A Walk goes back through the states of an environment, once. It remembers enough of the later states to say whether the visited one
// was deployed or rolled back.
type Walk struct {
	history *History
	present *State
	scope   Scope
	files   FileComparer
	renames references.Renames
	// last is the state that was visited last.
	last *State
	// documents is the set of the blob IDs of all visited Units. changes counts the changes of each Unit.
	documents map[string]bool
	changes   map[string]int
	// ages numbers the visited commits from 0.
	ages map[string]int
	// proofs caches Undeployed while the Units stay the same.
	proofs map[string][]string
	// rollbacks are the visited rollbacks whose targets the walk has not reached yet, newest first.
	rollbacks []rollback
}

// A rollback is a rollback commit with the state that it produced.
type rollback struct {
	holds.Rollback
	result *State
}

// Walk starts a walk at head, the desired commit of the present state.
func (h *History) Walk(head *gitstate.Snapshot, scope Scope, files FileComparer) *Walk {
	return &Walk{history: h, present: NewState(head, h.state), scope: scope, files: files, renames: references.RenamesIn(h.state),
		documents: map[string]bool{}, changes: map[string]int{}, ages: map[string]int{}, proofs: map[string][]string{}}
}

// maxBatch limits the states that are read ahead.
const maxBatch = 256

// Each visits the states, newest first, until visit returns false. It reads them in growing batches, so that a shallow clone fetches
// the source commits of many states in one request.
func (w *Walk) Each(ctx context.Context, visit func(*State) (more bool, err error)) error {
	batch := []*State{w.present}
	for len(batch) > 0 {
		w.history.store.Remote.ExpectSources(w.sourceCommits(batch))
		for _, at := range batch {
			if err := w.advance(ctx, at); err != nil {
				return err
			}
			if more, err := visit(at); err != nil || !more {
				return err
			}
		}
		var err error
		if batch, err = w.before(ctx, w.last, min(4*len(batch), maxBatch)); err != nil {
			return err
		}
	}
	return nil
}

// before reads up to limit states that precede a state. It follows first parents, because a merge's other parent is only its candidate.
// It skips unreadable states, which can be neither promoted nor restored.
func (w *Walk) before(ctx context.Context, at *State, limit int) (states []*State, err error) {
	parents := at.Commit.Parents()
	if len(parents) == 0 {
		return nil, nil
	}
	err = w.history.store.History.Walk(ctx, parents[0], func(commit *gitstate.Snapshot) (bool, error) {
		if commit.Revision() != parents[0] {
			return true, nil
		}
		if units, err := observed.Next(at.State, observed.PlaneOf(at.Desired.Ref, commit), at.Observed); err == nil {
			units.Environment = at.Environment
			at = NewState(commit, units)
			states = append(states, at)
		}
		parents = commit.Parents()
		return len(parents) > 0 && len(states) < limit, nil
	})
	return states, err
}

// sourceCommits returns the commits of this repository from which the named Units of some states take their files. They are only
// prefetched, so the present Stacks decide which repository a Unit uses. Decoding those of every state would cost more than the walk.
func (w *Walk) sourceCommits(states []*State) (commits []string) {
	seen := map[string]bool{}
	for _, at := range states {
		for _, name := range at.Names() {
			u := at.Unit(name)
			if !seen[u.Blob] && w.scope.Covers(name) && w.present.Roots.SourceRepository(u) == "." {
				commits = append(commits, u.SourceRevision())
			}
			seen[u.Blob] = true
		}
	}
	return commits
}

// advance moves the walk to the next older state.
func (w *Walk) advance(ctx context.Context, at *State) error {
	changed := at.Names()
	if w.last != nil {
		changed = observed.ChangedUnits(at.Commit, w.last.Commit)
		found, err := holds.RollbackBetween(ctx, w.history.store, at.Commit, w.last.Commit)
		if err != nil {
			return err
		}
		if found != nil {
			w.rollbacks = append(w.rollbacks, rollback{*found, w.last})
		}
	}
	for _, name := range changed {
		w.changes[name]++
		if u := at.Unit(name); u != nil {
			w.documents[u.Blob] = true
		}
	}
	w.rollbacks = slices.DeleteFunc(w.rollbacks, func(r rollback) bool { return r.Restores(at.Commit) })
	w.ages[at.Commit.Revision()] = len(w.ages)
	w.last = at
	return nil
}

// RolledBack returns a later rollback that took some Units of the visited state back to an earlier version, and those Units.
func (w *Walk) RolledBack(ctx context.Context, at *State, units []string) (*holds.Rollback, []string) {
	for _, r := range w.rollbacks {
		if withdrawn := w.withdrawnBy(ctx, r, at, units); len(withdrawn) > 0 {
			return &r.Rollback, withdrawn
		}
	}
	return nil, nil
}

// withdrawnBy returns those of some Units of a state to which a later rollback gave another version.
func (w *Walk) withdrawnBy(ctx context.Context, r rollback, at *State, units []string) []string {
	return slices.DeleteFunc(w.changed(ctx, at, r.result, units), func(name string) bool {
		return !slices.ContainsFunc(r.Units, func(restored string) bool { return w.renames.Of(restored) == name })
	})
}

// changed returns the present names of those of some Units that have different versions in two states. A new output is no new version
// of its consumer if the producer is compared too, or belongs to another service.
func (w *Walk) changed(ctx context.Context, a, b *State, units []string) (names []string) {
	for _, name := range units {
		name = w.renames.Of(name)
		if !w.same(ctx, w.unitIn(a, name), w.unitIn(b, name), b, units) {
			names = append(names, name)
		}
	}
	return lists.Union(names)
}

// same is the comparison of changed for one Unit. is belongs to the state at. Either document may be nil.
func (w *Walk) same(ctx context.Context, was, is *observed.Unit, at *State, compared []string) bool {
	if was == nil || is == nil {
		return was == is
	}
	if was.Blob == is.Blob {
		return true
	}
	return w.comparer(is, at, compared).Same(ctx, VersionOf(was.Unit), VersionOf(is.Unit))
}

// comparer returns the Comparer of changed for a Unit of a state.
func (w *Walk) comparer(u *observed.Unit, at *State, compared []string) Comparer {
	return Comparer{Files: w.files, Environment: at.Environment, References: at.outputsRead(u, compared), Identity: ByDefinition, Renames: w.renames}
}

// unitIn returns the Unit of a state that now has the given name, or nil if it is missing or being deleted.
func (w *Walk) unitIn(at *State, name string) *observed.Unit {
	for _, candidate := range append([]string{name}, w.present.FormerNames(name)...) {
		if u := at.Unit(candidate); u != nil && u.Metadata.Deletion == nil {
			return u
		}
	}
	return nil
}
