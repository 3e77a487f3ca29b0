package runner

import (
	"context"
	"errors"
	"fmt"
	"io"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A pinned image may have been deleted from its registry, especially before a rollback or promotion. Each is therefore looked up
// before the driver runs.

// Images queries registries.
type Images interface {
	// Has reports whether REPOSITORY@DIGEST exists.
	Has(ctx context.Context, uri string) (bool, error)
	// Check returns an error if the image lacks a signature that the run requires, or if that cannot be determined.
	Check(ctx context.Context, uri string) error
}

// missingImage returns an error for the first pinned image that is missing or lacks a required signature. An unreachable registry is
// an error only if signatures are required, because the cluster may still be able to pull from it.
func (w *Session) missingImage(ctx context.Context, t Task, log io.Writer) *driver.Error {
	images := w.executor.Images
	if images == nil {
		return nil
	}
	gone := make([]bool, len(t.inputs.images))
	unsigned := make([]error, len(t.inputs.images))
	var group errgroup.Group
	group.SetLimit(8)
	for i, pin := range t.inputs.images {
		group.Go(func() error {
			exists, err := images.Has(ctx, pin.URI)
			if err == nil && !exists {
				gone[i] = true
				return nil
			}
			if err != nil && ctx.Err() == nil {
				_, _ = fmt.Fprintf(log, "NOTE    cannot check whether %s exists: %v\n", pin.URI,
					err) // a log error must not stop the run
			}
			unsigned[i] = images.Check(ctx, pin.URI)
			return nil
		})
	}
	_ = group.Wait() // the functions return no error
	for i, pin := range t.inputs.images {
		if gone[i] {
			fix, remedies := imageRemedy(w.scope.Environment, t.Unit.Name, pin)
			return &driver.Error{Op: "look up " + pin.URI, Detail: "it is gone from its registry, so the Unit would run without it",
				Fix: fix, Remedies: remedies}
		}
		if err := unsigned[i]; err != nil {
			if known, ok := errors.AsType[*driver.Error](err); ok {
				return known
			}
			return &driver.Error{Op: "verify the signature of " + pin.URI, Err: err}
		}
	}
	return nil
}

// asWarning returns an error of missingImage as the warning of a plan.
func asWarning(missing driver.Error) *report.Explanation {
	remedies := missing.Remedies
	missing.Remedies = nil
	return report.Quote(missing.Error()).Offering(remedies...)
}

// imageRemedy explains how to replace a missing image.
func imageRemedy(environment, unit string, pin observed.ImagePin) (fix string, remedies []remedy.Remedy) {
	switch {
	case pin.Producer == "":
		return driver.RebuildAtOrigin, nil
	case pin.Outdated():
		return fmt.Sprintf("Unit %s has recorded %s since; a converge with the documents gives it to %s", pin.Producer, pin.Now, unit), nil
	}
	return "", []remedy.Remedy{{Operation: remedy.Reapply, Environment: environment, Name: pin.Producer}}
}

// Rehearse returns the digest that a Unit of a view would publish; see driver.Rehearser.
func (w *Session) Rehearse(ctx context.Context, view *environment.View, name string) (digest string, err error) {
	t, err := w.executor.NewTask(ctx, view, rehearse, name)
	if err != nil {
		return "", err
	}
	d, ok := w.executor.Drivers[t.Unit.Kind].(driver.Rehearser)
	if !ok {
		return "", driver.ErrUnsupported
	}
	err = w.withLimits(ctx, t, func(ctx context.Context) error {
		return w.callDriver(ctx, t, nil, func(ctx context.Context, u driver.Unit) (err error) {
			digest, err = d.Rehearse(ctx, u)
			return err
		})
	})
	return digest, err
}
