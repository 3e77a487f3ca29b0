package ociimages

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

// unhashedInputs returns the inputs of a build that can change without changing the image's tag. notes describes the files that the
// input hash misses, and bases lists the base images that are not pinned by digest.
func unhashedInputs(source resource.Source, files buildFiles, tree fs.FS) (notes []string, bases []dockerfile.Base) {
	inputs, err := files.readInputs(tree)
	if err != nil {
		return nil, nil // the build reports a missing or invalid Dockerfile
	}
	if source.Inputs == nil { // every copied file is an input, see unlistedFiles
		return nil, inputs.UnpinnedBases
	}
	coverage := hashCoverage{source: source, tree: tree}
	if missed := coverage.missedFiles(files, inputs); len(missed) > 0 {
		notes = append(notes, fmt.Sprintf("a change of %s builds no new image: source.path and source.inputs leave it out",
			strings.Join(missed, ", ")))
	}
	return notes, inputs.UnpinnedBases
}

// A hashCoverage decides which paths of the repository contribute to a Unit's tag. An image is built only when its tag changes, so
// editing a file that the build reads but the tag does not cover would silently deploy nothing.
type hashCoverage struct {
	source resource.Source
	tree   fs.FS
}

// missedFiles describes the files that the build reads but that do not contribute to the tag.
func (c hashCoverage) missedFiles(files buildFiles, inputs dockerfile.Inputs) (missed []string) {
	for _, file := range c.ownBuildFiles(files) {
		if !c.covers(file) {
			missed = append(missed, file+" itself")
		}
	}
	var patterns []dockerfile.Operand
	for _, copied := range inputs.Sources {
		text := fmt.Sprintf("%s (line %d)", cmp.Or(copied.Text, "the whole repository"), copied.Line)
		switch covered := c.covers(copied.Text); {
		case !covered && !slices.Contains(missed, text):
			missed = append(missed, text)
		case covered && hasWildcard(copied.Text): // it may also match other files than the inputs
			patterns = append(patterns, copied)
		}
	}
	for _, pattern := range append(patterns, inputs.ComputedSources...) {
		if names := c.missedMatches(pattern.Text, inputs); len(names) > 0 {
			missed = append(missed, fmt.Sprintf("%s (line %d)", wording.Some(names, 3), pattern.Line))
		}
	}
	return missed
}

// ownBuildFiles returns the Dockerfile and those of its companion files that exist. It returns nil for a Dockerfile outside
// source.path, because these files are then external inputs.
func (c hashCoverage) ownBuildFiles(files buildFiles) []string {
	if !isWithin(path.Clean(c.source.Path), files.dockerfile) {
		return nil
	}
	harmless := func(name string) bool { return name == rootIgnoreFile || !isFile(c.tree, name) } // see untaggedInputs
	return append([]string{files.dockerfile}, slices.DeleteFunc(files.companions(), harmless)...)
}

// missedMatches returns the paths that match a pattern and are not in the input hash. It leaves out paths within inputs.Sources,
// which are checked separately.
func (c hashCoverage) missedMatches(pattern string, inputs dockerfile.Inputs) []string {
	names, _ := fs.Glob(c.tree, cmp.Or(pattern, dockerfile.AnyValue)) // the build reports an invalid pattern
	return slices.DeleteFunc(names, func(name string) bool {
		containsName := func(copied dockerfile.Operand) bool { return copied.Text != "" && isWithin(copied.Text, name) }
		return c.inInputHash(name) || slices.ContainsFunc(inputs.Sources, containsName)
	})
}

// covers reports whether a path contributes to the tag, as an external input or through the input hash.
func (c hashCoverage) covers(name string) bool {
	if dir := path.Clean(c.source.Path); dir != "." && isExternal(dir, name) {
		return true
	}
	return c.inInputHash(name)
}

// inInputHash reports whether source.inputs or source.extraInputs selects a file, or anything in a directory.
func (c hashCoverage) inInputHash(name string) bool {
	return selects(c.source, name, isFile(c.tree, name), mayMatch)
}

// selects is inInputHash for a path whose type is known.
func selects(source resource.Source, name string, nameIsFile bool, matches componentMatcher) bool {
	selectedBy := func(dir string, patterns []string) bool {
		return slices.ContainsFunc(patterns, func(pattern string) bool {
			return patternSelects(splitPath(path.Join(dir, pattern)), splitPath(name), nameIsFile, matches)
		})
	}
	inputs := source.Inputs
	if inputs == nil {
		inputs = []string{"**"}
	}
	return selectedBy(source.Path, inputs) || selectedBy(".", source.ExtraInputs)
}
