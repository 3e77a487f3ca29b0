package source

import (
	"iter"
	"maps"
	"path"
	"slices"
)

// Paths is a set of files and whole directories, by their clean paths in a tree. The zero value is empty.
type Paths struct {
	// members are the added paths, and parents are all directories above them.
	members, parents map[string]bool
}

// Add adds files or whole directories to the set.
func (p *Paths) Add(names ...string) {
	if p.members == nil {
		p.members = map[string]bool{}
		p.parents = map[string]bool{}
	}
	for _, name := range names {
		p.members[name] = true
		for name != "." && !p.parents[path.Dir(name)] {
			name = path.Dir(name)
			p.parents[name] = true
		}
	}
}

// Covers reports whether a path, or a directory above it, is in the set.
func (p *Paths) Covers(name string) bool {
	for ; !p.members[name]; name = path.Dir(name) {
		if name == path.Dir(name) {
			return false
		}
	}
	return true
}

// Overlaps reports whether the set covers a path or has anything below it.
func (p *Paths) Overlaps(name string) bool { return p.parents[name] || p.Covers(name) }

// Sorted returns the paths that are not below another one.
func (p *Paths) Sorted() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(p.members)), func(name string) bool { return name != "." && p.Covers(path.Dir(name)) })
}

// Below yields the files, links and submodules at and below a path, without following the links among them.
func (x *Index) Below(name string) iter.Seq[File] {
	return func(yield func(File) bool) {
		if e, err := x.lookup(name); err == nil && e != nil {
			e.each(yield)
		}
	}
}

func (e *entry) each(yield func(File) bool) bool {
	if !e.dir() {
		return yield(e.file)
	}
	for _, child := range e.children {
		if !child.each(yield) {
			return false
		}
	}
	return true
}

// Entry returns the file, link or directory at a path. It follows no links, so the directories of the path must be real ones.
func (x *Index) Entry(name string) (File, bool) {
	if e := x.entryAt(name); e != nil {
		return e.file, true
	}
	return File{}, false
}

func (x *Index) entryAt(name string) *entry {
	e := x.root
	for _, part := range splitPattern(name) {
		if e = e.child(part); e == nil {
			return nil
		}
	}
	return e
}
