package source

import (
	"cmp"
	"errors"
	"slices"
	"strings"
)

// maxSteps bounds how many names one pattern is compared with. A "**" in a tree of 100,000 files stays below it; patterns
// that go through symbolic links to their own directory do not.
const maxSteps = 400_000

// A Match is one path that a pattern selects.
type Match struct {
	// Path is relative to the pattern's base directory, with links unresolved.
	Path string
	// File is the entry of the tree: ModeDir for a directory. A symbolic link is not followed.
	File File

	entry *entry
}

// Glob returns the sorted matches of a pattern below dir, or none. Wildcards match leading dots, "**" matches any number of directories
// without following links, and a trailing slash matches only directories. An unsafe pattern, and one that enters a submodule, is an
// *InputError.
func (x *Index) Glob(dir, pattern string) ([]Match, error) {
	if err := CheckPath(pattern); err != nil {
		return nil, err
	}
	start, err := x.lookup(dir)
	if err != nil || start == nil {
		return nil, err
	}
	return x.glob(start, pattern, func(File) bool { return false })
}

// lookup returns the entry at a path, following links. It returns nil if the path does not exist.
func (x *Index) lookup(path string) (*entry, error) {
	links := 0
	return x.walk(x.root, path, &links)
}

func (x *Index) glob(start *entry, pattern string, accepts submoduleFilter) ([]Match, error) {
	g := globber{index: x, accepts: accepts, seen: map[visit]bool{}, steps: maxSteps}
	if err := g.match(cursor{entry: start, literal: true}, splitPattern(pattern)); err != nil {
		return nil, inputError(pattern, err)
	}
	slices.SortFunc(g.found, func(a, b Match) int { return strings.Compare(a.Path, b.Path) })
	return slices.CompactFunc(g.found, func(a, b Match) bool { return a.Path == b.Path }), nil
}

// A submoduleFilter reports whether a pattern may select a submodule.
type submoduleFilter func(submodule File) bool

// A globber holds the state of matching one pattern against the tree.
type globber struct {
	index   *Index
	accepts submoduleFilter
	seen    map[visit]bool
	found   []Match // may contain duplicates
	steps   int
}

// A visit is a path and the number of remaining pattern components. Each is tried once.
type visit struct {
	path string
	left int
}

// A cursor is the matcher's position in the tree.
type cursor struct {
	entry   *entry
	path    string // "" is the start
	literal bool   // the last component was matched by its name, not by a wildcard
}

func (p cursor) child(m namedEntry, literal bool) cursor {
	path := m.name
	if p.path != "" {
		path = p.path + "/" + m.name
	}
	return cursor{entry: m.entry, path: path, literal: literal}
}

// match matches the remaining components of the pattern.
func (g *globber) match(at cursor, parts []string) error {
	v := visit{at.path, len(parts)}
	if g.seen[v] {
		return nil
	}
	g.seen[v] = true
	if len(parts) == 0 {
		g.emit(at)
		return nil
	}
	dir, err := g.directory(at)
	if err != nil || dir == nil {
		return err
	}
	inside := cursor{entry: dir, path: at.path}
	if dir.file.Mode == ModeSubmodule {
		return g.enterSubmodule(inside)
	}
	part := parts[0]
	rest := parts[1:]
	switch {
	case part == "":
		g.emit(at)
		return nil
	case part == "**":
		for len(rest) > 0 && rest[0] == "**" {
			rest = rest[1:]
		}
		if err := g.match(at, rest); err != nil {
			return err
		}
		return g.descend(inside, rest)
	case isGlob(part):
		for _, child := range dir.children {
			g.steps--
			if g.steps < 0 {
				return ErrTooBroad
			}
			if MatchName(part, child.name) {
				if err := g.match(inside.child(child, false), rest); err != nil {
					return err
				}
			}
		}
		return nil
	}
	child := dir.child(part)
	if child == nil {
		return nil
	}
	return g.match(inside.child(namedEntry{part, child}, true), rest)
}

// descend matches rest in every subdirectory. An empty rest matches everything.
func (g *globber) descend(at cursor, rest []string) error {
	for _, m := range at.entry.children {
		g.steps--
		if g.steps < 0 {
			return ErrTooBroad
		}
		child := at.child(m, false)
		if child.entry.file.Mode == ModeSubmodule {
			if err := g.enterSubmodule(child); err != nil {
				return err
			}
			continue
		}
		if child.entry.dir() || len(rest) == 0 {
			if err := g.match(child, rest); err != nil {
				return err
			}
		}
		if child.entry.dir() {
			if err := g.descend(child, rest); err != nil {
				return err
			}
		}
	}
	return nil
}

// enterSubmodule matches a submodule as a whole. Its files are not in the tree, so any of them may match the rest of the pattern.
func (g *globber) enterSubmodule(at cursor) error {
	if !g.accepts(at.entry.file) {
		return &InputError{Index: NoIndex, File: at.entry.file.Path, Err: ErrSubmodule}
	}
	g.emit(at)
	return nil
}

// directory resolves a position to a directory or submodule, or nil. A link out of the tree is an error only if the pattern names it.
func (g *globber) directory(at cursor) (*entry, error) {
	target, err := g.index.follow(at.entry)
	if errors.Is(err, ErrLeavesTree) && !at.literal {
		return nil, nil
	}
	if err != nil || target == nil {
		return nil, err
	}
	if !target.dir() && target.file.Mode != ModeSubmodule {
		return nil, nil
	}
	return target, nil
}

func (g *globber) emit(at cursor) {
	g.found = append(g.found, Match{Path: cmp.Or(at.path, "."), File: at.entry.file, entry: at.entry})
}
