package releaselookup

import (
	"cmp"
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Previous is the name of the state that Search.Previous finds.
const Previous = "previous"

// Previous returns the desired commit of the PreviousState for a new request.
func (s Search) Previous(ctx context.Context) (revision string, err error) {
	previous, err := s.PreviousState(ctx, false)
	return previous.Revision, err
}

// PreviousState returns the previous state of the selection, or an error if there is none; see history.Walk.Previous.
func (s Search) PreviousState(ctx context.Context, repeated bool) (history.Previous, error) {
	previous, err := s.walk(s.newScope(s.newCounterpartFinder(ctx))).Previous(ctx, repeated)
	if err != nil {
		return history.Previous{}, err
	}
	subject := cmp.Or(wording.All(s.Names), "its Units")
	if previous.Revision == "" {
		return history.Previous{}, fmt.Errorf("%s has no previous state of %s that was deployed and not rolled back; history --complete lists all deployed states",
			s.View.Environment, subject)
	}
	s.Reader.Log.Emit(report.Notef("RELEASE", "the previous state is the desired commit %s",
		report.Abbreviate(previous.Revision)).AsRoutine())
	return previous, nil
}

// LastRelease returns the result of Previous, and the selected Units that have got another version since, sorted.
func (s Search) LastRelease(ctx context.Context) (revision string, changed []string, err error) {
	if revision, err = s.Previous(ctx); err != nil {
		return "", nil, err
	}
	commit, err := s.Reader.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return "", nil, err
	}
	changed, err = s.walk(s.newScope(s.newCounterpartFinder(ctx))).ChangedSince(ctx, commit)
	return revision, changed, err
}
