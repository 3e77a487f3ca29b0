package gitstate

import (
	"bytes"
	"cmp"
	"crypto/sha1" // for Git object IDs, not for security
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"
	"strconv"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
)

// A tree is an immutable directory. Its entries are split into chunks, so that an edit copies only the chunks that it touches. The old
// and the new tree share all other chunks and subtrees. Otherwise each commit would copy a directory that lists every Unit.
type tree struct {
	id plumbing.Hash
	// chunks hold the entries in Git's order. No chunk is empty.
	chunks [][]entry
	// plain reports that all files at any depth are regular and not executable, as published trees are.
	plain bool
	// made reports that this run created the tree. Its object is encoded on demand.
	made bool
}

// chunkSize is the initial number of entries in a chunk.
const chunkSize = 64

// newChunks splits entries, which must be in Git's order.
func newChunks(entries []entry) [][]entry {
	return slices.Collect(slices.Chunk(entries, chunkSize))
}

// all iterates over the entries in Git's order.
func (t *tree) all() iter.Seq[entry] {
	return func(yield func(entry) bool) {
		for _, chunk := range t.chunks {
			for _, e := range chunk {
				if !yield(e) {
					return
				}
			}
		}
	}
}

// size returns the number of entries directly in t.
func (t *tree) size() int {
	n := 0
	for _, chunk := range t.chunks {
		n += len(chunk)
	}
	return n
}

// An entry is a file or subdirectory of a tree.
type entry struct {
	name string
	mode filemode.FileMode
	id   plumbing.Hash
	dir  *tree // set when mode is Dir
}

// compare orders two entries as Git does.
func (e entry) compare(other entry) int {
	return compareEntries(e.name, e.dir != nil, other.name, other.dir != nil)
}

// compareEntries orders two entries as Git does, given their names and whether they are directories. Walking trees in this order
// visits file paths in byte order.
func compareEntries(aName string, aDir bool, bName string, bDir bool) int {
	n := min(len(aName), len(bName))
	if c := strings.Compare(aName[:n], bName[:n]); c != 0 {
		return c
	}
	return cmp.Compare(nameEnd(aName, aDir, n), nameEnd(bName, bDir, n))
}

// nameEnd returns name[n]. Past the end of the name, it returns "/" for a directory and 0 for a file, because Git sorts a directory as if
// its name ended in a slash.
func nameEnd(name string, dir bool, n int) byte {
	switch {
	case n < len(name):
		return name[n]
	case dir:
		return '/'
	}
	return 0
}

// get returns the entry with a name: a directory if dir is set, and otherwise a file. The two sort differently, so the search must know.
func (t *tree) get(name string, dir bool) (entry, bool) {
	// Find the last chunk that does not begin after the name, then the name in that chunk.
	at := sort.Search(len(t.chunks), func(i int) bool {
		first := &t.chunks[i][0]
		return compareEntries(first.name, first.dir != nil, name, dir) > 0
	}) - 1
	if at < 0 {
		return entry{}, false
	}
	chunk := t.chunks[at]
	i := sort.Search(len(chunk), func(i int) bool { return compareEntries(chunk[i].name, chunk[i].dir != nil, name, dir) >= 0 })
	if i == len(chunk) || compareEntries(chunk[i].name, chunk[i].dir != nil, name, dir) != 0 {
		return entry{}, false
	}
	return chunk[i], true
}

// child finds a file or directory.
func (t *tree) child(name string) (entry, bool) {
	if e, ok := t.get(name, false); ok {
		return e, true
	}
	return t.get(name, true)
}

// find follows a slash-separated path. The path "." is the tree itself.
func (t *tree) find(path string) (entry, bool) {
	e := entry{name: ".", mode: filemode.Dir, id: t.id, dir: t}
	if path == "." {
		return e, true
	}
	for name := range strings.SplitSeq(path, "/") {
		if e.dir == nil {
			return entry{}, false
		}
		next, ok := e.dir.child(name)
		if !ok {
			return entry{}, false
		}
		e = next
	}
	return e, true
}

// walk visits the files below t, sorted by path. base is "" or ends in "/".
func (t *tree) walk(base string, visit func(path string, e entry)) {
	for e := range t.all() {
		if e.dir != nil {
			e.dir.walk(base+e.name+"/", visit)
		} else {
			visit(base+e.name, e)
		}
	}
}

