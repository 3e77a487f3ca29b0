package authored

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// IsDocument reports whether a name ends in .yaml, .yml or .json, ignoring case.
func IsDocument(name string) bool {
	_, ok := Stem(name)
	return ok
}

// Stem returns a document's file name without directory and suffix, or false for other files.
func Stem(name string) (string, bool) {
	base := path.Base(name)
	suffix := path.Ext(name)
	switch strings.ToLower(suffix) {
	case ".yaml", ".yml", ".json":
		return base[:len(base)-len(suffix)], true
	}
	return "", false
}

// A Listing holds the documents and other files at or below a path.
type Listing struct {
	// Documents are the files, in the order in which they are read: by the components of their paths.
	Documents []string
	// Stacks are those that the Environment lists, if the path is its directory for Stacks.
	Stacks []ListedStack
	// Skipped are the other files, except hidden ones and Markdown.
	Skipped []string
}

// ErrNoDocument reports a file argument with an unsupported suffix.
var ErrNoDocument = errors.New("is not a document: its name must end in .yaml, .yml or .json")

// List finds the documents at or below a path, following links. It joins the errors for broken links, names that are not UTF-8
// and nested repositories. A missing path is fs.ErrNotExist, unless an Environment lists Stacks for it.
func List(t *Tree, at string) (Listing, error) {
	stacks, stacksErr := listedStacks(t, at)
	listing, err := listFiles(t, at)
	if len(stacks) == 0 && stacksErr == nil {
		return listing, err
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	listing.Stacks = stacks
	return listing, errors.Join(err, stacksErr, checkUnwritten(stacks, listing.Documents))
}

func listFiles(t *Tree, at string) (Listing, error) {
	info, err := t.Stat(at)
	if err != nil {
		return Listing{}, err
	}
	if !info.IsDir() {
		if !IsDocument(at) {
			return Listing{}, ErrNoDocument
		}
		return Listing{Documents: []string{at}}, nil
	}
	l := lister{tree: t, root: at}
	l.directory(at, nil)
	slices.SortFunc(l.Documents, resource.ComparePaths)
	slices.SortFunc(l.Skipped, resource.ComparePaths)
	return l.Listing, errors.Join(l.errs...)
}

// maxLinkedDirectories limits how many directories one listing enters through links. Nested links can multiply their number.
const maxLinkedDirectories = 1000

// A lister builds the Listing of one directory and collects its errors.
type lister struct {
	Listing
	tree   *Tree
	root   string
	linked int
	errs   []error
}

func (l *lister) invalid(file, message, fix string) {
	l.errs = append(l.errs, &document.Error{File: file, Message: message, Fix: fix})
}

// directory lists dir. above holds its resolved ancestors, to detect loops.
func (l *lister) directory(dir string, above []string) {
	at, err := l.tree.Resolve(dir)
	if err != nil {
		l.errs = append(l.errs, err)
		return
	}
	if slices.Contains(above, at) {
		l.invalid(dir, "is a symbolic link to its own parent directory", "remove the link")
		return
	}
	entries, err := l.tree.ReadDir(dir)
	if err != nil {
		l.errs = append(l.errs, err)
		return
	}
	if above != nil && slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == ".git" }) {
		l.submodule(dir)
		return
	}
	above = append(slices.Clip(above), at)
	for _, entry := range entries {
		l.entry(path.Join(dir, entry.Name()), entry, above)
	}
}

func (l *lister) submodule(dir string) {
	l.invalid(dir, "is a nested repository, whose files are not committed here",
		"copy its documents into this repository, or move it to another directory")
}

