package gitstate

import (
	"crypto/sha1"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/go-git/go-git/v5/plumbing"
)

// An Exporter writes Git directories for checkouts, so that tools can run Git there. Each borrows the objects of the clone and of
// the private store, and has a copy of the clone's branches and tags. It gets none of the clone's configuration, which may hold
// credentials, and Git commands in it change nothing in the clone. It is safe for concurrent use.
type Exporter struct {
	store *Store
	// origin is the address of the remote "origin", or "".
	origin string

	mu sync.Mutex
	// shared caches the files that are the same in every Git directory of a commit, by commit and file name.
	shared map[string]map[string]string
	// refs caches the content of packed-refs. It is nil until the first export.
	refs *string
}

// NewExporter returns an Exporter for a Store, which must have a clone. origin must not contain credentials.
func NewExporter(s *Store, origin string) *Exporter {
	return &Exporter{store: s, origin: origin, shared: map[string]map[string]string{}}
}

// Export creates gitDir for a worktree that holds a fresh checkout of the commit. HEAD is detached, and core.worktree names the
// worktree, which therefore needs no .git of its own.
func (x *Exporter) Export(commit *Snapshot, worktree, gitDir string) error {
	shared, err := x.sharedFiles(commit)
	if err != nil {
		return err
	}
	files := maps.Clone(shared)
	files["config"] = x.config(worktree)
	files["index"] = string(encodeIndex(commit, worktree))
	for _, dir := range []string{"objects/info", "refs"} {
		if err := os.MkdirAll(filepath.Join(gitDir, dir), 0o700); err != nil {
			return err
		}
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(gitDir, name), []byte(content), 0o600); err != nil {
			return err
		}
	}
	return nil
}

// configEscapes escapes a value for double quotes in a Git configuration file.
var configEscapes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// config returns the content of the Git directory's configuration file.
func (x *Exporter) config(worktree string) string {
	// The index has only sizes and modification times.
	config := "[core]\n\tcheckStat = minimal\n\ttrustctime = false\n"
	// Git ignores core.worktree during discovery unless the format version is set.
	config += "\trepositoryFormatVersion = 0\n\tworktree = \"" + configEscapes.Replace(filepath.ToSlash(worktree)) + "\"\n"
	if x.origin != "" {
		config += "[remote \"origin\"]\n\turl = \"" + configEscapes.Replace(x.origin) + "\"\n\tfetch = +refs/heads/*:refs/remotes/origin/*\n"
	}
	return config
}

// sharedFiles returns the files of a commit's Git directory that do not depend on the worktree, by name. On the first call for a
// commit, it writes the commit's objects to disk so that Git can read them.
func (x *Exporter) sharedFiles(commit *Snapshot) (map[string]string, error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if files := x.shared[commit.revision]; files != nil {
		return files, nil
	}
	objects := x.store.objects
	if x.refs == nil {
		refs, err := x.store.Clone.PackedRefs()
		if err != nil {
			return nil, fmt.Errorf("list the branches and tags of the clone: %w", err)
		}
		x.refs = &refs
	}
	if err := errors.Join(objects.flush(plumbing.NewHash(commit.revision)), objects.flushTree(commit.root)); err != nil {
		return nil, fmt.Errorf("store commit %s: %w", commit.revision, err)
	}
	objectDirs := append(x.store.Clone.ObjectDirs(), filepath.Join(objects.disk.private.Filesystem().Root(), "objects"))
	files := map[string]string{"HEAD": commit.revision + "\n", "packed-refs": *x.refs,
		"objects/info/alternates": strings.Join(objectDirs, "\n") + "\n"}
	shallow, err := x.store.Clone.ShallowCommits()
	if err != nil {
		return nil, err
	}
	// If the clone lacks a parent, the commit is marked as shallow, so that Git does not look for its history.
	if slices.ContainsFunc(commit.parents, func(parent string) bool { return !objects.disk.inClone(plumbing.NewHash(parent)) }) {
		shallow = append(shallow, commit.revision+"\n"...)
	}
	if len(shallow) > 0 { // even an empty file marks a repository as shallow
		files["shallow"] = string(shallow)
	}
	x.shared[commit.revision] = files
	return files, nil
}

// flushTree calls flush for a tree and everything below it.
func (o *objects) flushTree(t *tree) error {
	err := o.flush(t.id)
	for e := range t.all() {
		if e.dir != nil {
			err = errors.Join(err, o.flushTree(e.dir))
		} else {
			err = errors.Join(err, o.flush(e.id))
		}
	}
	return err
}

// flush writes an object to the private repository if the store has it in memory.
func (o *objects) flush(id plumbing.Hash) error {
	o.mu.RLock()
	obj := o.memory[id]
	built := o.built[id]
	o.mu.RUnlock()
	if built != nil {
		obj = treeObject(built)
	}
	if obj == nil {
		return nil
	}
	o.disk.mu.Lock()
	defer o.disk.mu.Unlock()
	_, err := o.disk.private.SetEncodedObject(obj)
	return err
}

// inClone reports whether the clone itself has an object.
func (d *diskObjects) inClone(id plumbing.Hash) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, layer := range d.layers {
		if layer != &d.private.ObjectStorage && layer.HasEncodedObject(id) == nil {
			return true
		}
	}
	_, err := d.readWithGit(id, plumbing.ErrObjectNotFound)
	return err == nil
}

// encodeIndex returns a Git index (gitformat-index, version 3) of a commit's files with their sizes and times in the worktree,
// so that Git finds the worktree clean without reading them. Files that the worktree lacks are marked as in a sparse checkout.
// go-git's encoder is not used because it is slow, and every Command Unit needs an index.
func encodeIndex(commit *Snapshot, worktree string) []byte {
	const (
		maxNameLength = 0xfff  // the largest length that the flags can hold
		extended      = 0x4000 // in the flags: a second field of flags follows
		skipWorktree  = 0x4000 // in that second field: the file is not checked out
	)
	// The header has a signature, the version and the number of entries.
	out := binary.BigEndian.AppendUint32([]byte("DIRC\x00\x00\x00\x03"), uint32(commit.root.count()))
	commit.root.walk("", func(path string, e entry) {
		start := len(out)
		flags := []uint16{uint16(min(len(path), maxNameLength))}
		var modified, size uint32
		if info, err := os.Lstat(worktree + "/" + path); err == nil {
			modified = uint32(info.ModTime().Unix())
			size = uint32(info.Size())
		} else {
			flags = []uint16{flags[0] | extended, skipWorktree}
		}
		// An entry starts with ten fields of stat data. Exporter.config makes Git ignore all but these three.
		for _, field := range [10]uint32{2: modified, 6: uint32(e.mode), 9: size} {
			out = binary.BigEndian.AppendUint32(out, field)
		}
		out = append(out, e.id[:]...)
		for _, field := range flags {
			out = binary.BigEndian.AppendUint16(out, field)
		}
		out = append(out, path...)
		out = append(out, make([]byte, 8-(len(out)-start)%8)...) // one to eight NULs pad the entry to a multiple of eight bytes
	})
	sum := sha1.Sum(out)
	return append(out, sum[:]...)
}
