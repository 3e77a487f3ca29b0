package gitstate

import (
	"errors"
	"fmt"
	"slices"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
)

// A draft records edits to a directory, so that the new tree is encoded once however many files change.
type draft struct {
	old *tree
	// changes holds the new state of each edited name.
	changes map[string]*change
	live    int // how many entries the directory has now
}

// change is the new state of a name: deleted, a file or a directory.
type change struct {
	file plumbing.Hash // of a file, else zero
	dir  *draft        // of a directory, else nil
}

func (c *change) gone() bool { return c.dir == nil && c.file.IsZero() }

func newDraft(old *tree) *draft {
	return &draft{old: old, changes: map[string]*change{}, live: old.size()}
}

// lookup reports the current type of a name.
func (d *draft) lookup(name string) (file, dir bool) {
	if c := d.changes[name]; c != nil {
		return !c.file.IsZero(), c.dir != nil
	}
	e, ok := d.old.child(name)
	return ok && e.dir == nil, ok && e.dir != nil
}

// put writes a file at names.
func (d *draft) put(names []string, id plumbing.Hash) error {
	name := names[0]
	file, dir := d.lookup(name)
	if len(names) == 1 {
		if dir {
			return errors.New("there is a directory of that name; delete it first")
		}
		if !file {
			d.live++
		}
		d.changes[name] = &change{file: id}
		return nil
	}
	if file {
		return fmt.Errorf("there is a file %q where a directory is needed; delete it first", name)
	}
	if dir {
		return d.open(name).put(names[1:], id)
	}
	below := newDraft(&tree{plain: true})
	if err := below.put(names[1:], id); err != nil {
		return err
	}
	d.changes[name] = &change{dir: below}
	d.live++
	return nil
}

// open returns the draft of an existing subdirectory.
func (d *draft) open(name string) *draft {
	c := d.changes[name]
	if c == nil {
		e, _ := d.old.get(name, true)
		c = &change{dir: newDraft(e.dir)}
		d.changes[name] = c
	}
	return c.dir
}

// remove deletes a path, and any directory that this empties.
func (d *draft) remove(names []string) {
	name := names[0]
	file, dir := d.lookup(name)
	switch {
	case dir && len(names) > 1:
		below := d.open(name)
		below.remove(names[1:])
		if below.live > 0 {
			return
		}
	case !dir && (!file || len(names) > 1):
		return
	}
	d.changes[name] = &change{}
	d.live--
}

// build returns the edited tree, or the old one if nothing changed.
func (d *draft) build(o *objects) *tree {
	edits := d.edits(o)
	if len(edits) == 0 {
		return d.old
	}
	chunks := make([][]entry, 0, len(d.old.chunks)+len(edits)/chunkSize+1)
	for i, chunk := range d.old.chunks {
		mine := edits
		if i+1 < len(d.old.chunks) { // the last chunk takes all that is left
			next := d.old.chunks[i+1][0]
			n, _ := slices.BinarySearchFunc(edits, next,
				func(e edited, next entry) int {
					return compareEntries(e.name, e.dir != nil, next.name, next.dir != nil)
				})
			mine = edits[:n]
		}
		edits = edits[len(mine):]
		if len(mine) == 0 {
			chunks = append(chunks, chunk)
			continue
		}
		chunks = appendChunk(chunks, merge(chunk, mine))
	}
	return o.withChunks(appendChunk(chunks, merge(nil, edits)))
}

// appendChunk adds entries as one chunk, or as several when they have become too many.
func appendChunk(chunks [][]entry, entries []entry) [][]entry {
	if len(entries) > 2*chunkSize {
		return append(chunks, newChunks(entries)...)
	}
	if len(entries) > 0 {
		chunks = append(chunks, entries)
	}
	return chunks
}

// edited is an entry to replace or remove.
type edited struct {
	entry
	out bool
}

// edits are the differences to the old tree, in Git's order.
func (d *draft) edits(o *objects) []edited {
	var out []edited
	for name, c := range d.changes {
		old, had := d.old.child(name)
		var now entry
		switch {
		case c.dir != nil:
			dir := c.dir.build(o)
			now = entry{name: name, mode: filemode.Dir, id: dir.id, dir: dir}
		case !c.gone():
			now = entry{name: name, mode: filemode.Regular, id: c.file}
		}
		if had && !c.gone() && old.id == now.id && old.mode == now.mode {
			continue
		}
		if had && (c.gone() || (old.dir != nil) != (now.dir != nil)) { // files and directories sort differently
			out = append(out, edited{old, true})
		}
		if !c.gone() {
			out = append(out, edited{now, false})
		}
	}
	slices.SortFunc(out, func(a, b edited) int { return compareEntries(a.name, a.dir != nil, b.name, b.dir != nil) })
	return out
}

// merge applies edits to a chunk. Both are in Git's order.
func merge(chunk []entry, edits []edited) []entry {
	out := make([]entry, 0, len(chunk)+len(edits))
	for _, e := range edits {
		for len(chunk) > 0 && compareEntries(chunk[0].name, chunk[0].dir != nil, e.name, e.dir != nil) < 0 {
			out, chunk = append(out, chunk[0]), chunk[1:]
		}
		if len(chunk) > 0 && compareEntries(chunk[0].name, chunk[0].dir != nil, e.name, e.dir != nil) == 0 {
			chunk = chunk[1:]
		}
		if !e.out {
			out = append(out, e.entry)
		}
	}
	return append(out, chunk...)
}
