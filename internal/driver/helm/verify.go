package helm

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// verifyRelease reports drift. If the deployed revision has the Unit's chart and values, it compares the live objects with that
// revision's stored manifests. Randomly generated values therefore do not count as drift, and neither does a password that the chart
// looks up (see passwordKeeper).
func verifyRelease(ctx context.Context, d *Driver, u driver.Unit, out output) (driver.Drift, error) {
	s, err := d.connect(ctx, u, out.secrets)
	if err != nil {
		return driver.Drift{}, err
	}
	c := d.newChooser(s, u)
	in, err := c.choose(ctx)
	if err != nil {
		return driver.Drift{}, err
	}
	p, err := newPreviewer(newRenderer(s, u, out.Transcript, false), c.loader, u, false).preview(ctx, in)
	if err != nil {
		return driver.Drift{}, err
	}
	a := d.newAdvisor(p, u)
	out.WarnAll(slices.Concat(a.manualRevision(), a.failedJobs())...)
	plan := out.Plan(p.changes())
	return driver.Drift{Drifted: plan.Changes.Any(), Changes: plan.Changes, Text: plan.Text, Warnings: plan.Warnings}, nil
}
