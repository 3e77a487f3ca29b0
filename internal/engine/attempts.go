package engine

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// UnfinishedByThisRun returns the Units whose attempt records link to the present workflow run, so that one of its jobs has left them
// failed or unfinished. It considers only the Units of a report, because the run may have other jobs for the others.
func (e *Engine) UnfinishedByThisRun(ctx context.Context, run report.Run) ([]string, error) {
	url := e.runner.Controller.WorkflowURL
	if url == "" {
		return nil, nil
	}
	view, err := e.environments.View(ctx, environment.Target{Environment: run.Environment, DesiredRef: run.DesiredRef, ObservedRef: run.ObservedRef})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(report.UnitNames(run.Units), func(name string) bool {
		attempt, _ := view.State.Attempt(name) // an invalid record links to no run
		return attempt == nil || attempt.RunURL != url
	}), nil
}
