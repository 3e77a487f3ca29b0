package inspect

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// maxCommits bounds how far back an explanation looks for commits.
const maxCommits = 200

// A sourceHistory finds the files and commits that changed the inputs of Units. It reads each revision once.
type sourceHistory struct {
	reader   *Reader
	scope    *environment.Scope
	indexes  map[string]*source.Index
	analyzer *ownership.Analyzer
}

// changedFiles compares a Unit's input files at two revisions with compareInputs. It returns nil if either set is unknown.
func (h *sourceHistory) changedFiles(ctx context.Context, before, now string, u *resource.Unit) []string {
	if before == "" || now == "" || before == now {
		return nil
	}
	old := h.inputs(ctx, before, u)
	new := h.inputs(ctx, now, u)
	if old == nil || new == nil {
		return nil
	}
	return compareInputs(old, new)
}

// compareInputs returns a line for each file that differs, sorted by path: "M", "A" or "D", a tab, and the path.
func compareInputs(old, new map[string]source.File) []string {
	var paths []string
	for path := range old {
		paths = append(paths, path)
	}
	for path := range new {
		paths = append(paths, path)
	}
	slices.Sort(paths)
	var out []string
	for _, path := range slices.Compact(paths) {
		a, had := old[path]
		b, has := new[path]
		switch {
		case !had:
			out = append(out, "A\t"+path)
		case !has:
			out = append(out, "D\t"+path)
		case a.Blob != b.Blob || a.Mode != b.Mode:
			out = append(out, "M\t"+path)
		}
	}
	return out
}

// commits lists the commits between two revisions that changed the Unit's inputs, newest first. It skips merge commits.
func (h *sourceHistory) commits(ctx context.Context, before, now string, u *resource.Unit) []string {
	var out []string
	seen := 0
	_ = h.reader.Environments.Store.History.Walk(ctx, now, func(c *gitstate.Snapshot) (bool, error) { // unreadable commits are omitted
		seen++
		if c.Revision() == before || seen > maxCommits {
			return false, nil
		}
		parents := c.Parents()
		if len(parents) != 1 {
			return true, nil
		}
		old := h.inputs(ctx, parents[0], u)
		new := h.inputs(ctx, c.Revision(), u)
		if len(compareInputs(old, new)) > 0 {
			out = append(out, report.Abbreviate(c.Revision())+" "+c.Subject())
		}
		return true, nil
	})
	return out
}

// inputs returns the Unit's input files at a revision by path, or nil if they are unknown.
func (h *sourceHistory) inputs(ctx context.Context, revision string, u *resource.Unit) map[string]source.File {
	index, ok := h.indexes[revision]
	if !ok {
		if snapshot, err := h.reader.Environments.Store.SourceSnapshot(ctx, revision); err == nil {
			index, _ = h.reader.Inputs(snapshot, h.scope) // nil means unknown
		}
		if h.indexes == nil {
			h.indexes = map[string]*source.Index{}
		}
		h.indexes[revision] = index
	}
	s := u.Source()
	if index == nil || s == nil {
		return nil
	}
	selected, err := index.Select(s)
	if err != nil {
		return nil
	}
	out := make(map[string]source.File, len(selected))
	for _, in := range selected {
		out[in.File.Path] = in.File
	}
	return out
}
