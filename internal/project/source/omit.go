package source

import (
	"path"

	"github.com/bmatcuk/doublestar/v4"
)

// Matching returns the files and directories that any of the globs matches.
func (x *Index) Matching(globs []string) *Paths {
	matched := &Paths{}
	var visit func(*entry, string)
	visit = func(dir *entry, glob string) {
		for _, child := range dir.children {
			if doublestar.MatchUnvalidated(glob, child.file.Path) {
				matched.Add(child.file.Path)
			} else {
				visit(child.entry, glob)
			}
		}
	}
	for _, glob := range globs {
		visit(x.root, path.Clean(glob))
	}
	return matched
}

// Omissions returns the fewest paths that cover everything in excluded but not in kept, for Request.Omit. For example, if docs is
// excluded and docs/api is kept, it returns the other entries of docs.
func (x *Index) Omissions(excluded, kept *Paths) (omitted []string) {
	var visit func(*entry)
	visit = func(dir *entry) {
		for _, child := range dir.children {
			switch name := child.file.Path; {
			case !excluded.Overlaps(name) || kept.Covers(name):
			case excluded.Covers(name) && !kept.Overlaps(name):
				omitted = append(omitted, name)
			default:
				visit(child.entry)
			}
		}
	}
	visit(x.root)
	return omitted
}

// Unused returns the files and directories of the checkout that contain no path of used and take at least minimum bytes. It also
// returns their total size.
func (c *Checkout) Unused(used *Paths, minimum int64) (paths []string, total int64) {
	everything := &Paths{}
	everything.Add(".")
	for _, name := range c.index.Omissions(everything, used) {
		if c.files.omits(name) {
			continue
		}
		if size := c.files.diskUse(c.index.entryAt(name)); size >= minimum {
			paths = append(paths, name)
			total += size
		}
	}
	return paths, total
}

func (c *workDir) omits(name string) bool {
	return name != "." && (c.omitted[name] || c.omits(path.Dir(name)))
}

// blockSize is the usual unit of allocation of file systems.
const blockSize = 4096

// diskUse estimates the bytes that an entry takes, with everything below it.
func (c *workDir) diskUse(e *entry) int64 {
	size := int64(blockSize)
	if written, ok := c.written[e.file.Path]; ok && written.file == e.file {
		size += written.info.Size() / blockSize * blockSize
	}
	for _, child := range e.children {
		if !c.omitted[child.file.Path] {
			size += c.diskUse(child.entry)
		}
	}
	return size
}
