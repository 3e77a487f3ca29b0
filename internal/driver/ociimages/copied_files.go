package ociimages

import (
	"cmp"
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

// unlistedFiles returns the files of tree that the Dockerfile copies although the tag does not cover them, sorted. They are those that a
// wildcard, a variable or a parent of source.path selects, and that the ignore file in rules does not leave out. A Unit with source.inputs
// has none, because it says itself which files count.
func (u untaggedInputs) unlistedFiles(tree, rules driver.Tree) (files []string) {
	sources, inputs := u.openSources(tree)
	ignored := ignoreRules(rules, u.files)
	var walk func(name string, isDir bool)
	walk = func(name string, isDir bool) {
		switch {
		case u.isTagged(inputs, name):
		case isDir:
			entries, _ := tree.ReadDir(name) // it is a directory of the tree
			for _, entry := range entries {
				child := path.Join(name, entry.Name())
				target, _ := tree.Real(child)
				parent, _ := tree.Real(name)
				walk(child, entry.IsDir() && target == path.Join(parent, entry.Name())) // a link is sent as a file
			}
		case !ignored(name) && !selects(u.source, name, true, matchesName):
			files = append(files, name)
		}
	}
	for _, source := range sources {
		matches, _ := fs.Glob(tree, cmp.Or(source.Text, ".")) // the build reports an invalid pattern
		for _, name := range matches {
			walk(name, isDir(tree, name))
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// openSources returns the sources of COPY that may select unlistedFiles, and all inputs of the Dockerfile.
func (u untaggedInputs) openSources(tree driver.Tree) ([]dockerfile.Operand, dockerfile.Inputs) {
	if u.source.Inputs != nil {
		return nil, dockerfile.Inputs{}
	}
	inputs, _ := u.files.readInputs(tree) // the build reports a missing or invalid Dockerfile
	isTagged := func(source dockerfile.Operand) bool { return u.isTagged(inputs, source.Text) }
	return slices.DeleteFunc(slices.Concat(inputs.Sources, inputs.ComputedSources), isTagged), inputs
}

// isTagged reports whether a path is within source.path, or within an external input.
func (u untaggedInputs) isTagged(inputs dockerfile.Inputs, name string) bool {
	dir := path.Clean(u.source.Path)
	return isWithin(dir, name) || slices.ContainsFunc(inputs.Sources, func(source dockerfile.Operand) bool {
		return isExternal(dir, source.Text) && isWithin(source.Text, name)
	})
}

// soughtInputs implements driver.Analysis.SoughtInputs. Any deleted file may have been among the unlistedFiles.
func (u untaggedInputs) soughtInputs(tree driver.Tree) []string {
	if sources, _ := u.openSources(tree); len(sources) == 0 {
		return nil
	}
	return []string{"."}
}