// entry sorts one directory entry into documents, skipped files and errors, or lists it if it is a directory.
func (l *lister) entry(file string, entry fs.DirEntry, above []string) {
	isDocument := IsDocument(entry.Name())
	switch mode := entry.Type(); {
	case entry.Name() == ".git", l.isToolFile(file, entry): // ignored without a report
	case !utf8.ValidString(entry.Name()) && (entry.IsDir() || isDocument):
		l.invalid(fmt.Sprintf("%q", file), "has a name that is not UTF-8", "rename it")
	case entry.IsDir():
		if _, isLink := entry.(linkedEntry); isLink && !l.admitLink(file) {
			return
		}
		l.directory(file, above)
	case mode&fs.ModeSymlink != 0: // ReadDir could not follow the link, and Resolve returns the reason
		if _, err := l.tree.Resolve(file); err != nil {
			l.errs = append(l.errs, err)
		}
	case mode&fs.ModeIrregular != 0:
		l.submodule(file)
	case isDocument && !mode.IsRegular():
		l.invalid(file, "is "+wording.FileType(mode)+" and not a regular file", "put a file in its place")
	case isDocument:
		l.Documents = append(l.Documents, file)
	case !strings.HasPrefix(entry.Name(), ".") && !strings.EqualFold(path.Ext(entry.Name()), ".md"):
		l.Skipped = append(l.Skipped, file)
	}
}

// admitLink counts a link to a directory, and reports whether it is within the limit. Only the first one beyond it gets an error.
func (l *lister) admitLink(file string) bool {
	l.linked++
	if l.linked == maxLinkedDirectories+1 {
		l.invalid(file, fmt.Sprintf("is one of more than %d links to directories", maxLinkedDirectories), "link to fewer directories")
	}
	return l.linked <= maxLinkedDirectories
}

// Find returns the document file for a path without a suffix, such as "units/db.yaml" for "units/db", or "" if there is none. Two
// such files are a *resource.DuplicateRepresentationError.
func Find(t *Tree, stem string) (string, error) { return (&Finder{Tree: t}).Find(stem) }

// A Finder is like Find for many documents. It lists each directory once, so it does not see later changes.
type Finder struct {
	Tree   *Tree
	byStem map[string][]string
	listed map[string]bool
}

// Find returns the file that holds the document with this stem, as the function Find does.
func (f *Finder) Find(stem string) (string, error) {
	if f.listed == nil {
		f.byStem = map[string][]string{}
		f.listed = map[string]bool{}
	}
	if dir := path.Dir(stem); !f.listed[dir] {
		entries, err := f.Tree.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
		for _, entry := range entries {
			if name, ok := Stem(entry.Name()); ok && !entry.IsDir() {
				f.byStem[path.Join(dir, name)] = append(f.byStem[path.Join(dir, name)], path.Join(dir, entry.Name()))
			}
		}
		f.listed[dir] = true
	}
	found := f.byStem[path.Clean(stem)]
	switch len(found) {
	case 0:
		return "", nil
	case 1:
		return found[0], nil
	}
	return "", &resource.DuplicateRepresentationError{Paths: found}
}

// Hidden reports whether a file below dir has a name, or is in a folder, that starts with a dot.
func Hidden(dir, file string) bool {
	return strings.Contains("/"+strings.TrimPrefix(file, dir+"/"), "/.")
}

// isToolFile reports whether a hidden file belongs to an editor or another tool: ._a.yaml, .#a.yaml, .yamllint.yml,
// .vscode/settings.json. It reads a YAML or JSON file to decide, because that may be a real Unit. A skipped Unit would count as
// removed, and could be deleted.
func (l *lister) isToolFile(file string, entry fs.DirEntry) bool {
	switch {
	case entry.IsDir() || !Hidden(l.root, file):
		return false
	case entry.Type()&fs.ModeSymlink != 0:
		return strings.HasPrefix(path.Base(file), ".#") // an Emacs lock is a dangling link
	case !IsDocument(file):
		return entry.Type().IsRegular()
	}
	data, err := l.tree.ReadFile(file)
	return err == nil && !ResemblesDocument(data)
}

// ResemblesDocument reports whether text mentions a gitopsctr apiVersion. The text need not be valid.
func ResemblesDocument(text []byte) bool {
	return bytes.Contains(text, []byte("apiVersion")) && bytes.Contains(text, []byte(path.Dir(resource.CoreAPI)))
}
