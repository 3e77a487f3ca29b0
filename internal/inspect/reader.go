package inspect

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Reader inspects the environments of one checkout. It reads each branch at most once and writes nothing.
type Reader struct {
	*releasenotes.Describer
	// Reviews returns the open pull requests into a desired branch, by candidate branch.
	Reviews func(ctx context.Context, desired string, candidates []string) (map[string]forge.Review, error)
}

// DesiredView returns the view of an environment, or an error if it has no desired branch.
func (r *Reader) DesiredView(ctx context.Context, t environment.Target) (*environment.View, error) {
	view, err := r.Environments.View(ctx, t)
	if err != nil {
		return nil, err
	}
	return view, view.RequireDesired()
}
