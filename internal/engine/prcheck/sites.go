package prcheck

import (
	"bytes"
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/linediff"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// locateChanges gives each changed resource of a pull request its Site, if its driver can find that. base is the commit that the pull
// request started from. The sites only place annotations, so an unreadable commit is no error.
func (p PullRequest) locateChanges(ctx context.Context, results []report.UnitResult, base string) {
	before, err := p.Analyzer.Index(ctx, base)
	if err != nil {
		return
	}
	head := p.Forecast.Build().Applier.Documents().Revision
	after, err := p.Analyzer.Index(ctx, head)
	if err != nil {
		return
	}
	finders := map[string]driver.SiteFinder{}
	for kind, d := range p.Drivers {
		if locator, ok := d.(driver.ChangeLocator); ok {
			finders[kind] = locator.Sites(before.FileSystem(), after.FileSystem())
		}
	}
	for i, r := range results {
		find := finders[r.Kind]
		if find == nil || !p.runsPullRequestFiles(r, head) {
			continue
		}
		unit := driver.EditedUnit{Spec: p.Forecast.Next().Unit(r.Unit).Spec}
		if r.Edited {
			unit.Field = strings.TrimPrefix(r.Position.Pointer, "/spec")
			unit.Site = driver.Site{File: r.Position.File, Start: r.Position.Line, Edit: r.Position.Line}
		}
		changes := slices.Clone(r.Changes.Resources)
		for j, change := range changes {
			changes[j].Site = find(unit, change)
		}
		results[i].Changes.Resources = changes
	}
}

// runsPullRequestFiles reports whether the pull request deploys a Unit from its own files, and not from those of a pinned commit.
// The Unit of a Stack always names a commit. Unless it is pinned, that is the commit of the documents.
func (p PullRequest) runsPullRequestFiles(r report.UnitResult, head string) bool {
	d, _ := p.Forecast.Candidate().Decision(r.Unit)
	deploys := r.Outcome == report.Planned && !r.Teardown() && !r.Unrelated()
	isDeclared := d.Declaration != nil && p.Forecast.Next().Unit(r.Unit) != nil
	return deploys && isDeclared && slices.Contains([]string{"", head}, d.Declaration.SourceRevision())
}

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
		case slices.Contains(edits(r.Document), r.DocumentLine):
			r.Position = report.Position{File: r.Document, Line: r.DocumentLine}
			r.Edited = true
		case r.DocumentLine == 0 && len(edits(r.Document)) > 0: // other lines of an Environment are not about a Stack that it lists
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
