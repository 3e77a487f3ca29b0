package manifests

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chartrepo"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// fetchCharts downloads a chart's dependencies. It refuses to do so for untrusted code.
func (d *Driver) fetchCharts(ctx context.Context, r driver.Rendering, op string, wanted []chart.Dependency) ([]chartrepo.Archive, error) {
	if r.Untrusted != nil {
		return nil, &driver.Error{Op: op, Detail: (&chart.MissingError{Charts: wanted}).Error() + ", and nothing is downloaded for untrusted code: " + r.Untrusted.Reason,
			Fix: "run helm dependency build and commit charts/, or plan from a branch of this repository"}
	}
	return d.charts.Fetch(ctx, r.Log, wanted...)
}

// checkArchives refuses a chart whose vendored dependencies have become outdated since the last delivery.
func checkArchives(ctx context.Context, u driver.Unit) (warnings []string, err error) {
	if !unitspec.Decode(u.Spec).Helm() {
		return nil, nil
	}
	warnings, err = chart.CheckArchives(ctx, u)
	for _, warning := range warnings {
		_, _ = fmt.Fprintln(u.Log, driver.WarningPrefix+warning) // a full transcript must not stop the delivery
	}
	return warnings, err
}

// archiveWarnings names the outdated archives of a chart that another controller delivers. Publishing its payload deploys it, so
// checkArchives comes too late, if the Unit runs at all.
func archiveWarnings(request *chart.Request, spec unitspec.Spec) (warnings []string) {
	if !spec.External() {
		return nil
	}
	for _, c := range request.Contradictions() {
		warnings = append(warnings, c.Warning())
	}
	return warnings
}
