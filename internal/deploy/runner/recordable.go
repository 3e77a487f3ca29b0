package runner

import (
	"context"
	"fmt"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// recording caches the results of checkRecordable by branch.
type recording struct {
	mu    sync.Mutex
	known map[string]error
}

// checkRecordable checks once per run that the observed branch accepts pushes.
// Otherwise drivers would make changes whose Receipts cannot be published. pushed is set if the branch has just accepted a push,
// which saves the probe.
func (e *Executor) checkRecordable(ctx context.Context, s *environment.Scope, pushed bool) error {
	e.recording.mu.Lock()
	defer e.recording.mu.Unlock()
	ref := s.Refs.Observed
	if known, ok := e.recording.known[ref]; ok {
		return known
	}
	var err error
	if !pushed {
		err = e.store.Publisher.MayPublish(ctx, ref, s.Refs.Desired)
	}
	if err != nil {
		err = fmt.Errorf("the remote would refuse the Receipts on %s, and every run would do it again: %w", ref, err)
	}
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if e.recording.known == nil {
		e.recording.known = map[string]error{}
	}
	e.recording.known[ref] = err
	return err
}
