package workflowfile

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// FilesWith returns the workflows in a directory that run the Action, or a copy of it, for the Project in home.
func FilesWith(a Action, tree fs.FS, dir, home string) (files []string) {
	entries, _ := fs.ReadDir(tree, dir) // it may be missing
	for _, entry := range entries {
		file := path.Join(dir, entry.Name())
		if extension := path.Ext(file); extension != ".yml" && extension != ".yaml" {
			continue
		}
		text, _ := fs.ReadFile(tree, file) // an unreadable workflow runs nothing
		jobs := field(parseNode(string(text)), "jobs")
		if slices.ContainsFunc(keys(jobs), func(id string) bool { return worksIn(a.stepIn(field(jobs, id)), home) }) {
			files = append(files, file)
		}
	}
	return files
}

// worksIn reports whether a step, which may be nil, may have a directory as its working-directory.
func worksIn(step *yaml.Node, home string) bool {
	dir := textOf(field(step, "with", "working-directory"))
	return step != nil && (path.Clean(dir) == home || strings.Contains(dir, "${{"))
}
