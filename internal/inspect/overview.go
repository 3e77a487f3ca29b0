package inspect

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// overview shows what is deployed in the named environments (docs/spec/inspection.md, section 6). It fetches their branches
// together, and then the older commits that it needs. An environment that cannot be read has an Error, and hides no other.
func (r *Reader) overview(ctx context.Context, names []string) report.Overview {
	views, failures := r.Environments.ReadAll(ctx, names)
	var order graph.Graph
	var commits []string
	promotions := map[string]*comparison{}
	for _, name := range names {
		order.Add(name)
		if view := views[name]; view != nil {
			order.Add(name, view.Configuration.AllowedSources...)
			commits = append(commits, r.deployedCommits(view.State)...)
			if c := r.newComparison(view, views); c != nil {
				promotions[name], commits = c, append(commits, c.commits()...)
			}
		}
	}
	if !r.Environments.Offline {
		r.Environments.Store.Remote.Prefetch(ctx, commits)
	}
	overview := report.Overview{}
	for _, name := range order.Order() {
		var status report.EnvironmentStatus
		err := failures[name]
		if err == nil {
			status, err = r.environmentStatus(ctx, views[name], promotions[name])
		}
		if err != nil {
			status = report.EnvironmentStatus{Name: name, Error: r.redact(err.Error()), Units: []report.UnitStatus{}}
		}
		overview = append(overview, status)
	}
	return overview
}

// deployedCommits lists the commits that deployment reads.
func (r *Reader) deployedCommits(state *observed.State) (commits []string) {
	for _, name := range state.Names() {
		u := state.Unit(name)
		if receipt, err := state.Receipt(name); err == nil && receipt != nil && !receipt.Current(u.Blob) {
			commits = append(commits, receipt.DesiredRevision)
		}
		if r.versionReader(u.Unit) != nil && state.Roots.SourceRepository(u) == "." {
			commits = append(commits, pinnedRevision(u.Unit))
		}
	}
	return commits
}

// environmentStatus describes one environment. promotion is nil if it has no source.
func (r *Reader) environmentStatus(ctx context.Context, view *environment.View, promotion *comparison) (report.EnvironmentStatus, error) {
	out := report.EnvironmentStatus{Name: view.Environment, Units: []report.UnitStatus{}}
	var reasons []string
	for _, h := range view.Holds {
		reasons = append(reasons, cmp.Or(h.Reason, "no reason given"))
	}
	out.Hold = r.redact(strings.Join(reasons, "; "))
	files, err := r.UnitFiles(view.Scope)
	if err != nil {
		return out, err
	}
	names := slices.Concat(view.State.Names(), view.State.OpaqueRoots(), slices.Collect(maps.Keys(files)), slices.Collect(maps.Keys(view.State.Blocks)))
	slices.Sort(names)
	names = slices.Compact(names)
	behind := map[string]bool{}
	if promotion != nil {
		if out.Promotion, err = promotion.pending(ctx, names); err != nil {
			return out, err
		}
		for _, change := range out.Promotion.Changes {
			behind[change.Unit] = true
		}
	}
	for _, name := range names {
		u, err := r.unitStatus(ctx, view.State, name)
		if err != nil {
			u = report.UnitStatus{Unit: name, State: report.Invalid, Reason: r.redact(err.Error()), Flags: []report.Flag{report.FlagFailed}}
		}
		if view.Origins().Hold(name).Frozen() {
			u.Flags = append(u.Flags, report.FlagHeld)
		}
		if behind[name] {
			u.Flags = append(u.Flags, report.FlagBehind)
		}
		out.Units = append(out.Units, u)
	}
	return out, nil
}

func (r *Reader) unitStatus(ctx context.Context, state *observed.State, name string) (out report.UnitStatus, err error) {
	status, err := state.Status(name)
	if err != nil {
		return out, err
	}
	attempt, err := state.Attempt(name)
	if err != nil {
		return out, err
	}
	out = report.UnitStatus{Unit: name, State: report.State(status.Condition), Reason: r.redact(status.Reason), Flags: []report.Flag{}}
	u := state.Unit(name)
	if flag := flagOf(u, status.Condition, attempt); flag != "" {
		out.Flags = append(out.Flags, flag)
	}
	if u != nil {
		out.Deployed, err = r.deployment(ctx, state, u, status.Condition)
	}
	return out, err
}

// flagOf classifies a Unit. An attempt at an earlier document counts only if it may have changed the infrastructure.
func flagOf(u *observed.Unit, condition observed.Condition, attempt *resource.Attempt) report.Flag {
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

func attemptFlag(attempt *resource.Attempt) report.Flag {
	switch {
	case attempt.Outcome == resource.AttemptStarted, attempt.Outcome == resource.AttemptPartial:
		return report.FlagUnfinished
	case attempt.Step == report.ReviewStep:
		return report.FlagBlocked
	}
	return report.FlagFailed
}

// commit reads a commit, or returns nil if it is not available. Offline it reads only the clone.
func (r *Reader) commit(ctx context.Context, revision string) (commit *gitstate.Snapshot) {
	switch {
	case revision == "":
	case r.Environments.Offline:
		commit, _ = r.Environments.Store.Known(ctx, revision)
	default:
		commit, _ = r.Environments.Store.SourceSnapshot(ctx, revision)
	}
	return commit
}

// unitOfBlob decodes an earlier version of the Unit at path. It returns nil if that version or the commit is not available.
func unitOfBlob(commit *gitstate.Snapshot, path, blob string) *resource.Unit {
	if commit == nil {
		return nil
	}
	data, err := commit.ReadBlob(blob)
	if err != nil {
		return nil
	}
	u, err := resource.DecodeUnit(path, data)
	if err != nil {
		return nil
	}
	return u
}

func (r *Reader) redact(text string) string { return r.Runner.Masker.String(text) }
