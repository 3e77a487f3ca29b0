package environment

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// projectDepth is how deep below the root Projects are looked for: a monorepo has them near the top.
const projectDepth = 3

// HomeOf is the directory of the Project that dir belongs to: the nearest one that has a Project document, "." when there is none.
func HomeOf(tree *authored.Tree, dir string) string {
	for dir = path.Clean(dir); dir != "."; dir = path.Dir(dir) {
		if hasProject(tree, dir) {
			return dir
		}
	}
	return "."
}

func hasProject(tree *authored.Tree, dir string) bool {
	return slices.ContainsFunc(resource.ProjectFileNames(), func(name string) bool {
		info, err := tree.Stat(path.Join(dir, name))
		return err == nil && !info.IsDir()
	})
}

// otherProjects are the directories of the repository that have a Project document, without the tree's own.
func otherProjects(tree *authored.Tree) []string {
	var found []string
	var look func(dir string, depth int)
	look = func(dir string, depth int) {
		if dir != tree.Home() && hasProject(tree, dir) {
			found = append(found, dir)
		}
		if depth == projectDepth {
			return
		}
		entries, _ := tree.ReadDir(dir) // what cannot be read has no Project that could be worked on
		for _, entry := range entries {
			if entry.IsDir() && entry.Type()&fs.ModeSymlink == 0 && !strings.HasPrefix(entry.Name(), ".") &&
				entry.Name() != "node_modules" {
				look(path.Join(dir, entry.Name()), depth+1)
			}
		}
	}
	look(".", 0)
	return found
}

// NeighbourRefs are the branches of the repository's other Projects, for one that has a directory of its own. The Project of the root is
// not bothered by what lies below it, which may be examples: it was there first.
func NeighbourRefs(tree *authored.Tree) []RoleRef {
	if tree.Home() == "." {
		return nil
	}
	var out []RoleRef
	for _, dir := range otherProjects(tree) {
		other := tree.Of(dir)
		p, err := LoadProject(other)
		if err != nil {
			continue // it is told of when it is worked on
		}
		names, err := Names(other, p)
		if err != nil {
			continue
		}
		for _, ref := range ConfiguredRefs(other, p, names) {
			ref.Environment += " in the Project of " + p.File
			out = append(out, ref)
		}
	}
	return out
}
