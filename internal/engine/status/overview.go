package status

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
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
