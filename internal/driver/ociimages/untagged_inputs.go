package ociimages

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

// rootIgnoreFile is the ignore file of the default context, which the images of a repository share.
const rootIgnoreFile = ".dockerignore"

// untaggedInputs are the inputs of an image that its usual tag does not cover: the content behind the links that Docker follows, the
// modes of copied files, the files that the root's .dockerignore leaves out, and the unlistedFiles. Adding them to every tag would make
// promotions and rollbacks build published images again, so they only decide whether the image needs a variant of its tag (see chooseTag).
type untaggedInputs struct {
	source resource.Source
	files  buildFiles
}

// withIgnoreFile adds the root's .dockerignore to the external inputs of a Unit, unless its tag covers that file. The rules of every
// other tree are applied to the files of this one, so that a new ignored file does not count as an edit of the rules.
func (u untaggedInputs) withIgnoreFile(tree driver.Tree, parts []driver.Part) []driver.Part {
	isListed := slices.ContainsFunc(parts, func(p driver.Part) bool { return p.Path == rootIgnoreFile })
	if u.files.context != "." || isListed || selects(u.source, rootIgnoreFile, true, matchesName) {
		return parts
	}
	effect := func(rules driver.Tree) string {
		return u.leftOut(tree, rules) + strings.Join(u.unlistedFiles(tree, rules), "\n")
	}
	return append(parts, driver.Part{Path: rootIgnoreFile, Name: "file " + rootIgnoreFile, Relevant: effect, Untagged: true})
}

// describe returns a text that is equal for two trees with the same tag and the same unlistedFiles if they give the same image.
func (u untaggedInputs) describe(tree driver.Tree) string {
	var text strings.Builder
	copied := u.copiedPaths(tree)
	companions := slices.DeleteFunc(u.files.companions(), func(name string) bool { return name == rootIgnoreFile })
	for _, name := range slices.Concat([]string{u.files.dockerfile}, companions, copied) {
		if u.isLinked(tree, name) {
			fmt.Fprintf(&text, "linked %q %s\n", name, tree.ID(name))
		}
	}
	for _, name := range copied {
		if isExecutable(tree, name) {
			fmt.Fprintf(&text, "executable %q\n", name)
		}
	}
	if u.files.context == "." {
		text.WriteString(u.leftOut(tree, tree))
	}
	return text.String()
}

func isExecutable(tree fs.FS, name string) bool {
	info, err := fs.Stat(tree, name)
	return err == nil && !info.IsDir() && info.Mode()&0o111 != 0
}

// copiedPaths returns the Unit's paths that the Dockerfile names or matches. Docker follows a link there, but not one in a copied directory.
func (u untaggedInputs) copiedPaths(tree driver.Tree) (names []string) {
	inputs, _ := u.files.readInputs(tree) // the build reports a missing or invalid Dockerfile
	for _, source := range slices.Concat(inputs.Sources, inputs.ComputedSources) {
		matches, _ := fs.Glob(tree, source.Text) // the build reports an invalid pattern
		names = append(names, matches...)
	}
	return slices.DeleteFunc(names, func(name string) bool { return !u.isOwn(inputs, name, isFile(tree, name)) })
}

// isOwn reports whether the input hash or an external input covers a file, or anything in a directory.
func (u untaggedInputs) isOwn(inputs dockerfile.Inputs, name string, nameIsFile bool) bool {
	dir := path.Clean(u.source.Path)
	return selects(u.source, name, nameIsFile, matchesName) || slices.ContainsFunc(inputs.Sources, func(source dockerfile.Operand) bool {
		return isExternal(dir, source.Text) && (isWithin(source.Text, name) || isWithin(name, source.Text))
	})
}

// isLinked reports whether a path passes a link. A link that is source.path itself does not count, because the tag follows that.
func (u untaggedInputs) isLinked(tree driver.Tree, name string) bool {
	target, exists := tree.Real(name)
	dir := path.Clean(u.source.Path)
	realDir, _ := tree.Real(dir)
	followsSource := isWithin(dir, name) && target == path.Join(realDir, strings.TrimPrefix(name, dir))
	return exists && target != name && !followsSource
}

// leftOut lists the Unit's files in tree that the Dockerfile would copy from a root context, and that the ignore file in rules leaves
// out. Rules for the files of other Units so build no image.
func (u untaggedInputs) leftOut(tree, rules driver.Tree) string {
	inputs, _ := u.files.readInputs(tree) // the build reports a missing or invalid Dockerfile
	sources := slices.Concat(inputs.Sources, inputs.ComputedSources)
	ignored := ignoreRules(rules, u.files)
	var text strings.Builder
	var walk func(dir string)
	walk = func(dir string) {
		entries, _ := tree.ReadDir(dir) // it is a directory of the tree
		for _, entry := range entries {
			name := path.Join(dir, entry.Name())
			target, _ := tree.Real(name)
			file := driver.LocalFile{Path: name, Dir: entry.IsDir() && target == name} // a link is sent as a file
			isCopied := slices.ContainsFunc(sources, func(source dockerfile.Operand) bool { return copies(source.Text, file) })
			switch {
			case !isCopied || !u.isOwn(inputs, name, !file.Dir):
			case file.Dir:
				walk(name)
			case ignored(name):
				fmt.Fprintf(&text, "ignored %q\n", name)
			}
		}
	}
	walk(".")
	return text.String()
}
