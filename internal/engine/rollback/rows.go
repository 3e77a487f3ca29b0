package rollback

import (
	"context"
	"iter"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A row is one entry in the list of rollback targets.
type row struct {
	releasenotes.Event
	state   *gitstate.Snapshot
	release *history.Release
	// complete is set once the list has reached a commit of an earlier deployment.
	complete bool
}

// fold adds an earlier commit to a row, if it belongs to the same deployment. The row takes its description from the earliest commit,
// which started the deployment. selective is set if the user selected Units. Commits that touch none of them are then ignored, and if
// the target itself touches none, it takes its time and author from the newest commit that does.
func (r *row) fold(earlier releasenotes.Event, selective bool) {
	if selective && len(earlier.Units) == 0 {
		return
	}
	// A later commit may have finished the release, and a rollback then deploys its documents.
	appliesOtherCommit := len(r.Units) > 0 && earlier.What == r.What && earlier.Source != r.Source
	r.complete = r.complete || appliesOtherCommit || !r.release.Has(earlier.Revision)
	if r.complete {
		return
	}
	if len(r.Units) == 0 && selective {
		r.Time = earlier.Time
		r.By = earlier.By
	}
	r.What = earlier.What
	r.Source = earlier.Source
	r.Units = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Units, earlier.Units))))
}

// A releaseCursor finds the releases of the rows, from new to old. The caller must call stop.
type releaseCursor struct {
	walk    *history.Walk
	current *history.Release
	next    func() (*history.Release, error, bool)
	stop    func()
}

func (op *Operation) newReleaseCursor(ctx context.Context, view *environment.View, s Selection) *releaseCursor {
	c := &releaseCursor{walk: op.newWalk(view, s), current: &history.Release{}}
	c.next, c.stop = iter.Pull2(c.walk.Releases(ctx))
	return c
}

// seek returns the release of a desired commit. It is empty for a commit that is no state, such as one of a branch that was merged by hand.
func (c *releaseCursor) seek(revision string) (*history.Release, error) {
	for !c.current.Has(revision) {
		release, err, more := c.next()
		if err != nil || !more {
			return &history.Release{}, err
		}
		c.current = release
	}
	return c.current, nil
}

// outcomeOf describes the release of a target. A rollback restores the whole selection, so the target counts as withdrawn if any of its
// Units is.
func (c *releaseCursor) outcomeOf(ctx context.Context, release *history.Release) (history.ChangeResult, error) {
	change, err := c.walk.ChangeOf(ctx, release)
	if err != nil {
		return history.ChangeResult{}, err
	}
	if release.Rollback != nil {
		return history.ChangeResult{Change: change, State: report.ReleaseRolledBack}, nil
	}
	reverted, err := c.walk.Reverted(ctx, release)
	if reverted {
		return history.ChangeResult{Change: change, State: report.ReleaseReverted}, nil
	}
	return history.ChangeResult{Change: change, State: report.ReleaseDeployed}, err
}

// remarkOn returns the suffix of a row's description that says how its release was withdrawn, or "".
func remarkOn(o history.ChangeResult) string {
	switch o.State {
	case report.ReleaseRolledBack:
		return " [rolled back: " + o.Release.Rollback.Reason + "]"
	case report.ReleaseReverted:
		return " [reverted]"
	}
	return ""
}
