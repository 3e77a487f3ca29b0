package engine

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// Complete adds the current revisions and leases to a run's report, even if the run failed early. It ignores read
// errors, so that the report is still written.
func (e *Engine) Complete(ctx context.Context, run *report.Run) {
	if run.Environment == "" || ctx.Err() != nil {
		return
	}
	view, err := e.environments.View(ctx, environment.Target{Environment: run.Environment, DesiredRef: run.DesiredRef, ObservedRef: run.ObservedRef})
	if err != nil {
		return
	}
	if run.DesiredRef == "" {
		now := operation.NewRun(run.Operation, view)
		run.DesiredRef = now.DesiredRef
		run.DesiredBefore = now.DesiredBefore
		run.DesiredRevision = now.DesiredRevision
		run.ObservedRef = now.ObservedRef
		run.ObservedBefore = now.ObservedBefore
		run.ObservedRevision = now.ObservedRevision
	}
	held, err := e.Inspect.Leases(ctx, view.Scope, view.Desired, view.Observed)
	if err != nil {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(held)) {
		run.Leases = append(run.Leases, held[name].Report)
	}
}
