package history

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A State is an environment at one desired commit.
type State struct {
	*observed.State
	Commit  *gitstate.Snapshot
	Graph   *selection.Graph
	Origins origin.Set
	// Promoted is set if a promotion has ever changed the environment.
	Promoted bool
}

// NewState returns the State of a desired commit, given its Units.
func NewState(commit *gitstate.Snapshot, units *observed.State) *State {
	last, _ := origin.RecordsAt(commit).Last() // an invalid record leads to no source
	return &State{State: units, Commit: commit, Graph: selection.OfState(units),
		Origins: new(origin.Reader).At(commit, units, nil), Promoted: last != nil}
}

// outputsRead returns the references of a Unit to the outputs of some Units, and to those of other services.
func (s *State) outputsRead(u *observed.Unit, producers []string) (read references.Record) {
	for _, ref := range s.Origins.Recorded(u) {
		if ref.Kind == expression.FromReceipt && (slices.Contains(producers, ref.Unit) || !s.Graph.SameService(u.Name, ref.Unit)) {
			read = append(read, ref)
		}
	}
	return read
}

// A Scope names the Units and Stacks whose history is read. An empty one covers all.
type Scope []string

// Covers reports whether the scope names a Unit or its Stack.
func (s Scope) Covers(unit string) bool {
	return len(s) == 0 || slices.Contains(s, unit) || slices.Contains(s, resource.StackOf(unit))
}

// Named returns the desired and the waiting Units that the scope covers, apart from those that are being deleted.
func (s Scope) Named(at *observed.State) []string {
	return slices.DeleteFunc(lists.Union(at.Names(), at.Blocks.Units()), func(name string) bool {
		deleting := at.Unit(name) != nil && at.Unit(name).Metadata.Deletion != nil
		return deleting || !s.Covers(name)
	})
}

// WithFormerNames returns the scope together with the names that its Units had before their renames.
func (s Scope) WithFormerNames(present *observed.State) Scope {
	if len(s) == 0 {
		return s
	}
	all := slices.Clone(s)
	for _, name := range s.Named(present) {
		all = append(all, present.FormerNames(name)...)
	}
	return all
}
