package gitstate

import (
	"errors"
	"fmt"
	"io/fs"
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
	clone := x.store.Clone
	objects := x.store.objects
	if x.refs == nil {
		refs, err := clone.packedRefs()
		if err != nil {
			return nil, fmt.Errorf("list the branches and tags of the clone: %w", err)
		}
		x.refs = &refs
	}
	if err := errors.Join(objects.flush(plumbing.NewHash(commit.revision)), objects.flushTree(commit.root)); err != nil {
		return nil, fmt.Errorf("store commit %s: %w", commit.revision, err)
	}
	objectDirs := append(slices.Clone(clone.objectDirs), filepath.Join(objects.disk.private.Filesystem().Root(), "objects"))
	files := map[string]string{"HEAD": commit.revision + "\n", "packed-refs": *x.refs,
		"objects/info/alternates": strings.Join(objectDirs, "\n") + "\n"}
	shallow, err := os.ReadFile(filepath.Join(clone.commonDir, "shallow"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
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

// packedRefs returns the clone's branches and tags in the format of the file packed-refs.
func (c *Clone) packedRefs() (string, error) {
	list, err := c.refList()
	if err != nil {
		return "", err
	}
	var lines strings.Builder
	for _, name := range slices.Sorted(maps.Keys(list.ids)) {
		if name != "HEAD" {
			fmt.Fprintln(&lines, list.ids[name], name)
		}
	}
	return lines.String(), nil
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
