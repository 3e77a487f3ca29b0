package status

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// differingCommits lists the source commits of the Units that are pinned to different commits in different environments. alignNames
// compares those commits, so the overview fetches them together beforehand.
func differingCommits(views map[string]*environment.View) (commits []string) {
	byUnit := map[string][]string{}
	for _, view := range views {
		for _, name := range view.State.Names() {
			u := view.State.Unit(name)
			revision := u.SourceRevision()
			if view.State.Roots.SourceRepository(u) == "." && revision != "" && !slices.Contains(byUnit[name], revision) {
				byUnit[name] = append(byUnit[name], revision)
			}
		}
	}
	for _, revisions := range byUnit {
		if len(revisions) > 1 {
			commits = append(commits, revisions...)
		}
	}
	slices.Sort(commits)
	return slices.Compact(commits)
}

// alignNames gives a Unit the same release name in all environments that run the same files, even if the search for its last change
// has given up. Suppose that dev runs commit A and prod runs commit B, and that the Unit's files are equal in both. Two names would
// suggest that prod is out of date, so the Unit gets the name of the earlier environment in both. Its Version stays its own commit.
func (r *Reader) alignNames(ctx context.Context, overview report.Overview, views map[string]*environment.View) {
	earlier := map[string][]*report.Deployment{} // the deployments that label each Unit
	for _, e := range overview {
		view := views[e.Name]
		if view == nil {
			continue
		}
		files := r.Comparer()
		for _, status := range e.Units {
			d := status.Deployed
			u := view.State.Unit(status.Unit)
			if d == nil || u.Source() == nil {
				continue
			}
			if labelledByCommit := strings.HasPrefix(d.SourceRevision, d.Version); !labelledByCommit {
				continue
			}
			same := slices.IndexFunc(earlier[u.Name], func(labelled *report.Deployment) bool {
				other := labelled.SourceRevision
				if other == d.SourceRevision {
					return true
				}
				available := r.Commit(ctx, other) != nil && r.Commit(ctx, d.SourceRevision) != nil
				return available && files.Same(ctx, inputs.OfDesired(e.Name, u.Unit), other, d.SourceRevision)
			})
			if same < 0 {
				earlier[u.Name] = append(earlier[u.Name], d)
				continue
			}
			first := earlier[u.Name][same]
			if d.Release.Subject == "" { // the commit that changed the files is not known
				d.Release.Revision, d.Release.Subject = first.Release.Revision, first.Release.Subject
			}
		}
	}
}
