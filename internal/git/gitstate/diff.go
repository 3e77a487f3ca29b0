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
	var walk func(base string, oldDir, newDir *tree)
	walk = func(base string, oldDir, newDir *tree) {
		differences(oldDir, newDir, func(old, now entry) {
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

// differences visits the entries that differ between two directories. An entry that is missing on one side is zero there. A file
// and a directory of the same name are separate entries.
func differences(before, after *tree, visit func(old, now entry)) {
	if before.id == after.id && !after.id.IsZero() {
		return
	}
	oldCursor := cursor{chunks: before.chunks}
	newCursor := cursor{chunks: after.chunks}
	for {
		oldCursor.skipShared(&newCursor)
		old, hasOld := oldCursor.entry()
		now, hasNew := newCursor.entry()
		switch {
		case !hasOld && !hasNew:
			return
		case hasNew && (!hasOld || old.compare(now) > 0): // added
			visit(entry{}, now)
			newCursor.next()
		case hasOld && (!hasNew || old.compare(now) < 0): // removed
			visit(old, entry{})
			oldCursor.next()
		default:
			if old.id != now.id || old.mode != now.mode || old.id.IsZero() {
				visit(old, now)
			}
			oldCursor.next()
			newCursor.next()
		}
	}
}

// A cursor iterates over the entries of a tree.
type cursor struct {
	chunks [][]entry
	at     int // the index in chunks[0]
}

func (c *cursor) entry() (entry, bool) {
	if len(c.chunks) == 0 {
		return entry{}, false
	}
	return c.chunks[0][c.at], true
}

func (c *cursor) next() {
	c.at++
	if c.at == len(c.chunks[0]) {
		c.chunks = c.chunks[1:]
		c.at = 0
	}
}

// skipShared advances both cursors past the chunks that their trees share.
func (c *cursor) skipShared(other *cursor) {
	for c.atChunkStart() && other.atChunkStart() && sameChunk(c.chunks[0], other.chunks[0]) {
		c.chunks = c.chunks[1:]
		other.chunks = other.chunks[1:]
	}
}

func (c *cursor) atChunkStart() bool { return c.at == 0 && len(c.chunks) > 0 }

// sameChunk reports whether two chunks are the same memory, and so have the same entries.
func sameChunk(a, b []entry) bool { return len(a) == len(b) && &a[0] == &b[0] }
