package ociimages

import (
	"context"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

var _ driver.Verifier = (*Driver)(nil)

// Verify checks that the tags in every registry have the recorded digest. It warns that local clusters are not checked.
func (d *Driver) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	spec, err := parseSpec(ctx, u)
	if err != nil {
		return driver.Drift{}, err
	}
	s := d.open(u, spec)
	found := s.lookupAll(ctx)
	drift := driver.Drift{}
	var text strings.Builder
	differ := func(name, action, format string, args ...any) {
		drift.Drifted = true
		drift.Changes.Resources = append(drift.Changes.Resources, driver.ResourceChange{Address: name, Action: action})
		line := fmt.Sprintf(format, args...)
		s.logf("DRIFT   %s", line)
		_, _ = fmt.Fprintf(&text, "  %s\n", line) // never fails
	}
	for _, f := range found {
		name := f.target.Repository.Tagged(spec.Tag)
		switch {
		case f.err != nil:
			return driver.Drift{}, f.err
		case f.digest == "":
			drift.Changes.Create++
			differ(name, "create", "%s is gone", name)
		case f.recorded != "" && f.digest != f.recorded:
			drift.Changes.Update++
			differ(name, "update", "%s is %s, but %s was recorded", name, f.digest, f.recorded)
		}
	}
	for _, t := range s.staleTags(ctx, found, spec.tags()) { // not those of the settings file, which environments may share
		switch {
		case t.err != nil:
			return driver.Drift{}, t.err
		case t.digest == "":
			drift.Changes.Create++
			differ(t.String(), "create", "%s is gone", t)
		case t.in.digest != "":
			drift.Changes.Update++
			differ(t.String(), "update", "%s is %s, not %s", t, t.digest, t.in.digest)
		}
	}
	for _, l := range spec.Locals {
		drift.Warnings = append(drift.Warnings, fmt.Sprintf("the image in %s is not verified: only registries are checked", l))
	}
	if len(found) == 0 {
		drift.Unchecked = "it publishes to no registry"
	}
	drift.Text = s.redact(text.String())
	return drift, nil
}
