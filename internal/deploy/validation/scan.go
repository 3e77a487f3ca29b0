package validation

import (
	"bytes"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// eachLikelyDocument calls found for each file below dir that looks like a gitopsctr document, judging by its name and first lines.
// It serves the search for misplaced documents, and does not enter the directories in skipped.
func eachLikelyDocument(tree *authored.Tree, dir string, skipped map[string]bool, found func(file, kind string)) {
	_ = fs.WalkDir(tree, path.Clean(dir), func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil //nolint:nilerr // reported if the file is needed
		case entry.IsDir() && (skipped[file] || isToolDirectory(entry.Name())):
			return fs.SkipDir
		case entry.IsDir() || !entry.Type().IsRegular() || !hasDocumentName(file):
			return nil
		}
		if kind, is := kindOfFile(tree, file); is {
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

// headLength is the number of bytes that kindOfFile reads. A document's kind is near its beginning.
const headLength = 2000

// kindOfFile returns the kind of the document that a file seems to hold, without decoding it.
func kindOfFile(tree *authored.Tree, file string) (kind string, is bool) {
	f, err := tree.Open(file)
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
