package helm

import "testing"

func TestRepairShowsTheJobThatItRunsAgain(t *testing.T) {
	chart := aOne + manifestOf("batch/v1 Job", "name: once", "spec: {ttlSecondsAfterFinished: 0}")
	runScenarios(t, planning, map[string]scenario{
		"another object has drifted": {given: given(deployed(chart, ""), removed("Job shop/once"), removed("ConfigMap shop/a")),
			chart: chart, want: []string{"a: create", "once: create", "runs again"}},
		"nothing else has changed": {given: given(deployed(chart, ""), removed("Job shop/once")),
			chart: chart, want: []string{"!once: create"}},
	})
}
