package inspect

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// authoredDependencies builds the dependency graph of an environment from the documents in a source tree. It expands each Stack into
// its Units. That is not always possible, for example if the template is in another repository. Such a Stack is an error only if the
// request needs one of its Units.
func authoredDependencies(tree *authored.Tree, r DependenciesRequest) (*graph.Graph, error) {
	p, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	env, _, err := environment.Load(tree, p, r.Environment)
	if err != nil {
		return nil, err
	}
	documents := environment.AuthoredReader{Tree: tree, Project: p}.Read(env)
	if documents.Invalid != nil {
		return nil, documents.Invalid
	}
	all := &graph.Graph{}
	for _, u := range documents.Units {
		producers := append(desired.Producers(u.AuthoredUnit), desired.ExternalProducers(u.AuthoredUnit)...)
		for _, sibling := range u.Siblings {
			producers = append(producers, u.Stack.Name+"/"+sibling)
		}
		addUnit(all, env.Name, u.QualifiedName(), producers)
	}
	return all, requireExpanded(all, r, documents.Unexpanded)
}

// requireExpanded returns the error of a Stack that could not be expanded, if the request needs one of its Units: because it selects
// all Units, names that Stack or Unit, or selects a Unit that depends on it. unexpanded holds the error of each such Stack.
func requireExpanded(all *graph.Graph, r DependenciesRequest, unexpanded map[string]error) error {
	if len(r.Units) == 0 && len(unexpanded) > 0 {
		return unexpanded[slices.Sorted(maps.Keys(unexpanded))[0]]
	}
	for _, u := range r.Units {
		if err := unexpanded[resource.StackOf(u)]; err != nil {
			return err
		}
	}
	for _, stack := range r.Stacks {
		if err := unexpanded[stack]; err != nil {
			return err
		}
	}
	known := slices.DeleteFunc(all.Nodes(), func(u string) bool {
		return !slices.Contains(r.Units, u) && !slices.Contains(r.Stacks, resource.StackOf(u))
	})
	scope, err := all.Closure(known, r.Depth)
	if err != nil {
		return err
	}
	if len(scope) == 0 {
		return nil
	}
	for _, missing := range all.Missing(scope...) {
		if err := unexpanded[resource.StackOf(missing.Producer)]; err != nil {
			return err
		}
	}
	return nil
}
