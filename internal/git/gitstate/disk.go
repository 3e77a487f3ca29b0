package gitstate

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"

	"github.com/go-git/go-billy/v5/osfs"
	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/cache"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
	"github.com/go-git/go-git/v5/storage/filesystem"
	"github.com/go-git/go-git/v5/storage/filesystem/dotgit"

	"github.com/gitopsctr/gitopsctr/internal/git/clone"
)

// diskObjects reads the private repository and the clone's object directories. go-git's own alternates are not used
// because it reopens and reindexes them on every lookup.
type diskObjects struct {
	mu      sync.Mutex // go-git's storage is not safe for concurrent use
	private *filesystem.Storage
	layers  []*filesystem.ObjectStorage // the clone's object directories; private comes first once it has a pack
	recent  cache.Object                // shared by the layers
	git     *clone.CatFile              // nil without a clone
}

// openDisk creates the private repository in dir and layers it over the clone's objects.
func openDisk(dir string, c *clone.Clone) (*diskObjects, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	shared := cache.NewObjectLRU(32 * cache.MiByte)
	options := filesystem.Options{KeepDescriptors: true}
	d := &diskObjects{private: filesystem.NewStorageWithOptions(osfs.New(dir), shared, options), recent: shared}
	if c != nil {
		d.git = c.CatFile(dir)
		for _, objectDir := range c.ObjectDirs() {
			git := dotgit.New(osfs.New(filepath.Dir(objectDir)))
			d.layers = append(d.layers, filesystem.NewObjectStorageWithOptions(git, shared, options))
		}
	}
	if err := d.private.Init(); err != nil {
		return nil, err
	}
	return d, d.private.SetReference(plumbing.NewSymbolicReference(plumbing.HEAD, plumbing.Main))
}

func (d *diskObjects) close() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.git != nil {
		d.git.Close()
	}
	var err error
	for _, layer := range d.layers {
		err = errors.Join(err, layer.Close())
	}
	return err
}

// lookup returns an object from the first layer that has it. It falls back to Git if go-git cannot read or find the object.
func (d *diskObjects) lookup(id plumbing.Hash) (plumbing.EncodedObject, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if obj, ok := d.recent.Get(id); ok { // go-git would open the file of a loose object first
		return obj, nil
	}
	for _, layer := range d.layers {
		obj, err := layer.EncodedObject(plumbing.AnyObject, id)
		if err == nil {
			_ = obj.Hash() // computed here, so that concurrent readers do not race on it
			return obj, nil
		}
		if !errors.Is(err, plumbing.ErrObjectNotFound) {
			return d.readWithGit(id, err)
		}
	}
	return d.readWithGit(id, plumbing.ErrObjectNotFound)
}

// lists reports whether go-git finds an object, without reading it. If not, lookup may still get it from Git.
func (d *diskObjects) lists(id plumbing.Hash) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(d.layers, func(layer *filesystem.ObjectStorage) bool { return layer.HasEncodedObject(id) == nil })
}

// readWithGit asks Git for an object that go-git could not read. If Git fails too, it returns goGitErr.
func (d *diskObjects) readWithGit(id plumbing.Hash, goGitErr error) (plumbing.EncodedObject, error) {
	if d.git != nil {
		if obj, err := d.git.Read(id); err == nil || errors.Is(err, plumbing.ErrObjectNotFound) {
			return obj, err
		}
	}
	return nil, goGitErr
}

// receive keeps a pack compressed in the private repository. Use it for history: a few megabytes of deltas can
// expand to gigabytes.
func (d *diskObjects) receive(pack io.Reader) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if private := &d.private.ObjectStorage; !slices.Contains(d.layers, private) {
		d.layers = slices.Insert(d.layers, 0, private)
	}
	if err := packfile.WritePackfileToObjectStorage(d.private, pack); err != nil {
		return fmt.Errorf("%w: %w", errTruncatedPack, err)
	}
	return nil
}

// read returns the content of a large object. go-git reads such objects lazily, and a repack may have removed their pack by now.
// In that case read asks Git.
func (d *diskObjects) read(obj plumbing.EncodedObject) ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	data, err := readObject(obj)
	if err == nil {
		return data, nil
	}
	obj, err = d.readWithGit(obj.Hash(), err)
	if err != nil {
		return data, err
	}
	return readObject(obj)
}

// withPrefix returns the objects whose ID starts with the hexadecimal digits. It ignores the last of an odd number of digits,
// and may return duplicates.
func (d *diskObjects) withPrefix(digits string) (ids []plumbing.Hash, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	padded := plumbing.NewHash(digits)
	for _, layer := range d.layers {
		found, err := layer.HashesWithPrefix(padded[:len(digits)/2])
		if err != nil {
			return nil, err
		}
		ids = append(ids, found...)
	}
	return ids, nil
}
