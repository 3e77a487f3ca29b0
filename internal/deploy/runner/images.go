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

// What a Unit pins must still be there when it is used: an image may be deleted from its registry long after its Receipt was written,
// and a rollback or a promotion comes back to old ones. So each image that a document names is looked up before the driver runs.

// Images tells what registries have.
type Images interface {
	// Has tells whether a registry has what REPOSITORY@DIGEST names. An error says that it could not be asked.
	Has(ctx context.Context, uri string) (bool, error)
	// Check is an error when it lacks a signature that the run requires, or when that cannot be seen.
	Check(ctx context.Context, uri string) error
}

// missingImage is the fault of the first image of a task that is gone from its registry, or not signed as required, nil when there is none.
// A registry that cannot be asked is none of this run's business: the cluster or the cloud that pulls from it may well be able to. But who
// requires signatures wants to see them.
func (w *Session) missingImage(ctx context.Context, t Task, log io.Writer) *driver.Error {
	images := w.executor.Images
	if images == nil {
		return nil
	}
	gone, unsigned := make([]bool, len(t.Images)), make([]error, len(t.Images))
	var group errgroup.Group
	group.SetLimit(8)
	for i, p := range t.Images {
		group.Go(func() error {
			there, err := images.Has(ctx, p.URI)
			if gone[i] = err == nil && !there; err != nil && ctx.Err() == nil {
				_, _ = fmt.Fprintf(log, "NOTE    whether %s is there could not be seen: %v\n", p.URI,
					err) // a transcript that is full must not stop the work
			}
			if !gone[i] {
				unsigned[i] = images.Check(ctx, p.URI)
			}
			return nil
		})
	}
	_ = group.Wait() // no function of it fails
	for i, p := range t.Images {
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

// imageRemedy is the way to an image that is there.
func imageRemedy(environment, unit string, p observed.ImagePin) string {
	switch {
	case p.Producer == "":
		return "bring it back with gitopsctr reconcile --unit UNIT --reapply in the environment that it came from, or promote what is there now"
	case p.Outdated():
		return fmt.Sprintf("Unit %s has recorded %s since; a converge with the documents gives it to %s", p.Producer, p.Now, unit)
	}
	return fmt.Sprintf("bring it back with gitopsctr reconcile --environment %s --unit %s --reapply", environment, p.Producer)
}
