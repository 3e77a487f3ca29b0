package inspect

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// History lists up to limit commits of the desired branch, newest first. With a Unit, it lists those that changed its document.
func (r *Reader) History(ctx context.Context, t environment.Target, unit string, limit int) ([]releasenotes.Event, error) {
	s, err := r.Environments.Open(ctx, t)
	if err != nil {
		return nil, err
	}
	heads, err := r.Environments.Heads(ctx, s.Refs.Desired)
	if err != nil {
		return nil, err
	}
	head := heads[s.Refs.Desired]
	if err := r.Environments.NotFetched(s.Refs.Desired, head); err != nil {
		return nil, err
	}
	if head == nil {
		return nil, s.NoDesired()
	}
	events, _, err := r.searchHistory(ctx, head.Revision(), unit, limit, math.MaxInt)
	if err != nil {
		return nil, fmt.Errorf("read the history of %s: %w", s.Refs.Desired, err)
	}
	if unit != "" && len(events) == 0 {
		return nil, r.neverResolved(s, head, unit)
	}
	return events, nil
}

// RecentCommits limits the search of describe, so that its cost does not grow with the age of the environment.
const RecentCommits = 500

// searchHistory returns up to limit events of the desired branch, newest first. It starts at the commit from, and looks at no more than
// depth commits. If unit is not "", it returns only the events that changed that Unit. truncated reports that the search ended before
// it reached limit or the first commit.
func (r *Reader) searchHistory(ctx context.Context, from, unit string, limit, depth int) (events []releasenotes.Event, truncated bool, err error) {
	for e, err := range r.Events(ctx, from) {
		if err != nil {
			return events, false, err
		}
		if depth == 0 {
			return events, true, nil
		}
		depth--
		if unit == "" || slices.Contains(e.Units, unit) {
			events = append(events, e)
		}
		if len(events) >= limit {
			break
		}
	}
	return events, false, nil
}

// LastChanges returns the changes of a Unit within the last RecentCommits commits. If there are none, it searches further back for the
// most recent one. receipt may be nil.
func (r *Reader) LastChanges(ctx context.Context, view *environment.View, u *observed.Unit,
	receipt *observed.Receipt) (events []releasenotes.Event, truncated bool, err error) {
	from := view.Desired.Revision()
	events, truncated, err = r.searchHistory(ctx, from, u.Name, lastEvents, RecentCommits)
	if err != nil || len(events) > 0 {
		return events, truncated, err
	}
	if receipt != nil && receipt.Current(u.Blob) && r.Commit(ctx, receipt.DesiredRevision) != nil {
		// The document has not changed since this commit, and was probably deployed soon after its last change.
		from = receipt.DesiredRevision
	}
	events, _, err = r.searchHistory(ctx, from, u.Name, 1, math.MaxInt)
	return events, truncated, err
}

// UnknownUnit returns the error for a missing Unit, naming the commit that deleted it, if any.
func (r *Reader) UnknownUnit(ctx context.Context, view *environment.View, name string) error {
	unknown := view.UnknownUnit(name, view.State.Names())
	events, _, err := r.searchHistory(ctx, view.Desired.Revision(), name, 1, RecentCommits)
	if err != nil || len(events) == 0 {
		return unknown //nolint:nilerr // the history only adds detail to this error
	}
	return fmt.Errorf("%w; it was deleted by %s (%s), see: gitopsctr history %s --environment %s", unknown,
		events[0].Revision[:12], events[0].What, name, view.Environment)
}

// neverResolved returns the "unknown Unit" error for a Unit without history, or nil if the Unit waits for its first document.
func (r *Reader) neverResolved(s *environment.Scope, head *gitstate.Snapshot, unit string) error {
	view, err := r.Environments.ReadAt(s, head, nil)
	if err != nil {
		return err
	}
	if _, waits := view.State.Blocks[unit]; waits {
		return nil
	}
	return s.UnknownUnit(unit, view.State.Names())
}

// lastEvents is the number of changes in the result of LastChanges.
const lastEvents = 5
