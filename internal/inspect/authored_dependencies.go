package inspect

import (
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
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
	all := &graph.Graph{}
	err = authored.Each(tree, authored.UnitsOf(p.EnvironmentsPath, r.Environment), func(file string, data []byte, unread error) error {
		if unread != nil {
			return unread
		}
		u, err := resource.DecodeAuthoredUnit(file, data)
		if err != nil {
			return err
		}
		addUnit(all, r.Environment, u.Name, append(desired.Producers(u), desired.ExternalProducers(u)...))
		return nil
	})
	if err != nil {
		return nil, err
	}
	unexpanded := map[string]error{} // by Stack
	err = authored.Each(tree, authored.StacksOf(p.EnvironmentsPath, r.Environment), func(file string, data []byte, unread error) error {
		if unread != nil {
			return unread
		}
		s, err := resource.DecodeAuthoredRoot("Stack", file, data)
		if err != nil {
			return err
		}
		unexpanded[s.Name] = addStack(all, tree, p, env, s)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, requireExpanded(all, r, unexpanded)
}

// requireExpanded returns the error of a Stack that could not be expanded, if the request needs one of its Units: because it selects
// all Units, names that Stack or Unit, or selects a Unit that depends on it. unexpanded holds the error of each Stack, which is nil for
// an expanded one.
func requireExpanded(all *graph.Graph, r DependenciesRequest, unexpanded map[string]error) error {
	if len(r.Units) == 0 {
		for _, name := range slices.Sorted(maps.Keys(unexpanded)) {
			if err := unexpanded[name]; err != nil {
				return err
			}
		}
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

// addStack expands a Stack and adds its Units and their dependencies to the graph.
func addStack(all *graph.Graph, tree *authored.Tree, p environment.Project, env *resource.Environment, s *resource.AuthoredRoot) error {
	name := s.TemplateName()
	template, err := environment.LoadTemplate(tree, p, env.Name, name)
	if err != nil {
		return err
	}
	if template == nil || template.Spec.Has("source") {
		return fmt.Errorf("the units of stack %s are not known from the source: its template %s comes from another place; use --from desired",
			s.Name, name)
	}
	content, err := stack.NewTemplate(template.File, name, template.Spec)
	if err != nil {
		return err
	}
	expansion := content.For(env, s.File, s.Name, s.Spec)
	units, err := expansion.Expand()
	if err != nil {
		return err
	}
	for _, declared := range units {
		u, _, err := expansion.Authored(declared, units)
		if err != nil {
			return err
		}
		producers := append(desired.Producers(u), desired.ExternalProducers(u)...)
		for _, sibling := range declared.DependsOn {
			producers = append(producers, s.Name+"/"+sibling)
		}
		addUnit(all, env.Name, s.Name+"/"+u.Name, producers)
	}
	return nil
}
