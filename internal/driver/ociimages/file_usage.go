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
)

// fileUsage describes a build. Docker reads the whole context, but only the paths that the Dockerfile copies matter.
func fileUsage(tree driver.Tree, files buildFiles) driver.FileUsage {
	r, _ := files.recipe(tree) // the build reports a missing or invalid Dockerfile
	ignored := ignoreRules(tree, files)
	context, _ := tree.Real(files.context)
	incidental := append(files.companions(), files.dockerfile, files.context, cmp.Or(context, files.context))
	return driver.FileUsage{Incidental: incidental, Needs: func(file driver.LocalFile) driver.Need {
		switch {
		case ignored(file.Path):
			return driver.Unneeded
		case file.Converted && slices.ContainsFunc(r.Taken, func(m mention) bool { return m.Text == file.Path }):
			return driver.Required
		case slices.ContainsFunc(r.Taken, func(m mention) bool { return copies(m.Text, file) }):
			return driver.Optional
		}
		return driver.Unneeded
	}}
}

// copies reports whether a source of COPY, which may have wildcards, selects a file or anything in a directory.
func copies(pattern string, file driver.LocalFile) bool {
	return reaches(parts(pattern), parts(file.Path), !file.Dir)
}

// ignoreRules returns a test for the paths that .dockerignore keeps out of the context.
func ignoreRules(tree fs.FS, files buildFiles) func(string) bool {
	text, err := fs.ReadFile(tree, files.dockerfile+".dockerignore")
	if err != nil {
		text, _ = fs.ReadFile(tree, path.Join(files.context, ".dockerignore")) // it is optional
	}
	patterns, _ := ignorefile.ReadAll(bytes.NewReader(text)) // the build reports invalid rules
	return func(name string) bool {
		ignored, err := patternmatcher.MatchesOrParentMatches(strings.TrimPrefix(name, files.context+"/"), patterns)
		return err == nil && ignored
	}
}
