package release

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A state is an environment at one desired commit.
type state struct {
	*observed.State
	environment string
	commit      *gitstate.Snapshot
	graph       *selection.Graph
	origins     origin.Set
	// promoted is set if a promotion has ever changed the environment.
	promoted bool
}

func newState(name string, commit *gitstate.Snapshot, units *observed.State) *state {
	last, _ := origin.RecordsAt(commit).Last() // an invalid record leads to no source
	return &state{State: units, environment: name, commit: commit, graph: selection.OfState(units),
		origins: new(origin.Reader).At(commit, units, nil), promoted: last != nil}
}

func (s Search) present() *state { return newState(s.View.Environment, s.View.Desired, s.View.State) }

func plane(ref string, commit *gitstate.Snapshot) observed.Plane {
	return observed.Plane{Ref: ref, Revision: commit.Revision(), Tree: commit}
}

// A history walks back through the states of an environment. It remembers enough of the later states to say whether the visited one
// was deployed or rolled back.
type history struct {
	Search
	scope   scope
	files   *inputs.Comparer
	renames references.Renames
	// last is the state that was visited last.
	last *state
	// documents is the set of the blob IDs of all visited Units. changes counts the changes of each Unit.
	documents map[string]bool
	changes   map[string]int
	// proofs caches undeployed while the Units stay the same.
	proofs map[string][]string
	// rollbacks are the visited rollbacks whose targets the walk has not reached yet, newest first.
	rollbacks []rollback
}

// A rollback is a rollback commit with the state that it produced.
type rollback struct {
	holds.Rollback
	result *state
}

func (s Search) newHistory() *history {
	return &history{Search: s, scope: s.newScope(), files: s.Reader.NewComparer(), renames: references.RenamesIn(s.View.State),
		documents: map[string]bool{}, changes: map[string]int{}, proofs: map[string][]string{}}
}

// maxBatch limits the states that are read ahead.
const maxBatch = 256

// walk visits the states, newest first, until visit returns false. It reads them in growing batches, so that a shallow clone fetches
// the source commits of many states in one request.
func (h *history) walk(ctx context.Context, visit func(*state) (more bool, err error)) error {
	batch := []*state{h.present()}
	for len(batch) > 0 {
		commits := h.sourceCommits(batch)
		h.Reader.Store.Remote.Expect(func() []string { return commits })
		for _, at := range batch {
			if err := h.advance(ctx, at); err != nil {
				return err
			}
			if more, err := visit(at); err != nil || !more {
				return err
			}
		}
		var err error
		if batch, err = h.before(ctx, h.last, min(4*len(batch), maxBatch)); err != nil {
			return err
		}
	}
	return nil
}

// before reads up to limit states that precede a state. It follows first parents, because a merge's other parent is only its candidate.
// It skips unreadable states, which can be neither promoted nor restored.
func (h *history) before(ctx context.Context, at *state, limit int) (states []*state, err error) {
	parents := at.commit.Parents()
	if len(parents) == 0 {
		return nil, nil
	}
	err = h.Reader.Store.History.Walk(ctx, parents[0], func(commit *gitstate.Snapshot) (bool, error) {
		if commit.Revision() != parents[0] {
			return true, nil
		}
		if units, err := observed.Next(at.State, plane(at.Desired.Ref, commit), at.Observed); err == nil {
			units.Environment = at.environment
			at = newState(at.environment, commit, units)
			states = append(states, at)
		}
		parents = commit.Parents()
		return len(parents) > 0 && len(states) < limit, nil
	})
	return states, err
}

// sourceCommits returns the commits of this repository from which the named Units of some states take their files.
func (h *history) sourceCommits(states []*state) (commits []string) {
	seen := map[string]bool{}
	for _, at := range states {
		for _, name := range at.Names() {
			u := at.Unit(name)
			if !seen[u.Blob] && h.scope.covers(name) && at.Roots.SourceRepository(u) == "." {
				commits = append(commits, u.SourceRevision())
			}
			seen[u.Blob] = true
		}
	}
	return commits
}

// advance moves the walk to the next older state.
func (h *history) advance(ctx context.Context, at *state) error {
	changed := at.Names()
	if h.last != nil {
		changed = observed.ChangedUnits(at.commit, h.last.commit)
		found, err := holds.RollbackBetween(ctx, h.Reader.Store, at.commit, h.last.commit)
		if err != nil {
			return err
		}
		if found != nil {
			h.rollbacks = append(h.rollbacks, rollback{*found, h.last})
		}
	}
	for _, name := range changed {
		h.changes[name]++
		if u := at.Unit(name); u != nil {
			h.documents[u.Blob] = true
		}
	}
	h.rollbacks = slices.DeleteFunc(h.rollbacks, func(r rollback) bool { return r.Restores(at.commit) })
	h.last = at
	return nil
}

// withdrawal returns a later rollback that took some Units of the visited state back to an earlier version, and those Units.
func (h *history) withdrawal(ctx context.Context, at *state, units []string) (*rollback, []string) {
	for _, r := range h.rollbacks {
		withdrawn := slices.DeleteFunc(h.changed(ctx, at, r.result, units), func(name string) bool {
			return !slices.ContainsFunc(r.Units, func(restored string) bool { return h.renames.Of(restored) == name })
		})
		if len(withdrawn) > 0 {
			return &r, withdrawn
		}
	}
	return nil, nil
}
