package helm

import (
	"fmt"
	"testing"
)

func TestChartWithOtherForeignSettingsIsTheSame(t *testing.T) {
	const fields = "valuesFiles: [values-prod.yaml]"
	before := files{"values-prod.yaml": "{}", "values-dev.yaml": "size: 1", "values-test.yaml": "size: 1"}
	after := files{"values-prod.yaml": "{}", "values-dev.yaml": "size: 2", "values-new.yaml": "size: 1"}
	ownEdit := files{"values-prod.yaml": "{} # again", "values-dev.yaml": "size: 2"}
	readsFiles := aOne + "# {{ len .Files }}"
	hasHook := aOne + hookOf("ServiceAccount", "migrate", "pre-upgrade", "")
	past := given(deployed(hasHook, fields, before))
	drifted := func(is bool) []string { return []string{fmt.Sprint("drifted: ", is)} }
	t.Run("drift check", func(t *testing.T) {
		runScenarios(t, verifying, map[string]scenario{
			"edited, added and removed": {given: past, chart: hasHook, fields: fields, files: after, want: drifted(false)},
			"its own file too":          {given: past, chart: hasHook, fields: fields, files: ownEdit, want: drifted(true)},
			"a template too":            {given: past, chart: hasHook + "# again", fields: fields, files: after, want: drifted(true)},
			"a template may read them":  {given: given(deployed(readsFiles, fields, before)), chart: readsFiles, fields: fields, files: after, want: drifted(true)},
		})
	})
	t.Run("plan", func(t *testing.T) {
		runScenarios(t, planning, map[string]scenario{
			"with the cluster": {given: past, chart: hasHook, fields: fields, files: after, want: []string{"plan: no changes"}},
			"without it":       {given: given(deployed(hasHook, fields, before), unreachable), chart: hasHook, fields: fields, files: after, want: []string{"!upgrade"}},
		})
	})
	t.Run("deployment", func(t *testing.T) {
		runScenarios(t, deploying, map[string]scenario{
			"no upgrade": {given: past, chart: hasHook, fields: fields, files: after, want: []string{"revisions: deployed.", "!wrote:"}},
			"a rollback": {given: given(deployed(aOne, fields, before), deployed(aTwo, fields, after)), chart: aOne, fields: fields, files: after,
				unit: with(rolledBack), want: []string{"HELM    rollback", "live: a map[x:one]"}},
		})
	})
}
