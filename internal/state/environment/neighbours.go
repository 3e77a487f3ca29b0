package environment

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// projectDepth limits the search for other Projects.
const projectDepth = 3

// HomeOf returns the closest directory at or above dir that has a Project document, or ".".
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

// otherProjects returns the directories of the repository's other Projects.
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
		entries, _ := tree.ReadDir(dir) // an unreadable directory has no usable Project
		for _, entry := range entries {
			realDir := entry.IsDir() && entry.Type()&fs.ModeSymlink == 0
			ignored := strings.HasPrefix(entry.Name(), ".") || entry.Name() == "node_modules"
			if realDir && !ignored {
				look(path.Join(dir, entry.Name()), depth+1)
			}
		}
	}
	look(".", 0)
	return found
}

// NeighbourRefs returns the branches that the repository's other Projects use. It returns nil for the top-level Project, because
// Projects below it may only be examples.
func NeighbourRefs(tree *authored.Tree) []RoleRef {
	if tree.Home() == "." {
		return nil
	}
	var out []RoleRef
	for _, dir := range otherProjects(tree) {
		other := tree.Of(dir)
		p, err := LoadProject(other)
		if err != nil {
			continue // reported when that Project is used
		}
		names, err := Names(other, p)
		if err != nil {
			continue // reported when that Project is used
		}
		for _, ref := range ConfiguredRefs(other, p, names) {
			ref.Environment += " in the Project of " + p.File
			out = append(out, ref)
		}
	}
	return out
}
