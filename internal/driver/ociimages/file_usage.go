package ociimages

import (
	"bytes"
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

// fileUsage returns which files the build needs. The controller builds from a checkout of a commit. It asks this about files that
// only the user's working tree has, such as untracked ones, to decide whether to warn or to stop. Docker reads the whole context,
// but only the paths that the Dockerfile copies affect the image.
func fileUsage(tree driver.Tree, files buildFiles) driver.FileUsage {
	inputs, _ := files.readInputs(tree) // the build reports a missing or invalid Dockerfile
	ignored := ignoreRules(tree, files)
	context, _ := tree.Real(files.context) // without a real path, the written one is used
	incidental := append(files.companions(), files.dockerfile, files.context, cmp.Or(context, files.context))
	return driver.FileUsage{Incidental: incidental, Needs: func(file driver.LocalFile) driver.Need {
		switch {
		case ignored(file.Path):
			return driver.Unneeded
		case file.Converted && slices.ContainsFunc(inputs.Sources, func(source dockerfile.Operand) bool { return source.Text == file.Path }):
			return driver.Required
		case slices.ContainsFunc(inputs.Sources, func(source dockerfile.Operand) bool { return copies(source.Text, file) }):
			return driver.Optional
		}
		return driver.Unneeded
	}}
}

// copies reports whether a source of COPY, which may have wildcards, selects a file or anything in a directory.
func copies(pattern string, file driver.LocalFile) bool {
	return patternSelects(splitPath(pattern), splitPath(file.Path), !file.Dir, dockerMayMatch)
}

// ignoreRules returns a function that reports whether .dockerignore keeps a path out of the build context. As in Docker, the
// Dockerfile's own ignore file replaces that of the context.
func ignoreRules(tree fs.FS, files buildFiles) func(string) bool {
	text, err := fs.ReadFile(tree, files.dockerfile+".dockerignore")
	if err != nil {
		text, _ = fs.ReadFile(tree, path.Join(files.context, ".dockerignore")) // it is optional
	}
	patterns, _ := ignorefile.ReadAll(bytes.NewReader(text)) // the build reports invalid rules
	rules, err := patternmatcher.New(patterns)
	if err != nil {
		return func(string) bool { return false }
	}
	return func(name string) bool {
		if name == "." {
			return false // Docker never leaves out the whole context
		}
		ignored, err := rules.MatchesOrParentMatches(strings.TrimPrefix(name, files.context+"/"))
		return err == nil && ignored
	}
}
