package runner

import (
	"context"
	"fmt"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An UnrecordableError tells that the remote would not take Receipts. An effect without evidence would be repeated by every
// run, so that none begins.
type UnrecordableError struct {
	Ref string
	Err error
}

func (e *UnrecordableError) Error() string {
	return fmt.Sprintf("the remote would refuse the Receipts on %s, and every run would do it again: %s", e.Ref, e.Err)
}

// Unwrap returns what the remote said.
func (e *UnrecordableError) Unwrap() error { return e.Err }

// recording is what this run knows of its right to publish evidence, by branch: nil is that it may.
type recording struct {
	mu    sync.Mutex
	known map[string]error
}

// checkRecordable asks, once a run and before its first effect, whether evidence may be published on the observed branch.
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
