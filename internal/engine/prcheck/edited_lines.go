package prcheck

import (
	"bytes"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/linediff"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// markEdited sets Edited for each result whose Position is on a line that differs between the base of a pull request and its head. A
// Position alone does not say that: it compares with the deployed state, and a field's value may come from a reference or a parameter.
// If the line is unchanged, the Position moves to the first edit of the Unit's document, such as a parameter of its Stack.
func markEdited(results []report.UnitResult, base, head source.Tree) {
	if base == nil || head == nil {
		return
	}
	known := map[string][]int{"": nil}
	edits := func(file string) []int {
		if _, ok := known[file]; !ok {
			before, _ := base.ReadFile(file) // a new file is missing in the base
			after, _ := head.ReadFile(file)  // without it, no line counts as edited
			known[file] = addedLines(before, after)
		}
		return known[file]
	}
	for i := range results {
		switch r := &results[i]; {
		case !r.Is(report.Planned, report.Waiting), r.Unrelated():
		case slices.Contains(edits(r.Position.File), r.Position.Line):
			r.Edited = true
		case len(edits(r.Document)) > 0:
			r.Position = report.Position{File: r.Document, Line: edits(r.Document)[0]}
			r.Edited = true
		}
	}
}

// addedLines returns the numbers of the lines of after that are new or changed.
func addedLines(before, after []byte) (added []int) {
	origins := linediff.Origins(before, after)
	for i := range slices.Collect(bytes.Lines(after)) {
		if origins[i+1] == 0 {
			added = append(added, i+1)
		}
	}
	return added
}
