package prcheck

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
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
