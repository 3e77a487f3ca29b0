package inspect

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// maxCommits bounds the number of commits in an explanation.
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
	files := slices.Collect(maps.Keys(h.inputs(ctx, before, u)))
	files = slices.AppendSeq(files, maps.Keys(h.inputs(ctx, now, u)))
	slices.Sort(files)
	return h.appendCommits(ctx, nil, now, files, []string{before})
}

// appendCommits appends the commits of head that change the sorted files and that the known commits lack. It replaces a merge with the
// commits of its branches, and omits unreadable commits.
func (h *sourceHistory) appendCommits(ctx context.Context, out []string, head string, files, known []string) []string {
	store := h.reader.Environments.Store
	_ = store.Changes(ctx, head, files, known, func(c gitstate.LogEntry) (bool, error) {
		header, err := store.History.Header(ctx, c.Revision)
		if err != nil {
			return false, err
		}
		if len(header.Parents) == 1 {
			out = append(out, report.Abbreviate(c.Revision)+" "+c.Subject)
		}
		for _, branch := range header.Parents[1:] {
			out = h.appendCommits(ctx, out, branch, files, append([]string{c.Parent}, known...))
		}
		return len(out) < maxCommits, nil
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
