package gitstate

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/filemode"
)

// An Edit changes one path of a tree. At most one of Content, Blob and Delete is set; with none, it writes an empty file.
type Edit struct {
	// Path is slash-separated and relative to the root, without "." and ".." components.
	Path string
	// Content is the new content of the file.
	Content []byte
	// Blob is the ID of a blob that the Store already has.
	Blob string
	// Delete removes a file or a whole directory. A missing path is ignored.
	Delete bool
}

// A Tree is the content of a future commit. Trees with the same files have the same ID.
type Tree struct{ root *tree }

// ID returns the Git ID of the tree, as 40 hexadecimal digits.
func (t Tree) ID() string { return t.root.id.String() }

// BuildTree applies edits, in order, to the tree of base, which may be nil for an empty tree. All files become regular and not
// executable. It returns an error for an unsafe path, a symbolic link or submodule in base, an edit that needs a file where a
// directory is or the reverse, and a result without files.
func (c *Committer) BuildTree(base *Snapshot, edits []Edit) (Tree, error) {
	root := EmptySnapshot().root
	if base != nil {
		root = base.root
	}
	root, err := c.plainTree(root, "")
	if err != nil {
		return Tree{}, err
	}
	d := newDraft(root)
	for _, e := range edits {
		if err := c.apply(d, e); err != nil {
			return Tree{}, fmt.Errorf("file %q: %w", e.Path, err)
		}
	}
	if d.live == 0 {
		return Tree{}, errors.New("the new tree has no files; a published tree needs at least one")
	}
	root = d.build(c.objects)
	if root.id.IsZero() {
		return Tree{}, errors.New("there is nothing to publish: no base and no edits")
	}
	return Tree{root}, nil
}

// plainTree returns t with all files regular and not executable. base is the path of t, for errors.
func (c *Committer) plainTree(t *tree, base string) (*tree, error) {
	if t.plain {
		return t, nil
	}
	entries := slices.Collect(t.all())
	for i, e := range entries {
		switch e.mode {
		case filemode.Dir:
			dir, err := c.plainTree(e.dir, base+e.name+"/")
			if err != nil {
				return nil, err
			}
			entries[i].dir = dir
			entries[i].id = dir.id
		case filemode.Symlink:
			return nil, fmt.Errorf("file %q is a symbolic link; replace it by a regular file", base+e.name)
		case filemode.Submodule:
			return nil, fmt.Errorf("file %q is a submodule; remove it", base+e.name)
		default:
			entries[i].mode = filemode.Regular
		}
	}
	return c.objects.withChunks(newChunks(entries)), nil
}

// apply validates one edit and records it in the draft.
func (c *Committer) apply(d *draft, e Edit) error {
	if e.Path == "" || path.Clean(e.Path) != e.Path {
		return fmt.Errorf("%w: the path is not in its shortest form", errUnsafeName)
	}
	names := strings.Split(e.Path, "/")
	for _, name := range names {
		if err := checkName(name); err != nil {
			return err
		}
	}
	if e.Delete {
		if e.Blob != "" || e.Content != nil {
			return errors.New("an edit cannot both delete and write")
		}
		d.remove(names)
		return nil
	}
	var id plumbing.Hash
	switch {
	case e.Blob == "":
		id = c.objects.createBlob(e.Content)
	case e.Content != nil || !plumbing.IsHash(e.Blob):
		return fmt.Errorf("an edit needs either content or a blob id, not %q", e.Blob)
	default:
		id = plumbing.NewHash(e.Blob)
		if _, err := c.objects.EncodedObject(plumbing.BlobObject, id); err != nil {
			return fmt.Errorf("blob %s: %w", id, err)
		}
	}
	return d.put(names, id, filemode.Regular)
}

// Draft applies edits to base and returns the result as a snapshot. Its commit has no parent and must not be published.
func (c *Committer) Draft(ctx context.Context, base *Snapshot, edits []Edit) (*Snapshot, error) {
	tree, err := c.BuildTree(base, edits)
	if err != nil {
		return nil, err
	}
	return c.Commit(ctx, tree, nil, "draft")
}
