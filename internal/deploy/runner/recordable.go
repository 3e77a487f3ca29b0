package runner

import (
	"context"
	"fmt"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An UnrecordableError reports that the remote would refuse Receipts. No driver starts, because every run would repeat its work.
type UnrecordableError struct {
	Ref string
	Err error
}

func (e *UnrecordableError) Error() string {
	return fmt.Sprintf("the remote would refuse the Receipts on %s, and every run would do it again: %s", e.Ref, e.Err)
}

func (e *UnrecordableError) Unwrap() error { return e.Err }

// recording caches the results of checkRecordable by branch.
type recording struct {
	mu    sync.Mutex
	known map[string]error
}

// checkRecordable checks once per run that the observed branch accepts pushes.
func (e *Executor) checkRecordable(ctx context.Context, s *environment.Scope) error {
	e.recording.mu.Lock()
	defer e.recording.mu.Unlock()
	ref := s.Refs.Observed
	if known, ok := e.recording.known[ref]; ok {
		return known
	}
	err := e.store.Publisher.MayPublish(ctx, ref, s.Refs.Desired)
	if err != nil {
		err = &UnrecordableError{Ref: ref, Err: err}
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
