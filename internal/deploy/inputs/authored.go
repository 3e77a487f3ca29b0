package inputs

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// authoredUnits returns the Units with a source that a tree defines, in all environments. It skips invalid documents, which the runs of their
// own environment report, and remote templates, because the result must depend only on the tree.
func authoredUnits(tree *authored.Tree) (units []Unit) {
	if tree == nil {
		return nil
	}
	project, err := environment.LoadProject(tree)
	if err != nil {
		return nil
	}
	reader := environment.AuthoredReader{Tree: tree, Project: project}
	names, _ := environment.Names(tree, project) // none after an error
	for _, name := range names {
		env, _, err := environment.Load(tree, project, name)
		if err != nil {
			continue
		}
		for _, u := range reader.Read(env).Units {
			units = append(units, OfAuthored(name, u.AuthoredUnit))
		}
	}
	return slices.DeleteFunc(units, func(u Unit) bool { return u.Source == nil })
}
