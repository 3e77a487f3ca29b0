package helm

import (
	"slices"
	"testing"

	release "helm.sh/helm/v4/pkg/release/v1"
)

// upgradedByHand deploys a chart as helm upgrade does, which keeps the labels and writes its own description.
func upgradedByHand(chart string) func(*world) {
	return func(w *world) {
		deployed(chart, "forceConflicts: true")(w)
		lastRevision("", func(r *release.Release) { r.Info.Description = "Upgrade complete" })(w)
	}
}

func TestManualRevisionIsAnnounced(t *testing.T) {
	const warning, advice = "WARN    revision 3 of the release shop/web was made outside gitopsctr", "gitopsctr rollback"
	undone := given(deployed(aOne, ""), deployed(aTwo, ""), upgradedByHand(aOne))
	hook := hookOf("ServiceAccount", "migrate", "pre-upgrade", "")
	for name, do := range map[string]call{"plan": planning, "deployment": deploying, "drift check": verifying} {
		t.Run(name, func(t *testing.T) {
			runScenarios(t, do, map[string]scenario{
				"the next change":             {given: undone, chart: aTwo + bOne, want: []string{warning, advice}},
				"no change":                   {given: undone, chart: aTwo, want: []string{warning, advice}},
				"after a failed upgrade":      {given: append(slices.Clone(undone), attempted(aOne)), chart: aTwo, want: []string{warning}},
				"a revert in Git":             {given: undone, chart: aOne + hook, want: []string{"!WARN"}},
				"our rollback to the same":    {given: undone, chart: aOne, unit: with(rolledBack), want: []string{"!WARN"}},
				"our rollback to another":     {given: undone, chart: aTwo, unit: with(rolledBack), want: []string{warning, "!" + advice}},
				"a takeover":                  {given: given(installedByHand(aOne, "")), chart: aTwo, want: []string{"!WARN"}},
				"an upgrade after a takeover": {given: given(installedByHand(aOne, ""), deployed(aTwo, "")), chart: aOne, want: []string{"!WARN"}},
			})
		})
	}
}
