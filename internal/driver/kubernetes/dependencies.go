package kubernetes

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chartrepo"
)

// fetchCharts downloads a chart's dependencies. It refuses to do so for untrusted code.
func (d *Driver) fetchCharts(ctx context.Context, r driver.Rendering, op string, wanted []chart.Dependency) ([]chartrepo.Archive, error) {
	if r.Untrusted != nil {
		return nil, &driver.Error{Op: op, Detail: (&chart.MissingError{Charts: wanted}).Error() + ", and nothing is downloaded for untrusted code: " + r.Untrusted.Reason,
			Fix: "run helm dependency build and commit charts/, or plan from a branch of this repository"}
	}
	return d.charts.Fetch(ctx, r.Log, wanted...)
}
