package planreview

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// CallerWarning returns a possible cause of drift or of unreviewed values: plans and deployments have different identities, and the
// module reads its own. It returns nil without values.
func CallerWarning(values []driver.CallerValue) *report.Explanation {
	if len(values) == 0 {
		return nil
	}
	const shown = 5
	var names []string
	for _, v := range values {
		names = append(names, v.Attribute+" of "+v.Address)
	}
	return report.Explain("these values name the identity that runs Terraform, so they may differ only because plans and deployments use different identities").
		Quoting(wording.Some(names, shown)).
		Advising("if the module reads its caller's identity, give it the identity that deploys as a fixed value instead; deploying again does not help")
}

// callerNotes returns the CallerWarning for those values of a plan that were not reviewed, or nothing.
func callerNotes(p driver.Proposal, differences []changeset.Difference) []string {
	unreviewed := map[string][]string{}
	for _, d := range differences {
		unreviewed[d.Address] = append(unreviewed[d.Address], d.Unreviewed...)
	}
	warning := CallerWarning(slices.DeleteFunc(slices.Clone(p.CallerValues), func(v driver.CallerValue) bool {
		return !slices.Contains(unreviewed[v.Address], v.Attribute)
	}))
	if warning == nil {
		return nil
	}
	return []string{sentence(warning.String())}
}
