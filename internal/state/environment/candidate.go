package environment

import (
	"context"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// candidateTree presents an unpublished candidate as an observed.Tree. Package observed can then compute the status of its
// Units as it does for a commit of the desired branch.
type candidateTree struct {
	candidate *desired.Candidate
	current   *gitstate.Snapshot
	paths     []string // sorted; nil until asked for
}

var _ observed.DiffableTree = (*candidateTree)(nil)

// After returns the view with the state that publishing a candidate would give. Its inputs are not checked again, and Desired stays the
// commit that the candidate was built on.
func (v *View) After(c *desired.Candidate) (*View, error) {
	plane := observed.Plane{Ref: v.Refs.Desired, Revision: v.Desired.Revision(), Tree: &candidateTree{candidate: c, current: v.Desired}}
	state, err := observed.Next(v.State, plane, v.State.Observed)
	if err != nil {
		return v, err
	}
	state.Environment = v.Environment
	return v.WithState(state.WithExternal(c.External)), nil
}

// Preview is After with the outdated inputs of the new state.
func (v *View) Preview(ctx context.Context, c *desired.Candidate) (*View, error) {
	next, err := v.After(c)
	if err != nil {
		return next, err
	}
	return next.withOutdatedInputs(ctx)
}

// Files implements observed.Tree. All files of a desired ref are regular.
func (t *candidateTree) Files(prefix string) []gitstate.File {
	file := func(path string) gitstate.File {
		return gitstate.File{Path: path, Mode: 0o644, Blob: t.candidate.Files[path].Blob}
	}
	prefix = strings.TrimSuffix(prefix, "/")
	if _, ok := t.candidate.Files[prefix]; ok {
		return []gitstate.File{file(prefix)}
	}
	if t.paths == nil {
		t.paths = slices.Sorted(maps.Keys(t.candidate.Files))
	}
	from := 0
	if prefix != "" {
		prefix += "/"
		from, _ = slices.BinarySearch(t.paths, prefix)
	}
	var out []gitstate.File
	for _, path := range t.paths[from:] {
		if !strings.HasPrefix(path, prefix) {
			break
		}
		out = append(out, file(path))
	}
	return out
}

// Blob returns the id of a file's content; false when there is no file.
func (t *candidateTree) Blob(path string) (string, bool) {
	f, ok := t.candidate.Files[path]
	return f.Blob, ok
}

// Differences implements observed.DiffableTree. It lists the files that differ from before, which must be the commit that the
// candidate was built on, or another candidate built on that commit. Only edited paths can differ then. For any other tree
// it returns false.
func (t *candidateTree) Differences(before observed.Tree) ([]gitstate.Difference, bool) {
	paths := map[string]bool{}
	blob := func(path string) string { return t.current.BlobID(path) }
	switch before := before.(type) {
	case *gitstate.Snapshot:
		if before.Revision() != t.current.Revision() {
			return nil, false
		}
	case *candidateTree:
		if before.current.Revision() != t.current.Revision() {
			return nil, false
		}
		for _, edit := range before.candidate.Edits() {
			paths[edit.Path] = true
		}
		blob = func(path string) string { return before.candidate.Files[path].Blob }
	default:
		return nil, false
	}
	for _, edit := range t.candidate.Edits() {
		paths[edit.Path] = true
	}
	var out []gitstate.Difference
	for path := range paths {
		d := gitstate.Difference{Path: path, Before: blob(path), After: t.candidate.Files[path].Blob, Mode: 0o644}
		if d.Before != d.After {
			out = append(out, d)
		}
	}
	return out, true
}

// ReadFile implements observed.Tree.
func (t *candidateTree) ReadFile(path string) ([]byte, error) {
	f, ok := t.candidate.Files[path]
	switch {
	case !ok:
		return nil, &fs.PathError{Op: "read", Path: path, Err: fs.ErrNotExist}
	case f.Content != nil:
		return f.Content, nil
	}
	return t.current.ReadBlob(f.Blob)
}