// count returns the number of files at any depth below t.
func (t *tree) count() int {
	n := 0
	for e := range t.all() {
		if e.dir != nil {
			n += e.dir.count()
		} else {
			n++
		}
	}
	return n
}

// tree loads a tree with all its subdirectories.
func (o *objects) tree(id plumbing.Hash) (*tree, error) {
	return o.loadTree(id, 0)
}

// maxTreeDepth bounds recursion on hostile trees.
const maxTreeDepth = 256

func (o *objects) loadTree(id plumbing.Hash, depth int) (*tree, error) {
	if t := o.cachedTree(id); t != nil {
		return t, nil
	}
	if depth > maxTreeDepth {
		return nil, fmt.Errorf("directories are nested deeper than %d", maxTreeDepth)
	}
	raw, err := o.content(plumbing.TreeObject, id)
	if err != nil {
		return nil, fmt.Errorf("tree %s: %w", id, err)
	}
	t := &tree{id: id, plain: true}
	entries := make([]entry, 0, bytes.Count(raw, []byte{0})) // at least one NUL per entry
	for len(raw) > 0 {
		var e entry
		if e, raw, err = decodeEntry(raw); err != nil {
			return nil, fmt.Errorf("tree %s: %w", id, err)
		}
		if err := checkName(e.name); err != nil {
			return nil, fmt.Errorf("tree %s: %w", id, err)
		}
		if e.mode == filemode.Dir {
			if e.dir, err = o.loadTree(e.id, depth+1); err != nil {
				return nil, err
			}
		}
		t.plain = t.plain && isPlain(e)
		entries = append(entries, e)
	}
	t.chunks = newChunks(entries)
	o.cacheTree(t)
	return t, nil
}

// errBadTree reports a malformed tree object.
var errBadTree = errors.New("is truncated or malformed")

// decodeEntry reads the first entry of a tree object: mode, space, name, NUL, ID.
func decodeEntry(raw []byte) (e entry, rest []byte, err error) {
	mode, rest, ok := bytes.Cut(raw, []byte{' '})
	name, rest, ended := bytes.Cut(rest, []byte{0})
	if !ok || !ended || len(rest) < len(e.id) {
		return entry{}, nil, errBadTree
	}
	if e.mode, err = filemode.New(string(mode)); err != nil {
		return entry{}, nil, errBadTree
	}
	e.name = string(name)
	copy(e.id[:], rest)
	return e, rest[len(e.id):], nil
}

// encode returns the content of the tree's Git object.
func (t *tree) encode() []byte {
	size := 0
	for e := range t.all() {
		size += len("100644 ") + len(e.name) + 1 + len(e.id)
	}
	raw := make([]byte, 0, size)
	for e := range t.all() {
		raw = strconv.AppendUint(raw, uint64(e.mode), 8)
		raw = append(raw, ' ')
		raw = append(raw, e.name...)
		raw = append(raw, 0)
		raw = append(raw, e.id[:]...)
	}
	return raw
}

func isPlain(e entry) bool {
	if e.dir != nil {
		return e.dir.plain
	}
	return e.mode == filemode.Regular
}

// withChunks returns the tree with these entries, and stores it unless an equal tree is cached.
func (o *objects) withChunks(chunks [][]entry) *tree {
	t := &tree{chunks: chunks, plain: true, made: true}
	for e := range t.all() {
		t.plain = t.plain && isPlain(e)
	}
	raw := t.encode()
	h := sha1.New()
	_, _ = fmt.Fprintf(h, "tree %d\x00", len(raw)) // writing to a hash never fails
	_, _ = h.Write(raw)
	h.Sum(t.id[:0])
	if known := o.cachedTree(t.id); known != nil {
		return known
	}
	o.cacheTree(t)
	return t
}

// errUnsafeName marks names that must never become a path on disk.
var errUnsafeName = errors.New("unsafe file name")

// checkName checks one component of a path.
func checkName(name string) error {
	reserved := name == "." || name == ".." || strings.EqualFold(name, ".git")
	if name == "" || reserved || strings.ContainsAny(name, "/\x00") {
		return fmt.Errorf("%w %q", errUnsafeName, name)
	}
	return nil
}
