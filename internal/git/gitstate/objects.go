package gitstate

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"weak"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/cache"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/plumbing/storer"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"github.com/go-git/go-git/v5/storage/filesystem/dotgit"
)

// objects is the layered object store: memory, then the private repository, then the clone's object directories. go-git's
// own alternates are not used because it reopens and reindexes them on every lookup.
type objects struct {
	mu     sync.RWMutex
	memory map[plumbing.Hash]plumbing.EncodedObject
	// built are the trees that this run created; they are stored nowhere else.
	built map[plumbing.Hash]*tree
	// parsed caches stored trees only while a snapshot uses them, so that a walk through history does not keep them all.
	parsed map[plumbing.Hash]weak.Pointer[tree]
	// created are the commits that this store made and that the remote is not known to have.
	created map[plumbing.Hash]bool
	// imported are the commits that were taken from other repositories than the remote.
	imported map[plumbing.Hash]bool
	// complete are the commits whose complete tree the store is known to have.
	complete map[plumbing.Hash]bool
	// partial reports that the clone may lack blobs of commits that it has.
	partial bool

	diskMu  sync.Mutex // go-git's storage is not safe for concurrent use
	private *filesystem.Storage
	packed  bool                        // private has packs; while it has none it need not be searched
	clone   []*filesystem.ObjectStorage // the clone's own objects, and its alternates'
	git     *catFile                    // nil without a clone
}

var _ storer.EncodedObjectStorer = (*objects)(nil)

// openObjects makes the private repository in dir and layers it over the clone's objects.
func openObjects(dir string, c *Clone) (*objects, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("private Git repository: %w", err)
	}
	o := &objects{
		memory:   map[plumbing.Hash]plumbing.EncodedObject{},
		built:    map[plumbing.Hash]*tree{},
		parsed:   map[plumbing.Hash]weak.Pointer[tree]{},
		created:  map[plumbing.Hash]bool{},
		imported: map[plumbing.Hash]bool{},
		complete: map[plumbing.Hash]bool{},
	}
	shared := cache.NewObjectLRU(32 * cache.MiByte)
	o.private = filesystem.NewStorageWithOptions(osfs.New(dir), shared, filesystem.Options{KeepDescriptors: true})
	if err := o.private.Init(); err != nil {
		return nil, fmt.Errorf("private Git repository: %w", err)
	}
	head := plumbing.NewSymbolicReference(plumbing.HEAD, plumbing.Main)
	if err := o.private.SetReference(head); err != nil {
		return nil, fmt.Errorf("private Git repository: %w", err)
	}
	if c == nil {
		return o, nil
	}
	o.partial = c.partial
	o.git = &catFile{gitDir: dir, objectDir: filepath.Join(c.commonDir, "objects"), environ: c.environ}
	for _, d := range c.objectDirs {
		git := dotgit.New(osfs.New(filepath.Dir(d)))
		layer := filesystem.NewObjectStorageWithOptions(git, shared, filesystem.Options{KeepDescriptors: true})
		o.clone = append(o.clone, layer)
	}
	return o, nil
}

func (o *objects) close() error {
	o.diskMu.Lock()
	defer o.diskMu.Unlock()
	if o.git != nil {
		o.git.close()
	}
	err := o.private.Close()
	for _, l := range o.clone {
		err = errors.Join(err, l.Close())
	}
	return err
}

// create stores an object made by this run.
func (o *objects) create(obj *plumbing.MemoryObject) plumbing.Hash {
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
	o.diskMu.Lock() // go-git reads large objects lazily, from a pack that may be gone by now
	defer o.diskMu.Unlock()
	data, err := readObject(obj)
	if err != nil {
		if obj, err = o.readWithGit(id, err); err == nil {
			return readObject(obj)
		}
	}
	return data, err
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

// commit reads a commit; plumbing.ErrObjectNotFound when the store does not have it.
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

func (o *objects) mark(set map[plumbing.Hash]bool, id plumbing.Hash, value bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if value {
		set[id] = true
	} else {
		delete(set, id)
	}
}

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
		if obj, err = o.onDisk(id); err != nil {
			return nil, err
		}
	}
	if t != plumbing.AnyObject && obj.Type() != t {
		return nil, plumbing.ErrObjectNotFound
	}
	return obj, nil
}

// treeObject is the object of a tree that was made here.
func treeObject(t *tree) plumbing.EncodedObject {
	obj := &plumbing.MemoryObject{}
	obj.SetType(plumbing.TreeObject)
	_, _ = obj.Write(t.encode()) // never fails
	return obj
}

func (o *objects) onDisk(id plumbing.Hash) (plumbing.EncodedObject, error) {
	o.diskMu.Lock()
	defer o.diskMu.Unlock()
	for _, l := range o.diskLayers() {
		obj, err := l.EncodedObject(plumbing.AnyObject, id)
		if err == nil {
			_ = obj.Hash() // see create
			return obj, nil
		}
		if !errors.Is(err, plumbing.ErrObjectNotFound) {
			return o.readWithGit(id, err)
		}
	}
	return o.readWithGit(id, plumbing.ErrObjectNotFound)
}

// readWithGit asks Git for an object that go-git could not read. If Git cannot answer, go-git's error stands.
func (o *objects) readWithGit(id plumbing.Hash, goGitErr error) (plumbing.EncodedObject, error) {
	if o.git != nil {
		if obj, err := o.git.read(id); err == nil || errors.Is(err, plumbing.ErrObjectNotFound) {
			return obj, err
		}
	}
	return nil, goGitErr
}

func (o *objects) diskLayers() []*filesystem.ObjectStorage {
	if !o.packed {
		return o.clone
	}
	return append([]*filesystem.ObjectStorage{&o.private.ObjectStorage}, o.clone...)
}

// SetEncodedObject stores an object in memory; the pack parser calls it.
func (o *objects) SetEncodedObject(obj plumbing.EncodedObject) (plumbing.Hash, error) {
	id := obj.Hash()
	o.mu.Lock()
	defer o.mu.Unlock()
	o.memory[id] = obj
	return id, nil
}

// NewEncodedObject returns an empty object.
func (o *objects) NewEncodedObject() plumbing.EncodedObject { return &plumbing.MemoryObject{} }

// HasEncodedObject returns plumbing.ErrObjectNotFound for an object that no layer has.
func (o *objects) HasEncodedObject(id plumbing.Hash) error {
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

// HashesWithPrefix returns the objects on disk whose ID starts with prefix. As in Git, the minimum is two bytes.
func (o *objects) HashesWithPrefix(prefix []byte) ([]plumbing.Hash, error) {
	if len(prefix) < 2 {
		return nil, nil
	}
	o.diskMu.Lock()
	defer o.diskMu.Unlock()
	seen := map[plumbing.Hash]bool{}
	var out []plumbing.Hash
	for _, l := range o.diskLayers() {
		found, err := l.HashesWithPrefix(prefix)
		if err != nil {
			return nil, err
		}
		for _, id := range found {
			if !seen[id] {
				seen[id] = true
				out = append(out, id)
			}
		}
	}
	return out, nil
}
