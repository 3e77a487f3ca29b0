package releaselookup

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A scope selects the Units that a search compares in each state.
type scope struct {
	// Scope has Units and Stacks of the searched environment, including former names. Empty selects all.
	history.Scope
	// target is the environment that is promoted to, or nil.
	target *environment.View
}

func (s Search) newCounterpartFinder(ctx context.Context) observed.CounterpartFinder {
	return s.Reader.NewCounterpartFinder(ctx, s.Specification)
}

func (s Search) newScope(finder observed.CounterpartFinder) scope {
	given := scope{Scope: s.Names}
	if len(s.Names) == 0 {
		return given
	}
	own := scope{Scope: slices.Clone(s.Names), target: s.Target}
	if s.Target != nil {
		for _, name := range given.Named(s.Target.State) {
			if u := s.Target.State.Unit(name); u != nil {
				own.Scope = append(own.Scope, suppliers(finder, s.Target.State, u, s.View.State)...)
			}
		}
		if len(own.Named(s.View.State)) == 0 { // a new service, whose counterparts have other names
			return scope{}
		}
	}
	own.Scope = own.WithFormerNames(s.View.State)
	return own
}

// compared returns the named Units and those that belong to their release: the producers in their service and those of their
// Artifacts. For a promotion it adds the other Units that would be released with them.
func (s scope) compared(at *history.State) []string {
	named := s.Named(at.State)
	if s.target == nil {
		return lists.Union(named, at.Graph.Converge(named, selection.NeededProducers).Units)
	}
	released := at.Graph.Promotion(named, selection.PromotionOptions{}).Units
	return lists.Union(named, released, lackedBy(s.target.State, at.Graph.WithProducers(named)))
}

// suppliers returns the Units of a promotion's source that give a Unit of the target its content: its counterpart, and the Units whose
// values it reads.
func suppliers(finder observed.CounterpartFinder, target *observed.State, u *observed.Unit, source *observed.State) (names []string) {
	if theirs := finder.Counterpart(source, u.CounterpartKey()); theirs != nil {
		names = append(names, theirs.Name)
	}
	for _, read := range desired.RecordedReads(target, u) {
		if source.Unit(read.Unit) != nil {
			names = append(names, read.Unit)
		}
	}
	return names
}

// lackedBy returns those of some Units that a state does not have.
func lackedBy(at *observed.State, units []string) []string {
	return slices.DeleteFunc(slices.Clone(units), func(name string) bool { return at.Unit(name) != nil })
}
