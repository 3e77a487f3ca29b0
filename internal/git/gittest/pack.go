package gittest

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/hash"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// An objectReader returns an object of a repository, or plumbing.ErrObjectNotFound.
type objectReader func(plumbing.Hash) (plumbing.EncodedObject, error)

// An objectSet collects objects of a repository together with those that they refer to.
type objectSet struct {
	read objectReader
	ids  map[plumbing.Hash]bool
}

func newObjectSet(read objectReader) objectSet {
	return objectSet{read: read, ids: map[plumbing.Hash]bool{}}
}

// A missingCommitError reports a commit that the repository lacks.
type missingCommitError struct{ id plumbing.Hash }

func (e missingCommitError) Error() string { return "no commit " + e.id.String() }

// addHistory adds commits with their files, and their ancestors down to a depth, where 0 means all. It returns the commits at that depth.
func (s objectSet) addHistory(level []plumbing.Hash, depth int) (boundary []plumbing.Hash, err error) {
	for n := 1; len(level) > 0; n++ {
		var parents []plumbing.Hash
		for _, id := range level {
			if s.ids[id] {
				continue
			}
			commit, err := s.addCommit(id)
			if err != nil {
				return nil, err
			}
			if n == depth {
				boundary = append(boundary, id)
			} else {
				parents = append(parents, commit.ParentHashes...)
			}
		}
		level = parents
	}
	return boundary, nil
}

// addCommit adds one commit with its files.
func (s objectSet) addCommit(id plumbing.Hash) (*object.Commit, error) {
	o, err := s.read(id)
	if err != nil || o.Type() != plumbing.CommitObject {
		return nil, missingCommitError{id}
	}
	commit := &object.Commit{}
	if err := commit.Decode(o); err != nil {
		return nil, err
	}
	s.ids[id] = true
	return commit, s.addTree(commit.TreeHash)
}

func (s objectSet) addTree(id plumbing.Hash) error {
	if s.ids[id] {
		return nil
	}
	o, err := s.read(id)
	if err != nil {
		return err
	}
	var tree object.Tree
	if err := tree.Decode(o); err != nil {
		return err
	}
	s.ids[id] = true
	for _, entry := range tree.Entries {
		if entry.Mode == filemode.Submodule {
			continue
		}
		if entry.Mode.IsFile() {
			s.ids[entry.Hash] = true
		} else if err := s.addTree(entry.Hash); err != nil {
			return err
		}
	}
	return nil
}

// writePack writes a pack with the entry of each object.
func writePack(out *bytes.Buffer, ids map[plumbing.Hash]bool, entryOf func(plumbing.Hash) ([]byte, error)) error {
	var entries []byte
	for id := range ids {
		entry, err := entryOf(id)
		if err != nil {
			return err
		}
		entries = append(entries, entry...)
	}
	pack := append(binary.BigEndian.AppendUint32([]byte("PACK\x00\x00\x00\x02"), uint32(len(ids))), entries...)
	sum := hash.New(hash.CryptoType)
	_, err := sum.Write(pack)
	out.Write(sum.Sum(pack))
	return err
}

// packEntry encodes an object for a pack, without compression or a delta.
func (read objectReader) packEntry(id plumbing.Hash) ([]byte, error) {
	o, err := read(id)
	if err != nil {
		return nil, err
	}
	var entry bytes.Buffer
	next := byte(o.Type()&7)<<4 | byte(o.Size()&15)
	for size := o.Size() >> 4; size > 0; size >>= 7 {
		entry.WriteByte(next | 0x80)
		next = byte(size & 0x7f)
	}
	entry.WriteByte(next)
	if err := deflate(&entry, "", o); err != nil {
		return nil, err
	}
	return entry.Bytes(), nil
}

// deflaters are reused, because each allocates about a megabyte.
var deflaters = sync.Pool{New: func() any {
	w, _ := zlib.NewWriterLevel(nil, zlib.NoCompression) // the level is valid
	return w
}}

// deflate writes a header and an object's content as one zlib stream.
func deflate(out io.Writer, header string, o plumbing.EncodedObject) error {
	content, err := o.Reader()
	if err != nil {
		return err
	}
	w, _ := deflaters.Get().(*zlib.Writer)
	defer deflaters.Put(w)
	w.Reset(out)
	_, err = io.Copy(w, io.MultiReader(strings.NewReader(header), content))
	return errors.Join(err, w.Close(), content.Close())
}
