package ociimages

import (
	"cmp"
	"errors"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Analyze reads the Dockerfile.
func (*Driver) Analyze(s driver.Subject) driver.Analysis {
	spec := decodeSpec(s.Spec)
	analysis := driver.Analysis{Invalid: spec.check(), HarmlessTeardown: true}
	if missing := spec.missingPlatform(); missing != nil {
		analysis.Errors, analysis.Invalid = append(analysis.Errors, missing), nil
	}
	if s.Tree == nil || spec.Build == nil || path.Clean(spec.Build.Dockerfile) == "." {
		return analysis
	}
	files := spec.Build.files()
	file := files.dockerfile
	analysis.Warnings = recipeWarnings(spec.Source, files, s.Tree)
	analysis.ExternalInputs = func() []driver.Part { return externalInputs(path.Clean(spec.Source.Path), files, s.Tree) }
	analysis.Files = func() driver.FileUsage { return fileUsage(s.Tree, files) }
	if info, err := fs.Stat(s.Tree, files.context); files.context != "." && (err != nil || !info.IsDir()) && !s.Spec.Has("prepare") {
		analysis.Errors = append(analysis.Errors, noContext(files.context))
	}
	var failure *driver.Error
	if _, err := readSettings(s.Tree, file); errors.As(err, &failure) {
		failure.Detail = strings.TrimPrefix(failure.Op, "read ") + ": " + failure.Detail
		analysis.Errors = append(analysis.Errors, failure)
	}
	if !isFile(s.Tree, file) {
		analysis.Errors = append(analysis.Errors, noDockerfile(file))
	}
	return analysis
}

// externalInputs returns the build's inputs outside source.path. A COPY of the whole repository is ignored, because every commit would
// then build an image.
func externalInputs(dir string, files buildFiles, tree fs.FS) (parts []driver.Part) {
	if dir == "." {
		return nil
	}
	file := files.dockerfile
	if !below(dir, file) {
		parts = append(parts, driver.Part{Path: file, Name: "Dockerfile " + file})
	}
	for _, other := range files.companions() {
		// The root's .dockerignore counts only with an external Dockerfile. Any other rule would change existing tags.
		if !below(dir, file) || files.context != "." && !below(dir, other) {
			parts = append(parts, driver.Part{Path: other, Name: "Dockerfile " + file + "'s " + other})
		}
	}
	r, err := files.recipe(tree)
	if err != nil {
		return parts
	}
	seen := map[string]bool{}
	for _, m := range r.Taken {
		if isExternal(dir, m.Text) && !seen[m.Text] {
			seen[m.Text] = true
			parts = append(parts, driver.Part{Path: m.Text, Name: "build context " + m.Text})
		}
	}
	return parts
}

func isFile(tree fs.FS, name string) bool {
	info, err := fs.Stat(tree, cmp.Or(name, "."))
	return err == nil && !info.IsDir()
}

// isExternal reports whether a path of the build context is outside dir. Patterns and parents of dir do not count.
func isExternal(dir, name string) bool {
	return name != "" && !below(dir, name) && !below(name, dir) && !strings.ContainsAny(name, "*?[")
}

func below(dir, name string) bool {
	return dir == "." || name == dir || strings.HasPrefix(name, dir+"/")
}

// recipeWarnings warns about inputs that change the image but not the input hash. The build reports an unreadable Dockerfile.
func recipeWarnings(source resource.Source, files buildFiles, tree fs.FS) (warnings []*driver.Error) {
	dockerfile := files.dockerfile
	notes, bases := recipeNotes(source, files, tree)
	for _, note := range notes {
		warnings = append(warnings, &driver.Error{Op: "read " + dockerfile, Pointer: "/build/dockerfile",
			Detail: dockerfile + ": " + note, Fix: widen})
	}
	if len(bases) > 0 {
		warnings = append(warnings, &driver.Error{Op: "read " + dockerfile, Pointer: "/build/dockerfile",
			Detail: dockerfile + ": " + unpinnedNote(bases), Fix: pinBases})
	}
	return warnings
}

const (
	widen    = `include all build inputs in the source, for example source: {path: ".", inputs: ["app/**", "shared/**"]}`
	pinBases = "pin it by digest (IMAGE:TAG@sha256:…), or rebuild periodically with gitopsctr reconcile --rebuild"
)

func unpinnedNote(bases []string) string {
	return "a newer " + strings.Join(bases, ", ") + " builds no new image: tags are mutable"
}

// recipeNotes returns the inputs that the hash does not cover, and the base images that are not pinned.
func recipeNotes(source resource.Source, build buildFiles, tree fs.FS) (notes, bases []string) {
	dockerfile := build.dockerfile
	r, err := build.recipe(tree)
	if err != nil {
		return nil, nil
	}
	dir := path.Clean(source.Path)
	var files []string
	if below(dir, dockerfile) {
		missing := func(name string) bool { return !isFile(tree, name) }
		files = append([]string{dockerfile}, slices.DeleteFunc(build.companions(), missing)...)
	}
	committed := func(name string) bool { return isFile(tree, name) }
	hashed, extra := covered(source.Path, source.Inputs, committed), covered(".", append([]string{}, source.ExtraInputs...), committed)
	covers := func(name string) bool { return dir != "." && isExternal(dir, name) || hashed(name) || extra(name) }
	uncovered := func(pattern string) []string {
		names, _ := fs.Glob(tree, cmp.Or(pattern, anyValue)) // the build reports an invalid pattern
		return slices.DeleteFunc(names, func(name string) bool {
			return hashed(name) || extra(name) || slices.ContainsFunc(r.Taken, func(m mention) bool { return m.Text != "" && below(m.Text, name) })
		})
	}
	return r.notes(files, covers, uncovered), r.unpinned()
}
