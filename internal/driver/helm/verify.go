package helm

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// verify reports drift. If the deployed revision has the Unit's chart and values, it compares the live objects with that
// revision's stored manifests. Randomly generated values therefore do not count as drift, and neither does a password that the chart
// looks up (see keepPasswords).
func (o *operation) verify(ctx context.Context) (driver.Drift, error) {
	if err := o.connect(ctx, o.driver.clusters, o.unit); err != nil {
		return driver.Drift{}, err
	}
	in, err := o.decide(ctx)
	if err != nil {
		return driver.Drift{}, err
	}
	if err := o.preview(ctx, in); err != nil {
		return driver.Drift{}, err
	}
	o.warnAboutManualRevision(in)
	o.warnAboutFailedJobs(in)
	plan := o.out.Plan(in.changes(o.liveRelease, o.secrets))
	return driver.Drift{Drifted: plan.Changes.Any(), Changes: plan.Changes, Text: plan.Text, Warnings: plan.Warnings}, nil
}
