package gitstate

import (
	"errors"
	"fmt"
	"io"
	"sync"
	"weak"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/storer"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
)

// objects is the object store of a run. It looks for an object in memory first, and then on disk.
type objects struct {
	mu     sync.RWMutex
	memory map[plumbing.Hash]plumbing.EncodedObject
	// built are the trees that this run created; they are stored nowhere else.
	built map[plumbing.Hash]*tree
	// parsed caches stored trees only while a snapshot uses them, so that a walk through history does not keep them all.
	parsed map[plumbing.Hash]weak.Pointer[tree]
	// created are the commits that a push has to send: those that this store made or markForPush marked, until the remote has them.
	created map[plumbing.Hash]bool
	// imported are the commits from external repositories.
	imported map[plumbing.Hash]bool
	// complete are the commits for which the store is known to have all trees and files.
	complete map[plumbing.Hash]bool
	// refused are the commits that the remote did not serve when it was asked for them.
	refused map[plumbing.Hash]bool
	// partial reports that the clone may lack blobs of commits that it has.
	partial bool
	// completeTrees are the trees of a partial clone whose blobs were all found.
	completeTrees map[plumbing.Hash]bool

	disk *diskObjects
}

var _ storer.EncodedObjectStorer = (*objects)(nil)

func openObjects(dir string, c *clone.Clone) (*objects, error) {
	disk, err := openDisk(dir, c)
	if err != nil {
		return nil, fmt.Errorf("private Git repository: %w", err)
	}
	return &objects{
		memory:   map[plumbing.Hash]plumbing.EncodedObject{},
		built:    map[plumbing.Hash]*tree{},
		parsed:   map[plumbing.Hash]weak.Pointer[tree]{},
		created:  map[plumbing.Hash]bool{},
		imported: map[plumbing.Hash]bool{},
		complete: map[plumbing.Hash]bool{},
		refused:  map[plumbing.Hash]bool{},
		disk:     disk,
		partial:  c.Partial(),

		completeTrees: map[plumbing.Hash]bool{},
	}, nil
}

// create stores an object made by this run.
func (o *objects) create(obj plumbing.EncodedObject) plumbing.Hash {
	id := obj.Hash() // computed here, so that concurrent readers do not race on it
	o.mu.Lock()
	defer o.mu.Unlock()
	if _, ok := o.memory[id]; !ok {
		o.memory[id] = obj
	}
	return id
}

// createBlob stores file content.
func (o *objects) createBlob(data []byte) plumbing.Hash {
	obj := &plumbing.MemoryObject{}
	obj.SetType(plumbing.BlobObject)
	_, _ = obj.Write(data) // copies; never fails
	return o.create(obj)
}

// blob reads file content into memory that the caller may change.
func (o *objects) blob(id plumbing.Hash) ([]byte, error) {
	data, err := o.content(plumbing.BlobObject, id)
	if err != nil {
		return nil, fmt.Errorf("blob %s: %w", id, err)
	}
	return data, nil
}

// content returns a copy of an object's content.
func (o *objects) content(t plumbing.ObjectType, id plumbing.Hash) ([]byte, error) {
	obj, err := o.EncodedObject(t, id)
	if err != nil {
		return nil, err
	}
	if _, inMemory := obj.(*plumbing.MemoryObject); inMemory {
		return readObject(obj)
	}
	return o.disk.read(obj)
}

func readObject(obj plumbing.EncodedObject) ([]byte, error) {
	r, err := obj.Reader()
	if err != nil {
		return nil, err
	}
	data := make([]byte, obj.Size())
	_, err = io.ReadFull(r, data)
	return data, errors.Join(err, r.Close())
}

// commit reads a commit. It returns plumbing.ErrObjectNotFound if the store does not have it.
func (o *objects) commit(id plumbing.Hash) (*object.Commit, error) { return object.GetCommit(o, id) }

func (o *objects) cachedTree(id plumbing.Hash) *tree {
	o.mu.RLock()
	defer o.mu.RUnlock()
	if t := o.built[id]; t != nil {
		return t
	}
	return o.parsed[id].Value()
}

func (o *objects) cacheTree(t *tree) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if t.made {
		o.built[t.id] = t
	} else {
		o.parsed[t.id] = weak.Make(t)
	}
}

// mark adds an ID to one of the sets of o, such as created, or removes it if value is false.
func (o *objects) mark(set map[plumbing.Hash]bool, id plumbing.Hash, value bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if value {
		set[id] = true
	} else {
		delete(set, id)
	}
}

// marked reports whether an ID is in one of the sets of o.
func (o *objects) marked(set map[plumbing.Hash]bool, id plumbing.Hash) bool {
	o.mu.RLock()
	defer o.mu.RUnlock()
	return set[id]
}

// EncodedObject looks an object up in all layers.
func (o *objects) EncodedObject(t plumbing.ObjectType, id plumbing.Hash) (plumbing.EncodedObject, error) {
	o.mu.RLock()
	obj, ok := o.memory[id]
	made := o.built[id]
	o.mu.RUnlock()
	if !ok && made != nil {
		return treeObject(made), nil
	}
	if !ok {
		var err error
		if obj, err = o.disk.lookup(id); err != nil {
			return nil, err
		}
	}
	if t != plumbing.AnyObject && obj.Type() != t {
		return nil, plumbing.ErrObjectNotFound
	}
	return obj, nil
}

// treeObject encodes a tree as a Git object.
func treeObject(t *tree) plumbing.EncodedObject {
	obj := &plumbing.MemoryObject{}
	obj.SetType(plumbing.TreeObject)
	_, _ = obj.Write(t.encode()) // never fails
	return obj
}

// SetEncodedObject stores an object in memory; the pack parser calls it.
func (o *objects) SetEncodedObject(obj plumbing.EncodedObject) (plumbing.Hash, error) {
	return o.create(obj), nil
}

// NewEncodedObject returns an empty object.
func (o *objects) NewEncodedObject() plumbing.EncodedObject { return &plumbing.MemoryObject{} }

// HasEncodedObject returns plumbing.ErrObjectNotFound for an object that no layer has.
func (o *objects) HasEncodedObject(id plumbing.Hash) error {
	if o.disk.lists(id) {
		return nil
	}
	_, err := o.EncodedObject(plumbing.AnyObject, id)
	return err
}

// EncodedObjectSize is the size of an object's content in bytes.
func (o *objects) EncodedObjectSize(id plumbing.Hash) (int64, error) {
	obj, err := o.EncodedObject(plumbing.AnyObject, id)
	if err != nil {
		return 0, err
	}
	return obj.Size(), nil
}

// IterEncodedObjects is not supported: nothing in this package enumerates objects.
func (o *objects) IterEncodedObjects(plumbing.ObjectType) (storer.EncodedObjectIter, error) {
	return nil, errors.New("objects cannot be enumerated")
}

// AddAlternate is not supported: the layers are fixed when the store is opened.
func (o *objects) AddAlternate(string) error { return errors.New("alternates are fixed") }
