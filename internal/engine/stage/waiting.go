package stage

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// waitingWith returns the services whose changes in a release of t wait with some left-out ones. The release was built with the edits of
// all levels, so this needs no further build.
func (c *check) waitingWith(ctx context.Context, t *target, r *release, leftOut selection.Exclusions) selection.Exclusions {
	if r.candidate == nil || len(r.graph.Related(leftOut.Units())) == 0 {
		return nil
	}
	if r.pending == nil {
		r.pending = builder.Pending(ctx, t.view, c.files, r.candidate)
	}
	return r.graph.Waiting(leftOut, r.pending, new(remedy.Converging(t.name)))
}

// withWaiting returns a hold effect of Units in a release of t, together with the Units that wait with them.
func (c *check) withWaiting(ctx context.Context, t *target, r *release, s holdEffect) holdEffect {
	leftOut := selection.Obstacle{Cause: selection.HeldUpstream}.Exclude(r.graph.Services(s.units)...)
	return s.and(holdEffect{units: c.waitingWith(ctx, t, r, leftOut).Units()})
}

// mayHoldBack reports whether a Unit of the job's release has a change that others might wait with.
func (c *check) mayHoldBack(ctx context.Context, own *release, u releasedUnit) bool {
	if len(own.graph.Related([]string{u.name})) == 0 {
		return false
	}
	ch := c.changeOf(ctx, u)
	return len(ch.edits)+len(ch.values) > 0
}
