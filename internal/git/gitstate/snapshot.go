package gitstate

import (
	"fmt"
	"io/fs"
	"strings"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
	"github.com/go-git/go-git/v5/plumbing/object"
)

// A Snapshot is the immutable tree of one commit, as an [fs.FS] that reads files on demand.
type Snapshot struct {
	root     *tree
	objects  *objects
	revision string
	message  string
	author   string
	when     time.Time
	parents  []string
	// pickedFrom is set for a pick, and fix for a fix pick.
	pickedFrom string
	fix        Range
}

var (
	_ fs.ReadFileFS = (*Snapshot)(nil)
	_ fs.ReadDirFS  = (*Snapshot)(nil)
	_ fs.StatFS     = (*Snapshot)(nil)
)

// EmptySnapshot represents a missing ref: it has no files and the revision "".
func EmptySnapshot() *Snapshot {
	return &Snapshot{root: &tree{plain: true}}
}

// Revision returns the full commit ID, or "" for the empty snapshot.
func (s *Snapshot) Revision() string { return s.revision }

// RevisionOrNone is like Revision, but also returns "" for a nil Snapshot, which stands for a missing branch.
func (s *Snapshot) RevisionOrNone() string {
	if s == nil {
		return ""
	}
	return s.revision
}

// FileCount returns the number of files at any depth.
func (s *Snapshot) FileCount() int { return s.root.count() }

// Parents returns the full IDs of the commit's parents.
func (s *Snapshot) Parents() []string { return append([]string(nil), s.parents...) }

// Message returns the whole commit message.
func (s *Snapshot) Message() string { return s.message }

// Author returns the name of the commit's author, or "" for the empty snapshot.
func (s *Snapshot) Author() string { return s.author }

// Time returns the committer date, or the zero time for the empty snapshot.
func (s *Snapshot) Time() time.Time { return s.when }

// Subject returns the first line of the commit message.
func (s *Snapshot) Subject() string {
	subject, _, _ := strings.Cut(s.message, "\n")
	return subject
}

// TreeID returns the Git ID of the tree, or "" for the empty snapshot.
func (s *Snapshot) TreeID() string {
	if s.revision == "" {
		return ""
	}
	return s.root.id.String()
}

// ReadBlob reads file content by its Git ID. The blob need not belong to this snapshot.
func (s *Snapshot) ReadBlob(id string) ([]byte, error) {
	if s.objects == nil || !plumbing.IsHash(id) {
		return nil, fmt.Errorf("blob %q: %w", id, fs.ErrNotExist)
	}
	return s.objects.blob(plumbing.NewHash(id))
}

// hasSnapshot reports whether a commit and its whole tree can be read without the remote.
func (o *objects) hasSnapshot(id plumbing.Hash) bool {
	if !o.marked(o.complete, id) && o.hasFiles(id) {
		o.mark(o.complete, id, true)
	}
	return o.marked(o.complete, id)
}

// hasSnapshots is like hasSnapshot for a commit and its first-parent ancestors, depth commits in all.
func (o *objects) hasSnapshots(id plumbing.Hash, depth int) bool {
	if stored := o.hasSnapshot(id); !stored || depth == 1 {
		return stored
	}
	c, err := o.commit(id)
	if err != nil {
		return false
	}
	return len(c.ParentHashes) == 0 || o.hasSnapshots(c.ParentHashes[0], depth-1)
}

// snapshot reads a stored commit with its trees, and marks it as complete. It does not fetch.
func (o *objects) snapshot(id plumbing.Hash) (*Snapshot, error) {
	c, err := o.commit(id)
	if err != nil {
		return nil, fmt.Errorf("commit %s: %w", id, err)
	}
	root, err := o.tree(c.TreeHash)
	if err != nil {
		return nil, fmt.Errorf("commit %s: %w", id, err)
	}
	o.mark(o.complete, id, true)
	return o.newSnapshot(c, root), nil
}

func (o *objects) newSnapshot(c *object.Commit, root *tree) *Snapshot {
	s := &Snapshot{
		root: root, objects: o, revision: c.Hash.String(), message: c.Message,
		author: c.Author.Name, when: c.Committer.When, pickedFrom: pickedFrom(c), fix: fixOf(c),
	}
	for _, p := range c.ParentHashes {
		s.parents = append(s.parents, p.String())
	}
	return s
}

func parseRevision(revision string) (plumbing.Hash, error) {
	if !plumbing.IsHash(revision) {
		return plumbing.ZeroHash, fmt.Errorf("%q is not a full commit id", revision)
	}
	return plumbing.NewHash(revision), nil
}

// hasTree reports whether a commit and its trees are stored. In a partial clone its blobs may still be missing.
func (o *objects) hasTree(id plumbing.Hash) bool {
	_, err := o.rootTree(id)
	return err == nil
}

// hasFiles reports whether a commit is stored with its trees and blobs. Only a partial clone has trees without their blobs.
func (o *objects) hasFiles(id plumbing.Hash) bool {
	root, err := o.rootTree(id)
	return err == nil && (!o.partial || o.hasBlobs(root))
}

// rootTree reads the trees of a stored commit.
func (o *objects) rootTree(id plumbing.Hash) (*tree, error) {
	c, err := o.commit(id)
	if err != nil {
		return nil, err
	}
	return o.tree(c.TreeHash)
}

// hasBlobs reports whether all files below a tree are stored. It remembers complete trees, because commits share most of them.
func (o *objects) hasBlobs(t *tree) bool {
	if o.marked(o.completeTrees, t.id) {
		return true
	}
	for e := range t.all() {
		switch {
		case e.mode == filemode.Submodule: // its commit belongs to another repository
		case e.dir != nil:
			if !o.hasBlobs(e.dir) {
				return false
			}
		case o.HasEncodedObject(e.id) != nil:
			return false
		}
	}
	o.mark(o.completeTrees, t.id, true)
	return true
}
