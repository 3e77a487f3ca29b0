package inspect

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Status returns and emits the state of the given Units, or of all.
func (r *Reader) Status(ctx context.Context, view *environment.View, units []string, verbose bool) ([]report.UnitResult, error) {
	if err := view.State.CheckGraph(); err != nil {
		return nil, err
	}
	files, err := r.UnitFiles(view.Scope)
	if err != nil {
		return nil, err
	}
	names := append(view.State.Names(), slices.Collect(maps.Keys(files))...)
	slices.Sort(names)
	names = slices.Compact(names)
	results, err := Results(view.State, names)
	if err != nil {
		return nil, err
	}
	MarkUnauthored(results, view.State, view.Environment, r.Authored(ctx, view, files))
	statuses, err := view.State.Statuses(names)
	if err != nil {
		return nil, err
	}
	explainer := r.newExplainer(view, verbose)
	byName := map[string]report.UnitResult{}
	for _, result := range results {
		byName[result.Unit] = result
	}
	var out []report.UnitResult
	for _, status := range statuses {
		if len(units) > 0 && !slices.Contains(units, status.Unit) {
			continue
		}
		result := byName[status.Unit]
		result.Position.File = files[status.Unit]
		if result.Details, err = explainer.explain(ctx, status); err != nil {
			return nil, err
		}
		result.Details = append(result.Details, result.LastFailure.Notes()...)
		result.Remedy = r.remedy(view.Scope, view.State, status)
		out = append(out, result)
		r.Emit(report.UnitState{Unit: status.Unit, State: report.State(status.Condition),
			Reason: cmp.Or(result.Err, status.Reason), Details: result.Details})
	}
	for _, name := range units {
		if !slices.Contains(names, name) {
			return nil, &NotFoundError{Family: observed.UnitFamily, Name: name, Where: "environment " + view.Environment, Known: names}
		}
	}
	return out, nil
}
