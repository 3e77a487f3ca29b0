package inspect

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Reader inspects the environments of one checkout. It reads each branch at most once and writes nothing.
type Reader struct {
	Environments *environment.Repository
	// Runner provides lease holders and drivers.
	Runner *runner.Executor
	// Analyzer indexes source commits, and shares them with the rest of the run.
	Analyzer *ownership.Analyzer
	// Reviews returns the open pull requests into a desired branch, by candidate branch.
	Reviews func(ctx context.Context, desired string, candidates []string) (map[string]forge.Review, error)
	// Emit receives the events.
	Emit func(report.Event)
	// Previewer builds the candidates that status compares with the desired state.
	Previewer Previewer
	// Stages returns the stages of the generated workflow, or nil. They order the environments of the overview.
	Stages func() [][]string
	// OmitNames leaves the names of releases empty. Set it for a report that shows none, because a name may cost a fetch.
	OmitNames bool

	// files is set during an overview. Its columns fork this Comparer, so that they do not each read the documents of all environments.
	files *inputs.Comparer
}

// desiredView returns the view of an environment, or an error if it has no desired branch.
func (r *Reader) desiredView(ctx context.Context, t environment.Target) (*environment.View, error) {
	view, err := r.Environments.View(ctx, t)
	if err != nil {
		return nil, err
	}
	return view, view.RequireDesired()
}
