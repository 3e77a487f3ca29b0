package chart

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// ExternalInputs returns the files and directories outside dir that the chart or kustomization in dir reads, such as
// ../common/values.yaml or ../base. They count as inputs of the Unit, although they are not below its source.path.
//
// files are values files, relative to dir. references returns the relative paths of the directories that one directory refers to,
// as LocalDependencies does. ExternalInputs follows these references from dir, also through other directories.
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
				continue // it is outside the repository, which fails the rendering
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

// SettingFiles returns the values files of a Unit without the chart's own values.yaml, which Helm reads in every environment.
func SettingFiles(valuesFiles []string) []string {
	return slices.DeleteFunc(slices.Clone(valuesFiles), func(name string) bool { return path.Clean(name) == "values.yaml" })
}
