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
	live    int // the number of entries after the edits
}

// change is the new state of a name: deleted, a file or a directory.
type change struct {
	file plumbing.Hash // of a file, else zero
	mode filemode.FileMode
	dir  *draft // of a directory, else nil
}

func (c *change) gone() bool { return c.dir == nil && c.file.IsZero() }

func newDraft(old *tree) *draft {
	return &draft{old: old, changes: map[string]*change{}, live: old.size()}
}

// lookup reports whether a name is currently a file or a directory. It is neither if it does not exist.
func (d *draft) lookup(name string) (file, dir bool) {
	if c := d.changes[name]; c != nil {
		return !c.file.IsZero(), c.dir != nil
	}
	e, ok := d.old.child(name)
	return ok && e.dir == nil, ok && e.dir != nil
}

// put writes a file and creates its directories. names are the components of its path.
func (d *draft) put(names []string, id plumbing.Hash, mode filemode.FileMode) error {
	name := names[0]
	file, dir := d.lookup(name)
	if len(names) == 1 {
		if dir {
			return errors.New("there is a directory of that name; delete it first")
		}
		if !file {
			d.live++
		}
		d.changes[name] = &change{file: id, mode: mode}
		return nil
	}
	if file {
		return fmt.Errorf("there is a file %q where a directory is needed; delete it first", name)
	}
	if dir {
		return d.open(name).put(names[1:], id, mode)
	}
	below := newDraft(&tree{plain: true})
	if err := below.put(names[1:], id, mode); err != nil {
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
	if !file && !dir {
		return
	}
	if len(names) > 1 {
		if !dir { // no path exists below a file
			return
		}
		below := d.open(name)
		below.remove(names[1:])
		if below.live > 0 {
			return
		}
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
	// Each chunk takes the edits that sort before the next chunk. A chunk without edits is shared with the old tree.
	for i, chunk := range d.old.chunks {
		chunkEdits := edits
		if i+1 < len(d.old.chunks) { // the last chunk takes all remaining edits
			next := d.old.chunks[i+1][0]
			n, _ := slices.BinarySearchFunc(edits, next, edited.compare)
			chunkEdits = edits[:n]
		}
		edits = edits[len(chunkEdits):]
		if len(chunkEdits) == 0 {
			chunks = append(chunks, chunk)
			continue
		}
		chunks = appendChunk(chunks, merge(chunk, chunkEdits))
	}
	return o.withChunks(appendChunk(chunks, merge(nil, edits))) // edits remain only if the old tree is empty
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

// edited is an entry to add, replace or remove.
type edited struct {
	entry
	remove bool
}

// edits returns the differences from the old tree, in Git's order. It builds the edited subdirectories.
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
			now = entry{name: name, mode: c.mode, id: c.file}
		}
		unchanged := !c.gone() && old.id == now.id && old.mode == now.mode
		if had && unchanged {
			continue
		}
		typeChanged := (old.dir != nil) != (now.dir != nil)
		if had && (c.gone() || typeChanged) { // files and directories sort differently, so one cannot replace the other in place
			out = append(out, edited{entry: old, remove: true})
		}
		if !c.gone() {
			out = append(out, edited{entry: now})
		}
	}
	slices.SortFunc(out, func(a, b edited) int { return a.compare(b.entry) })
	return out
}

// merge applies edits to a chunk. Both are in Git's order.
func merge(chunk []entry, edits []edited) []entry {
	out := make([]entry, 0, len(chunk)+len(edits))
	for _, e := range edits {
		for len(chunk) > 0 && chunk[0].compare(e.entry) < 0 {
			out = append(out, chunk[0])
			chunk = chunk[1:]
		}
		if len(chunk) > 0 && chunk[0].compare(e.entry) == 0 {
			chunk = chunk[1:]
		}
		if !e.remove {
			out = append(out, e.entry)
		}
	}
	return append(out, chunk...)
}
