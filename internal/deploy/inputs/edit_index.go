package inputs

import (
	"context"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// An EditIndex finds the commits of a log that have changed the inputs of a Unit. It is for many Units and many commits, so it looks up
// paths, and compares two commits only where a path does not decide.
type EditIndex struct {
	files *Comparer
	log   []gitstate.LogEntry
	head  string
	// below has the edits of each file, and those of the files below each directory.
	below map[string][]FileEdit
}

// A FileEdit is the change of one file by the commit at a position of the log.
type FileEdit struct {
	File     string
	Position int
}

// IndexEdits returns the EditIndex of some commits of head.
func (c *Comparer) IndexEdits(head string, log []gitstate.LogEntry) *EditIndex {
	x := &EditIndex{files: c, log: log, head: head, below: map[string][]FileEdit{}}
	for i, commit := range log {
		for _, file := range slices.DeleteFunc(slices.Clone(commit.Paths), c.ignores) {
			for at := file; at != "."; at = path.Dir(at) {
				x.below[at] = append(x.below[at], FileEdit{file, i})
			}
			x.below["."] = append(x.below["."], FileEdit{file, i})
		}
	}
	return x
}

// Of returns the positions of the commits that have changed each input of a Unit, in ascending order. It omits the files outside the
// Unit's directory that are no inputs at the head.
func (x *EditIndex) Of(ctx context.Context, u Unit) (map[string][]int, error) {
	if len(x.below) == 0 {
		return nil, nil
	}
	filter := x.files.newInputFilter(ctx, u.At(x.head))
	if filter.tree == nil {
		return nil, ctx.Err()
	}
	candidates := map[FileEdit]bool{}
	for _, at := range slices.AppendSeq([]string{path.Clean(u.Source.Path)}, maps.Keys(filter.inputs)) {
		for _, e := range x.below[at] {
			candidates[e] = true
		}
	}
	selected := selection{}
	if u.Source.Inputs != nil && len(candidates) > 0 {
		selected.addSource(filter.tree, u.Source)
	}
	edits := map[string][]int{}
	for e := range candidates {
		isSelected := selected[e.File] && !x.files.isSetting(ctx, u, e.File, x.head, x.head)
		isInput := isSelected || x.files.isPlainInput(u, e.File)
		if commit := x.log[e.Position]; !isInput && filter.matches(e.File) {
			changed, err := x.files.Changed(ctx, u, commit.Parent, commit.Revision)
			if err != nil {
				return nil, err
			}
			isInput = slices.Contains(changed, e.File)
		}
		if isInput {
			edits[e.File] = append(edits[e.File], e.Position)
		}
	}
	for _, positions := range edits {
		slices.Sort(positions)
	}
	return edits, nil
}
