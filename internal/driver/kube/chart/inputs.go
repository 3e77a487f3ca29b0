package chart

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// ExternalInputs returns the files and directories outside dir that a chart or kustomization in dir reads. It considers the given
// files, which are relative to dir, and the directories that dir refers to, directly or indirectly. references lists the relative
// paths that one directory refers to; LocalDependencies is such a function.
func ExternalInputs(tree driver.Tree, dir string, files []string, references func(fs.FS, string) []string) (parts []driver.Part) {
	if tree == nil {
		return nil
	}
	root, exists := tree.Real(path.Clean(dir))
	if !exists {
		return nil
	}
	within := func(name, dir string) bool { return dir == "." || strings.HasPrefix(name+"/", dir+"/") }
	add := func(kind, name string) {
		covered := slices.ContainsFunc(parts, func(p driver.Part) bool { return within(name, p.Path) })
		if fs.ValidPath(name) && !within(name, root) && !covered {
			parts = append(parts, driver.Part{Path: name, Name: kind + " " + name})
		}
	}
	for _, file := range files {
		add("file", path.Join(root, file))
	}
	seen := map[string]bool{root: true}
	for queue := []string{root}; len(queue) > 0; queue = queue[1:] {
		for _, reference := range references(tree, queue[0]) {
			name := path.Join(queue[0], reference)
			if !fs.ValidPath(name) {
				continue // rendering reports it
			}
			add("directory", name)
			if target, exists := tree.Real(name); exists && !seen[target] {
				seen[target] = true
				queue = append(queue, target)
			}
		}
	}
	return parts
}
