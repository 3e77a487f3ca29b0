// Package workset selects the Units that a plan or converge covers and tracks which of them may start.
package workset

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Selection limits a run to some Units. The zero value selects all.
type Selection struct {
	Units []string
	// Stacks selects all Units of these Stacks, including Units that the run adds.
	Stacks    []string
	Partition string
	// WithoutDependencies leaves out the producers of the selected Units.
	WithoutDependencies bool
}

// Limited reports whether the selection may leave Units out.
func (s Selection) Limited() bool { return s.ByName() || s.Partition != "" }

// ByName reports whether the selection names Units or Stacks.
func (s Selection) ByName() bool { return len(s.Units) > 0 || len(s.Stacks) > 0 }

// A Set is a selection applied to one state and the documents of a run. Membership changes with each publication, so a Set is
// made again for each state.
type Set struct {
	Selection
	State     *observed.State
	Documents *builder.Documents
}

// Known returns all Units that are desired, blocked or authored, sorted.
func (s Set) Known() []string {
	return sorted(append(Names(s.State, s.Documents.Declarations), s.State.Blocks.Units()...))
}

func (s Set) has(name string) bool {
	_, blocked := s.State.Blocks[name]
	return blocked || s.State.Unit(name) != nil || s.Documents.Given[name]
}

// CheckUnits refuses selected Units that never existed, and selected Stacks without Units.
func (s Set) CheckUnits(scope *environment.Scope) error {
	for _, name := range s.Units {
		if !s.has(name) && !Finalized(s.State, name) {
			return scope.UnknownUnit(name, s.Known())
		}
	}
	if len(s.Stacks) == 0 {
		return nil
	}
	_, err := environment.UnitsOfStacks(scope.Environment, s.Stacks, s.Known())
	return err
}

// Producers returns the Units that a Unit's desired or authored document reads from, sorted.
func (s Set) Producers(name string) []string {
	var names []string
	if u := s.State.Unit(name); u != nil {
		names = append(u.Producers(), s.State.Roots.TemplateDependencies(u)...)
	}
	return sorted(append(names, s.Documents.Producers[name]...))
}

// Targets returns the Units of a limited selection, without their producers.
func (s Set) Targets() []string {
	if len(s.Stacks) > 0 {
		members := slices.DeleteFunc(s.Known(), func(name string) bool { return !slices.Contains(s.Stacks, resource.StackOf(name)) })
		return sorted(append(members, s.Units...))
	}
	if len(s.Units) > 0 {
		return s.Units
	}
	return slices.DeleteFunc(s.Known(), func(name string) bool { return !s.inPartition(name) })
}

// inPartition reports whether a Unit belongs to the selected partition: the run's documents declare it, or it is desired there.
func (s Set) inPartition(name string) bool {
	u := s.State.Unit(name)
	return s.Documents.Given[name] || (u != nil && s.State.Roots.PartitionOf(u) == s.Partition)
}

// Covered returns the selected Units and, unless the selection leaves them out, their transitive producers, sorted.
func (s Set) Covered() []string {
	if !s.Limited() {
		return s.Known()
	}
	seen := map[string]bool{}
	for queue := slices.Clone(s.Targets()); len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; s.has(name) && !seen[name] {
			seen[name] = true
			if !s.WithoutDependencies {
				queue = append(queue, s.Producers(name)...)
			}
		}
	}
	return slices.Sorted(maps.Keys(seen))
}

// Schedule returns the dependency order of the covered Units.
func (s Set) Schedule() *schedule.Schedule {
	producers := map[string][]string{}
	for _, name := range s.Covered() {
		producers[name] = s.Producers(name)
	}
	return schedule.New(producers)
}

// Names returns the desired and the declared Units, sorted.
func Names(state *observed.State, declarations []desired.Declaration) []string {
	names := state.Names()
	for i := range declarations {
		if name := declarations[i].Name(); state.Unit(name) == nil {
			names = append(names, name)
		}
	}
	return sorted(names)
}

// Finalized reports whether a Unit of this name was ever deleted.
func Finalized(state *observed.State, name string) bool {
	return slices.ContainsFunc(resource.UnitKinds(), func(kind string) bool { return len(state.Desired.FinalizedUIDs(kind, name)) > 0 })
}

// Empty reports whether an environment has neither a desired branch nor authored Units or Stacks.
func Empty(view *environment.View) bool {
	return view.Desired.Revision() == "" && !authored.HasDocuments(view.Tree, view.Project.EnvironmentsPath, view.Environment)
}

// Reason returns why a Unit runs: the changes that the candidate makes to it, or else the reason of its status. The
// candidate may be nil.
func Reason(c *desired.Candidate, name string, status observed.Status) string {
	if d, _ := c.Decision(name); len(d.Causes) > 0 {
		return d.Causes.String()
	}
	return status.Reason
}

func sorted(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}
