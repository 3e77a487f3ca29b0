package promote

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// findRisks returns the warnings about unmerged commits and about releases that the target has rolled back.
func (t *target) findRisks(ctx context.Context, a *apply.Applier, view *environment.View) ([]report.Note, error) {
	in, err := t.newIncoming(ctx, a, view)
	if err != nil {
		return nil, unlessLost(ctx, err) // the build reports or replaces an invalid record
	}
	unmerged, err := in.warnOfUnmerged(ctx)
	if err != nil {
		return nil, err
	}
	returning, err := in.warnOfReturning(ctx)
	return append(unmerged, returning...), err
}

func (in *incoming) warnOfUnmerged(ctx context.Context) (notes []report.Note, err error) {
	units := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(in.units)) {
		commits, err := in.unmerged(ctx, name, in.policy.BranchHead)
		if err != nil {
			return nil, err
		}
		if commits != "" {
			units[commits] = append(units[commits], name)
		}
	}
	for _, commits := range slices.Sorted(maps.Keys(units)) {
		notes = append(notes, report.Notef("UNMERGED", "%s: %s lacks %s", wording.Some(units[commits], 10), in.policy.Branch, commits))
	}
	return notes, nil
}

func (in *incoming) warnOfReturning(ctx context.Context) (notes []report.Note, err error) {
	rollbacks, err := history.RecentRollbacks(ctx, in.svc.Environments.Store, in.view.Desired)
	if err != nil || len(rollbacks) == 0 {
		return nil, err
	}
	candidate, err := in.trial.Again().WithLastValues(ctx, in.view)
	if err != nil {
		return nil, ctx.Err() // the promotion's own build reports it
	}
	var named []string
	for _, rollback := range rollbacks {
		units := history.Returning(ctx, in.files, rollback, in.view.State, candidate)
		units = slices.DeleteFunc(units, func(name string) bool { return in.units[name] == nil || slices.Contains(named, name) })
		if len(units) == 0 {
			continue
		}
		named = append(named, units...)
		notes = append(notes, report.Notef("RETURNS", "%s: this brings back the release that %s rolled back on %s (%s)",
			wording.Some(units, 10), in.view.Environment, rollback.Commit.Time().UTC().Format("2006-01-02"), rollback.Reason))
	}
	return notes, nil
}
