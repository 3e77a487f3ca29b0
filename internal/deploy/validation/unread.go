package validation

import (
	"bytes"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// unread warns about documents below dir that no run reads, such as a Unit next to environment.yaml.
func (v *validation) unread(dir string, environments []string) {
	read := map[string]bool{}
	for _, name := range environments {
		read[authored.UnitsOf(v.project.EnvironmentsPath, name)] = true
		read[authored.StacksOf(v.project.EnvironmentsPath, name)] = true
		read[v.templateDirs(name)[0]] = true
	}
	read[path.Clean(v.project.StackTemplatesPath)] = true
	v.eachLikely(dir, read, func(file, kind string) {
		if v.decoded[file] == nil && !v.isRead(file, kind, environments) {
			v.warn(&document.Error{File: file, Line: 1, Column: 1,
				Message: "looks like a document of kind " + kind + ", and is not read here", Fix: v.placeOf(file, kind, environments)})
		}
	})
}

// noEnvironment warns about a project without environments, and points to a misplaced one.
func (v *validation) noEnvironment() {
	fix := "create one: gitopsctr create environment NAME"
	v.eachLikely(".", nil, func(file, kind string) {
		if stem, _ := authored.Stem(file); kind == "Environment" && stem == "environment" {
			fix = "there is one in " + path.Dir(path.Dir(file)) + ": correct the path, or move it"
		}
	})
	line, column := v.project.Document.Locate("/spec/environmentsPath")
	v.warn(&document.Error{File: v.project.File, Line: line, Column: column, Pointer: "/spec/environmentsPath",
		Message: "there is no environment in " + v.project.EnvironmentsPath, Fix: fix})
}

// eachLikely calls found for the files below a directory that seem to hold documents; those in skipped are left out.
func (v *validation) eachLikely(dir string, skipped map[string]bool, found func(file, kind string)) {
	_ = fs.WalkDir(v.tree, path.Clean(dir), func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil //nolint:nilerr // reported if the file is needed
		case entry.IsDir() && (skipped[file] || isToolDirectory(entry.Name())):
			return fs.SkipDir
		case entry.IsDir() || !entry.Type().IsRegular() || !looksRead(file):
			return nil
		}
		if kind, is := v.kindOfFile(file); is {
			found(file, kind)
		}
		return nil
	}) // the function returns no other error
}

// isToolDirectory reports whether a directory holds downloads or caches, which are large and are not the user's documents.
func isToolDirectory(name string) bool {
	return slices.Contains([]string{".git", ".terraform", ".terragrunt-cache", ".venv", "node_modules"}, name)
}

// looksRead reports whether a file has the name of a document, or of one that was saved with a wrong suffix.
func looksRead(file string) bool {
	return authored.IsDocument(file) || strings.EqualFold(path.Ext(file), ".txt")
}

// isRead reports whether the file is the Project or the document of an Environment.
func (v *validation) isRead(file, kind string, environments []string) bool {
	if kind == "Project" {
		return slices.Contains(resource.ProjectFileNames(), file)
	}
	dir := path.Dir(file)
	stem, _ := authored.Stem(file)
	return kind == "Environment" && path.Dir(dir) == path.Clean(v.project.EnvironmentsPath) && stem == "environment" &&
		slices.Contains(environments, path.Base(dir))
}

// placeOf returns the remedy for a misplaced document.
func (v *validation) placeOf(file, kind string, environments []string) string {
	name := "ENVIRONMENT"
	if rest, below := strings.CutPrefix(file, path.Clean(v.project.EnvironmentsPath)+"/"); below {
		if first, _, _ := strings.Cut(rest, "/"); slices.Contains(environments, first) {
			name = first
		}
	}
	switch kind {
	case "Project":
		return "the Project is gitopsctr.yaml at the root of the repository, or in a directory of its own"
	case "Environment":
		return "move it to " + path.Join(v.project.EnvironmentsPath, "NAME", "environment.yaml")
	}
	return "move it to " + v.directoryOf(kind, name) + "/, with a name that ends in .yaml, .yml or .json"
}

// headLength is how much of a file is looked at, in bytes: the kind stands at its beginning.
const headLength = 2000

// kindOfFile is the kind of a document that the file seems to hold.
func (v *validation) kindOfFile(file string) (kind string, is bool) {
	f, err := v.tree.Open(file)
	if err != nil {
		return "", false
	}
	defer func() { _ = f.Close() }() // it was only read from
	head, err := io.ReadAll(io.LimitReader(f, headLength))
	if err != nil || !authored.ResemblesDocument(head) {
		return "", false
	}
	for line := range bytes.Lines(head) {
		key, value, found := strings.Cut(strings.Trim(string(line), " ,\r\n"), ":")
		if found && strings.Trim(key, `"`) == "kind" {
			return strings.Trim(value, ` "'`), true
		}
	}
	return "", false
}
