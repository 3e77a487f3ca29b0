package inputs

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// authoredUnits returns the Units with a source that a tree defines, in all environments. It skips invalid documents, which the runs of their
// own environment report.
func authoredUnits(tree *authored.Tree) (units []Unit) {
	if tree == nil {
		return nil
	}
	project, err := environment.LoadProject(tree)
	if err != nil {
		return nil
	}
	names, _ := environment.Names(tree, project) // none after an error
	for _, name := range names {
		env, _, err := environment.Load(tree, project, name)
		if err != nil {
			continue
		}
		for _, u := range authored.Units(tree, authored.UnitsOf(project.EnvironmentsPath, name)) {
			units = append(units, OfAuthored(name, u))
		}
		for _, s := range authored.Stacks(tree, authored.StacksOf(project.EnvironmentsPath, name)) {
			for _, u := range expand(tree, project, env, s) {
				units = append(units, OfSpec(name, u.Kind, u.Spec))
			}
		}
	}
	return slices.DeleteFunc(units, func(u Unit) bool { return u.Source == nil })
}

// expand returns the Units of a Stack. It returns none if the Stack is invalid, or if the text of its template is not in the tree.
func expand(tree *authored.Tree, project environment.Project, env *resource.Environment, s *resource.AuthoredRoot) []stack.Unit {
	root, err := environment.LoadTemplate(tree, project, env.Name, s.TemplateName())
	if err != nil || root == nil || root.Spec.Has("source") {
		return nil
	}
	template, err := stack.NewTemplate(root.File, root.Name, root.Spec)
	if err != nil {
		return nil
	}
	units, _ := template.For(env, s.File, s.Name, s.Spec).Expand() // none after an error
	return units
}
