// Package workset selects the Units that a plan or converge covers and tracks which of them may start.
package workset

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/schedule"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Selection limits a run to some Units. The zero value selects all.
type Selection struct {
	Units []string
	// Stacks selects all Units of these Stacks, including Units that the run adds.
	Stacks    []string
	Partition string
	// WithoutDependencies leaves out the producers of the selected Units.
	WithoutDependencies bool
	// Skip takes Units out of any selection. It makes none Limited.
	Skip Skip

	// initial is set by In.
	initial *observed.State
}

// In returns the selection without the producers of other services that a view has deployed. Call it once, at the start of a run: a
// producer that the environment lacks at that time stays selected after it has been deployed.
func (s Selection) In(view *environment.View) Selection {
	s.initial = view.State
	return s
}

// Limited reports whether the selection names Units, Stacks or a partition.
func (s Selection) Limited() bool { return s.ByName() || s.Partition != "" }

// ByName reports whether the selection names Units or Stacks.
func (s Selection) ByName() bool { return len(s.Units) > 0 || len(s.Stacks) > 0 }

// A Set is a selection applied to one state and the documents of a run. Membership changes with each publication, so a Set is
// made again for each state.
type Set struct {
	Selection
	State     *observed.State
	Documents *builder.Documents
	// Unordered reports whether a Unit may start before one of its producers has run. It may be nil.
	Unordered func(consumer, producer string) bool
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
	return sorted(append(names, s.Documents.Edges[name].Producers...))
}

// Targets returns the Units of a limited selection, without their producers.
func (s Set) Targets() []string {
	if len(s.Stacks) > 0 {
		return sorted(append(selection.Named(s.Known(), nil, s.Stacks), s.Units...))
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

// Covered returns the selected Units and the producers that run with them, sorted.
func (s Set) Covered() []string { return s.Selected().Units }

// Selected returns the covered Units, with the reason for each that the selection does not name.
func (s Set) Selected() selection.Result { return s.withoutSkipped(s.requested()) }

// requested is Selected with the skipped Units.
func (s Set) requested() selection.Result {
	if !s.Limited() {
		return selection.Result{Units: s.Known()}
	}
	producers := selection.NeededProducers
	switch {
	case s.WithoutDependencies:
		producers = selection.NoProducers
	case s.initial == nil:
		producers = selection.AllProducers
	}
	return s.Graph().Converge(s.Targets(), producers)
}

// Graph returns the graph of all known Units, with the edges of both their desired and their authored documents.
func (s Set) Graph() *selection.Graph {
	return selection.New(knownUnits{s}, s.State.ServiceUnits)
}

type knownUnits struct{ Set }

func (k knownUnits) Names() []string { return k.Known() }

func (k knownUnits) Lookup(name string) (selection.Unit, bool) {
	u := selection.Desired(k.State, name).Merge(k.Documents.Edges[name])
	u.Missing = k.initial != nil && neverDeployed(k.initial, name)
	return u, k.has(name)
}

// neverDeployed reports whether a Unit is not desired, or still lacks its first Receipt.
func neverDeployed(state *observed.State, name string) bool {
	u := state.Unit(name)
	if u == nil {
		return true
	}
	receipt, _ := state.Receipt(name) // the Unit's status reports an invalid one
	return receipt == nil && u.Reconciles()
}

// Schedule returns the dependency order of the covered Units.
func (s Set) Schedule() *schedule.Schedule {
	producers := map[string][]string{}
	for _, name := range s.Covered() {
		producers[name] = s.predecessors(name)
	}
	return schedule.New(producers)
}

// predecessors returns the producers that must run before a Unit, sorted.
func (s Set) predecessors(name string) []string {
	return slices.DeleteFunc(s.Producers(name), func(producer string) bool { return s.Unordered != nil && s.Unordered(name, producer) })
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

// AwaitsFirstPromotion reports whether only promotions change an environment, and it has neither a desired nor an observed branch.
func AwaitsFirstPromotion(view *environment.View) bool {
	if view.Desired.Revision() != "" || view.Observed.Revision() != "" {
		return false
	}
	policy, err := view.Rules.Policy()
	return err == nil && policy.ByPromotion()
}

// Reason returns why a Unit runs: the changes that the candidate makes to it, or else the reason of its status. The
// candidate may be nil.
func Reason(c *desired.Candidate, name string, status observed.Status) reason.List {
	if d, _ := c.Decision(name); len(d.Causes) > 0 {
		return d.Causes.Reason()
	}
	return status.Reason
}

func sorted(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}
