package runner

import (
	"context"
	"errors"
	"fmt"
	"io"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A pinned image may have been deleted from its registry, especially before a rollback or promotion. Each is therefore looked up
// before the driver runs.

// Images queries registries.
type Images interface {
	// Has reports whether REPOSITORY@DIGEST exists.
	Has(ctx context.Context, uri string) (bool, error)
	// Check is an error when it lacks a signature that the run requires, or when that cannot be seen.
	Check(ctx context.Context, uri string) error
}

// missingImage returns an error for the first pinned image that is missing or lacks a required signature. An unreachable registry is
// an error only if signatures are required, because the cluster may still be able to pull from it.
func (w *Session) missingImage(ctx context.Context, t Task, log io.Writer) *driver.Error {
	images := w.executor.Images
	if images == nil {
		return nil
	}
	gone, unsigned := make([]bool, len(t.inputs.images)), make([]error, len(t.inputs.images))
	var group errgroup.Group
	group.SetLimit(8)
	for i, p := range t.inputs.images {
		group.Go(func() error {
			there, err := images.Has(ctx, p.URI)
			if gone[i] = err == nil && !there; err != nil && ctx.Err() == nil {
				_, _ = fmt.Fprintf(log, "NOTE    cannot check whether %s exists: %v\n", p.URI,
					err) // a log error must not stop the run
			}
			if !gone[i] {
				unsigned[i] = images.Check(ctx, p.URI)
			}
			return nil
		})
	}
	_ = group.Wait() // the functions return no error
	for i, p := range t.inputs.images {
		if gone[i] {
			return &driver.Error{Op: "look up " + p.URI,
				Detail: "it is gone from its registry, so the Unit would run without it",
				Fix:    imageRemedy(w.scope.Environment, t.Unit.Name, p)}
		}
		if err := unsigned[i]; err != nil {
			var known *driver.Error
			if errors.As(err, &known) {
				return known
			}
			return &driver.Error{Op: "verify the signature of " + p.URI, Err: err}
		}
	}
	return nil
}

// imageRemedy explains how to replace a missing image.
func imageRemedy(environment, unit string, p observed.ImagePin) string {
	switch {
	case p.Producer == "":
		return "bring it back with gitopsctr reconcile --unit UNIT --reapply in the environment that it came from, or promote what is there now"
	case p.Outdated():
		return fmt.Sprintf("Unit %s has recorded %s since; a converge with the documents gives it to %s", p.Producer, p.Now, unit)
	}
	return fmt.Sprintf("bring it back with gitopsctr reconcile --environment %s --unit %s --reapply", environment, p.Producer)
}
