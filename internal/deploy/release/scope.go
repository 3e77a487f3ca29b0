package release

import (
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A scope selects the Units that a search compares in each state.
type scope struct {
	// names are Units and Stacks of the searched environment, including former names. Empty selects all.
	names []string
	// target is the environment that is promoted to, or nil.
	target *environment.View
}

func (s Search) newScope() scope {
	given := scope{names: s.Names}
	if len(s.Names) == 0 {
		return given
	}
	own := scope{names: slices.Clone(s.Names), target: s.Target}
	if s.Target != nil {
		for _, name := range given.named(s.Target.State) {
			if u := s.Target.State.Unit(name); u != nil {
				own.names = append(own.names, suppliers(s.Target.State, u, s.View.State)...)
			}
		}
		if len(own.named(s.View.State)) == 0 { // a new service, whose counterparts have other names
			return scope{}
		}
	}
	for _, name := range own.named(s.View.State) {
		own.names = append(own.names, s.View.State.FormerNames(name)...)
	}
	return own
}

// covers reports whether the scope names a Unit or its Stack.
func (s scope) covers(unit string) bool {
	return len(s.names) == 0 || slices.Contains(s.names, unit) || slices.Contains(s.names, resource.StackOf(unit))
}

// named returns the desired and the waiting Units that the scope covers, apart from those that are being deleted.
func (s scope) named(at *observed.State) []string {
	return slices.DeleteFunc(union(at.Names(), at.Blocks.Units()), func(name string) bool {
		deleting := at.Unit(name) != nil && at.Unit(name).Metadata.Deletion != nil
		return deleting || !s.covers(name)
	})
}

// compared returns the named Units and those that belong to their release: the producers in their service and those of their
// Artifacts. For a promotion it adds the other Units that would be released with them.
func (s scope) compared(at *state) []string {
	named := s.named(at.State)
	if s.target == nil {
		return union(named, at.graph.Converge(named, selection.ConvergeOptions{Independent: true}).Units)
	}
	released := at.graph.Promotion(named, selection.PromotionOptions{Independent: s.target.Independent()}).Units
	return union(named, released, lackedBy(s.target.State, at.graph.WithProducers(named)))
}

// suppliers returns the Units of a promotion's source that give a Unit of the target its content: its counterpart, and the Units whose
// values it reads.
func suppliers(target *observed.State, u *observed.Unit, source *observed.State) (names []string) {
	if theirs := counterpart(u, source); theirs != nil {
		names = append(names, theirs.Name)
	}
	for _, read := range desired.RecordedReads(target, u) {
		if source.Unit(read.Unit) != nil {
			names = append(names, read.Unit)
		}
	}
	return names
}

// counterpart returns the Unit of another environment with the same name, or else with the same kind and directory, or nil.
func counterpart(u *observed.Unit, other *observed.State) *observed.Unit {
	own := u.Source()
	if theirs := other.Unit(u.Name); theirs != nil || own == nil {
		return theirs
	}
	for _, name := range other.Names() {
		theirs := other.Unit(name)
		if theirs.Kind == u.Kind && theirs.Source() != nil && path.Clean(theirs.Source().Path) == path.Clean(own.Path) {
			return theirs
		}
	}
	return nil
}

// lackedBy returns those of some Units that a state does not have.
func lackedBy(at *observed.State, units []string) []string {
	return slices.DeleteFunc(slices.Clone(units), func(name string) bool { return at.Unit(name) != nil })
}

func union(lists ...[]string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}
