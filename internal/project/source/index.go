package source

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// An Index is a Tree prepared for lookups. It is safe for concurrent use.
type Index struct {
	tree Tree
	root *entry

	mu       sync.Mutex
	links    map[string]string // targets of symbolic links, by path
	pointers map[string]bool   // whether a path is a Git LFS pointer; Units share files
	ids      map[contentKey]string

	hasLinks   bool
	submodules []string
}

// An entry is a file or directory of the index. It is not changed after NewIndex.
type entry struct {
	file     File
	parent   *entry       // nil for the root
	children []namedEntry // sorted by name
}

// A namedEntry is a child of a directory.
type namedEntry struct {
	name string
	*entry
}

// child returns the entry of a directory that has the name, or nil.
func (e *entry) child(name string) *entry {
	at, found := slices.BinarySearchFunc(e.children, name, func(m namedEntry, name string) int { return strings.Compare(m.name, name) })
	if !found {
		return nil
	}
	return e.children[at].entry
}

func (e *entry) dir() bool { return e.file.Mode == ModeDir }

// NewIndex lists the tree once. A tree with unsafe paths (absolute, "..", below .git) or with one path twice is an error.
func NewIndex(t Tree) (*Index, error) {
	x := &Index{tree: t, root: &entry{file: File{Mode: ModeDir}},
		links: map[string]string{}, pointers: map[string]bool{}, ids: map[contentKey]string{}}
	files := slices.SortedFunc(slices.Values(t.Files()), func(a, b File) int { return strings.Compare(a.Path, b.Path) })
	for _, f := range files {
		if !validTreePath(f.Path) {
			return nil, fmt.Errorf("the source tree has the unsafe path %q; remove it from the repository", f.Path)
		}
		x.root.add(f, f.Path)
		x.hasLinks = x.hasLinks || f.Symlink()
		if f.Mode == ModeSubmodule {
			x.submodules = append(x.submodules, f.Path)
		}
	}
	return x, x.root.sort()
}

// add inserts a file at the path rest below e, and creates the directories on the way. Files must be added in the order of their
// paths, because it looks for an existing directory only in the last child.
func (e *entry) add(f File, rest string) {
	at := e
	for {
		name, below, more := strings.Cut(rest, "/")
		last := len(at.children) - 1
		alreadyAdded := last >= 0 && at.children[last].name == name
		if more && alreadyAdded && at.children[last].dir() {
			at = at.children[last].entry
			rest = below
			continue
		}
		child := &entry{file: f, parent: at}
		if more {
			child.file = File{Path: f.Path[:len(f.Path)-len(below)-1], Mode: ModeDir}
		}
		at.children = append(at.children, namedEntry{name, child})
		if !more {
			return
		}
		at = child
		rest = below
	}
}

// sort orders the children by name, recursively, and merges the entries that add has created for one directory. There can be two,
// because path order differs from name order: in "a", "a-b", "a/b", the file "a-b" separates the directory "a" from its content.
func (e *entry) sort() error {
	slices.SortStableFunc(e.children, func(a, b namedEntry) int { return strings.Compare(a.name, b.name) })
	kept := e.children[:0]
	for _, child := range e.children {
		if last := len(kept) - 1; last >= 0 && kept[last].name == child.name {
			if !kept[last].dir() || !child.dir() {
				return fmt.Errorf("the source tree has %q more than once", child.file.Path)
			}
			for _, below := range child.children { // the directory also had an entry of its own
				below.parent = kept[last].entry
				kept[last].children = append(kept[last].children, below)
			}
			continue
		}
		kept = append(kept, child)
	}
	e.children = kept
	for _, child := range e.children {
		if err := child.sort(); err != nil {
			return err
		}
	}
	return nil
}

// maxLinks is how many symbolic links one path may pass, as in Linux.
const maxLinks = 40

// follow resolves an entry, and returns nil for a dangling link. A link out of the tree is an *InputError.
func (x *Index) follow(e *entry) (*entry, error) {
	links := 0
	return x.followCounted(e, &links)
}

// followCounted is like follow, and counts the links that it passes in links. A chain longer than maxLinks counts as dangling.
func (x *Index) followCounted(e *entry, links *int) (*entry, error) {
	if !e.file.Symlink() {
		return e, nil
	}
	*links++
	if *links > maxLinks {
		return nil, nil
	}
	text, err := x.linkText(e.file.Path)
	if err != nil {
		return nil, err
	}
	var target *entry
	if strings.HasPrefix(text, "/") {
		err = ErrLeavesTree
	} else {
		target, err = x.walk(e.parent, text, links)
	}
	// Name this link in the error, unless the error already names a later link of the chain.
	var named *InputError
	if errors.Is(err, ErrLeavesTree) && !errors.As(err, &named) {
		err = &InputError{Index: NoIndex, File: e.file.Path, Err: ErrLeavesTree}
	}
	return target, err
}

// walk resolves a relative path without leaving the tree.
func (x *Index) walk(from *entry, path string, links *int) (*entry, error) {
	at := from
	parts := strings.Split(path, "/")
	for i, part := range parts {
		if part == "" || part == "." {
			continue
		}
		if !at.dir() {
			return nil, danglingWithin(at, parts[i:])
		}
		if part == ".." {
			if at.parent == nil {
				return nil, ErrLeavesTree
			}
			at = at.parent
			continue
		}
		child := at.child(part)
		if child == nil {
			return nil, danglingWithin(at, parts[i:])
		}
		next, err := x.followCounted(child, links)
		if err != nil {
			return nil, err
		}
		if next == nil {
			return nil, danglingWithin(at, parts[i:])
		}
		at = next
	}
	return at, nil
}

// danglingWithin checks the rest of a path that does not exist below at. It returns ErrLeavesTree if its ".." components would leave
// the tree, and otherwise nil.
func danglingWithin(at *entry, rest []string) error {
	depth := 0
	for e := at; e.parent != nil; e = e.parent {
		depth++
	}
	for _, part := range rest {
		switch part {
		case "", ".":
		case "..":
			depth--
			if depth < 0 {
				return ErrLeavesTree
			}
		default:
			depth++
		}
	}
	return nil
}

func (x *Index) linkText(path string) (string, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if text, ok := x.links[path]; ok {
		return text, nil
	}
	data, err := x.tree.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("read the symbolic link %s: %w", path, err)
	}
	x.links[path] = string(data)
	return string(data), nil
}
