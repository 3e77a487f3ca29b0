package gitstate

import (
	"cmp"
	"io/fs"
)

// A Difference is a path at which two snapshots differ.
type Difference struct {
	Path string
	// Before and After are the Git IDs of the file's content; "" where there is no file.
	Before, After string
	// Mode is the new mode; see File.
	Mode fs.FileMode
}

// Since lists the files that differ from an earlier snapshot, in no particular order. It skips shared subtrees, so its
// cost follows the size of the change.
func (s *Snapshot) Since(before *Snapshot) []Difference {
	var out []Difference
	var walk func(base string, a, b *tree)
	walk = func(base string, a, b *tree) {
		differences(a, b, func(old, now entry) {
			name := cmp.Or(old.name, now.name)
			if old.dir == nil && now.dir == nil {
				d := Difference{Path: base + name, Before: blobID(old), After: blobID(now)}
				if now.name != "" {
					d.Mode = fileMode(now)
				}
				out = append(out, d)
				return
			}
			walk(base+name+"/", cmp.Or(old.dir, &tree{}), cmp.Or(now.dir, &tree{}))
		})
	}
	walk("", before.root, s.root)
	return out
}

// differences visits the entries that differ between two directories. A missing entry is zero, and a file and a directory of
// the same name are separate entries.
func differences(before, after *tree, visit func(old, now entry)) {
	if before.id == after.id && !after.id.IsZero() {
		return
	}
	a, b := cursor{chunks: before.chunks}, cursor{chunks: after.chunks}
	for {
		a.skipShared(&b)
		old, had := a.entry()
		now, has := b.entry()
		switch {
		case !had && !has:
			return
		case has && (!had || compareEntries(old.name, old.dir != nil, now.name, now.dir != nil) > 0):
			visit(entry{}, now)
			b.next()
		case had && (!has || compareEntries(old.name, old.dir != nil, now.name, now.dir != nil) < 0):
			visit(old, entry{})
			a.next()
		default:
			if old.id != now.id || old.mode != now.mode || old.id.IsZero() {
				visit(old, now)
			}
			a.next()
			b.next()
		}
	}
}

// A cursor iterates over the entries of a tree.
type cursor struct {
	chunks [][]entry
	at     int // in the first of chunks
}

func (c *cursor) entry() (entry, bool) {
	if len(c.chunks) == 0 {
		return entry{}, false
	}
	return c.chunks[0][c.at], true
}

func (c *cursor) next() {
	if c.at++; c.at == len(c.chunks[0]) {
		c.chunks, c.at = c.chunks[1:], 0
	}
}

// skipShared skips the chunks that both trees share.
func (c *cursor) skipShared(other *cursor) {
	for c.at == 0 && other.at == 0 && len(c.chunks) > 0 && len(other.chunks) > 0 &&
		len(c.chunks[0]) == len(other.chunks[0]) && &c.chunks[0][0] == &other.chunks[0][0] {
		c.chunks, other.chunks = c.chunks[1:], other.chunks[1:]
	}
}
