// Package workset selects the Units that a plan or converge covers and tracks which of them may start.
package workset

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Covered are those of all Units, which are sorted, that a run for its targets covers: with their producers, transitively, unless it
// leaves them out.
func Covered(all, targets []string, producers func(name string) []string, withoutDependencies bool) []string {
	seen := map[string]bool{}
	var visit func(name string)
	visit = func(name string) {
		if _, known := slices.BinarySearch(all, name); !known || seen[name] {
			return
		}
		seen[name] = true
		if withoutDependencies {
			return
		}
		for _, producer := range producers(name) {
			visit(producer)
		}
	}
	for _, name := range targets {
		visit(name)
	}
	return slices.DeleteFunc(all, func(name string) bool { return !seen[name] })
}

// Empty tells that an environment has neither desired state nor documents of Units or Stacks in the worktree: it is new, or
// its last Unit is gone for good. Then there is nothing to do in it, and nothing wrong with it.
func Empty(view *environment.View) bool {
	if view.Desired.Revision() != "" {
		return false
	}
	for _, collection := range authored.Collections(view.Project.EnvironmentsPath, view.Environment) {
		if files, err := authored.Documents(view.Tree, collection); err != nil || len(files) > 0 {
			return false
		}
	}
	return true
}

// Finalized tells whether a Unit of the name was deleted at some time.
func Finalized(state *observed.State, name string) bool {
	return slices.ContainsFunc(resource.UnitKinds(), func(kind string) bool { return len(state.FinalizedUIDs(kind, name)) > 0 })
}

// Names are the Units that a report covers: the desired ones and the documents given.
func Names(state *observed.State, documents []desired.Declaration) []string {
	names := state.Names()
	for i := range documents {
		if name := documents[i].Name(); state.Unit(name) == nil {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
