package status

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/undeclared"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// overview builds the table that status prints without --environment: what is deployed where, with one column per environment. The columns
// follow the given stages, but the source of a promotion always comes before its target. To save round trips, it fetches the branches of
// all environments together, and then all older commits that it needs. An environment that cannot be read gets an Error, and the others are
// still shown.
func (r *Reader) overview(ctx context.Context, names []string, stages [][]string) report.Overview {
	views, failures := r.Environments.ReadAll(ctx, names)
	var order graph.Graph
	var commits []string
	for _, name := range names {
		order.Add(name)
		if view := views[name]; view != nil {
			order.Add(name, view.Configuration.AllowedSources...)
			commits = append(commits, r.DeployedCommits(view.State)...)
		}
	}
	if !r.OmitNames {
		commits = append(commits, differingCommits(views)...)
	}
	if !r.Environments.Offline {
		r.Environments.Store.Remote.Prefetch(ctx, commits)
	}
	overview := report.Overview{}
	for _, name := range order.OrderFrom(slices.Concat(stages...)) {
		var status report.EnvironmentStatus
		err := failures[name]
		if err == nil {
			status, err = r.columnOf(ctx, views[name], views)
		}
		if err != nil {
			status = report.EnvironmentStatus{Name: name, Error: r.Redact(err.Error()), Units: []report.UnitOverview{}}
		}
		overview = append(overview, status)
	}
	if !r.OmitNames {
		r.alignNames(ctx, overview, views)
	}
	return overview
}

// columnOf describes one environment of the overview.
func (r *Reader) columnOf(ctx context.Context, view *environment.View, views map[string]*environment.View) (report.EnvironmentStatus, error) {
	files, err := undeclared.UnitFiles(r.Environments, view.Scope)
	if err != nil {
		return report.EnvironmentStatus{}, err
	}
	b, err := r.newBoard(ctx, view, r.outlookOf(ctx, view, views[view.PromotionSource()]))
	if err != nil {
		return report.EnvironmentStatus{}, err
	}
	names := slices.Concat(r.unitNames(view, files), view.State.OpaqueRoots(), view.State.Blocks.Units(), b.pushedUnits())
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		b.add(ctx, name, nil)
	}
	return b.status, nil
}

// flagOf returns the flag that summarizes a Unit's state in status, or "" for a clean Unit. u is nil if the Unit has no desired
// document yet. attempt is the record of its runs since its last success, or nil. An attempt at an earlier version of the document
// counts only if it may have changed the infrastructure.
func flagOf(u *observed.Unit, condition observed.Condition, attempt *records.Attempt) report.Flag {
	switch {
	case condition == observed.Clean:
		return ""
	case condition == observed.Materialized:
		return report.FlagMaterialized
	case condition == observed.Invalid:
		return report.FlagFailed
	case u == nil:
		return report.FlagWaiting
	case attempt != nil && (attempt.Dirty || attempt.UnitBlob == u.Blob):
		return attemptFlag(attempt)
	case u.Metadata.Deletion != nil:
		return report.FlagDeleting
	case condition == observed.Wait:
		return report.FlagWaiting
	}
	return report.FlagPending
}

func attemptFlag(attempt *records.Attempt) report.Flag {
	switch {
	case attempt.Outcome == records.AttemptStarted, attempt.Outcome == records.AttemptPartial:
		return report.FlagUnfinished
	case attempt.Step == report.ReviewStep:
		return report.FlagBlocked
	}
	return report.FlagFailed
}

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
