package ociimages

import (
	"context"
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

var _ driver.Rehearser = (*Driver)(nil)

// Rehearse implements driver.Rehearser. It builds only if Reconcile would.
func (d *Driver) Rehearse(ctx context.Context, u driver.Unit) (string, error) {
	spec, err := parseSpec(ctx, u)
	if err != nil {
		return "", err
	}
	s := d.open(u, spec)
	if _, _, err := s.readSource(); err != nil {
		return "", err
	}
	p := s.newPublisher(ctx)
	if err := p.chooseImage(ctx); err != nil {
		return "", err
	}
	for _, l := range p.lookups {
		if l.err != nil {
			return "", l.err // this target may have the image
		}
	}
	plan, err := p.preview(ctx)
	if errors.Is(err, errOriginalGone) {
		return "", nil
	}
	if err != nil || !plan.build {
		return plan.digest, err
	}
	img, err := p.newBuilder().build(ctx)
	if err != nil {
		return "", err
	}
	return img.digest()
}
