package helm

import "testing"

func TestIncidentsAreNamed(t *testing.T) {
	job := func(fields string) string { return manifestOf("batch/v1 Job", "name: migrate", fields) }
	ended := func(condition string) func(*world) {
		return edited("controller", job("status: {conditions: [{type: "+condition+", status: 'True'}]}"))
	}
	first, next := deployed(aOne+bOne+job(""), ""), aOne+bTwo+job("")
	added := edited("kubectl-edit", manifestOf("ConfigMap", "name: a", "data: {debug: canary}"))
	for name, do := range map[string]call{"plan": planning, "deployment": deploying, "drift check": verifying} {
		t.Run(name, func(t *testing.T) {
			runScenarios(t, do, map[string]scenario{
				"a failed Job":        {given: given(first, ended("Failed")), chart: next, want: []string{"WARN    Job shop/migrate has failed", "--reapply"}},
				"a complete Job":      {given: given(first, ended("Complete")), chart: next, want: []string{"!WARN"}},
				"a failed Job leaves": {given: given(first, ended("Failed")), chart: aOne, want: []string{"!WARN"}},
				"an edit":             {given: given(first, added), chart: next, want: []string{"WARN    ConfigMap shop/a has fields", ".data.debug"}},
				"with Helm 3":         {given: given(first, clientSide, added), chart: next, want: []string{".data.debug"}},
			})
		})
	}
}
