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

// checkUnread warns about documents below dir that no run reads, such as a Unit next to environment.yaml.
func (v *validation) checkUnread(dir string, environments []string) {
	read := map[string]bool{}
	for _, name := range environments {
		read[authored.UnitsOf(v.project.EnvironmentsPath, name)] = true
		read[authored.StacksOf(v.project.EnvironmentsPath, name)] = true
		read[v.templateDirs(name)[0]] = true
	}
	read[path.Clean(v.project.StackTemplatesPath)] = true
	v.eachLikelyDocument(dir, read, func(file, kind string) {
		if v.decoded[file] == nil && !v.isRead(file, kind, environments) {
			v.problems.warn(&document.Error{File: file, Line: 1, Column: 1,
				Message: "looks like a document of kind " + kind + ", and is not read here", Fix: v.placementFix(file, kind, environments)})
		}
	})
}

// warnNoEnvironment warns about a project without environments, and points to a misplaced one.
func (v *validation) warnNoEnvironment() {
	fix := "create one: gitopsctr create environment NAME"
	v.eachLikelyDocument(".", nil, func(file, kind string) {
		if stem, _ := authored.Stem(file); kind == "Environment" && stem == "environment" {
			fix = "there is one in " + path.Dir(path.Dir(file)) + ": correct the path, or move it"
		}
	})
	line, column := v.project.Document.Locate("/spec/environmentsPath")
	v.problems.warn(&document.Error{File: v.project.File, Line: line, Column: column, Pointer: "/spec/environmentsPath",
		Message: "there is no environment in " + v.project.EnvironmentsPath, Fix: fix})
}

// eachLikelyDocument calls found for each file below dir that looks like a document. It does not enter the directories in skipped.
func (v *validation) eachLikelyDocument(dir string, skipped map[string]bool, found func(file, kind string)) {
	_ = fs.WalkDir(v.tree, path.Clean(dir), func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil //nolint:nilerr // reported if the file is needed
		case entry.IsDir() && (skipped[file] || isToolDirectory(entry.Name())):
			return fs.SkipDir
		case entry.IsDir() || !entry.Type().IsRegular() || !hasDocumentName(file):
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

// hasDocumentName reports whether a file is named like a document, or like one that was saved as .txt by mistake.
func hasDocumentName(file string) bool {
	return authored.IsDocument(file) || strings.EqualFold(path.Ext(file), ".txt")
}

// isRead reports whether the file is the Project or the document of an Environment.
func (v *validation) isRead(file, kind string, environments []string) bool {
	if kind == "Project" {
		return slices.Contains(resource.ProjectFileNames(), file)
	}
	dir := path.Dir(file)
	stem, _ := authored.Stem(file)
	if kind != "Environment" || stem != "environment" {
		return false
	}
	return path.Dir(dir) == path.Clean(v.project.EnvironmentsPath) && slices.Contains(environments, path.Base(dir))
}

// placementFix returns the remedy for a misplaced document.
func (v *validation) placementFix(file, kind string, environments []string) string {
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

// headLength is the number of bytes that kindOfFile reads. A document's kind is near its beginning.
const headLength = 2000

// kindOfFile returns the kind of the document that a file seems to hold, without decoding it.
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
