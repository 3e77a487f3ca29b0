package helm

import "testing"

func TestWaitSkipsACustomResourceThatWasNotReady(t *testing.T) {
	const waits, briefly = "wait: true", "wait: true, timeoutSeconds: 1"
	var (
		skips = []string{"WARN    Database shop/orders (example.test) is not ready", "live: a map[x:two]"}
		fails = []string{"error:", "!WARN"}
	)
	ready := func(status string) func(*world) {
		return edited("operator", database+"status: {conditions: [{type: Ready, status: '"+status+"'}]}")
	}
	running := given(applied("admin", definition("v1")), deployed(aOne+database+"size: 1\n", ""))
	broken := then(running, ready("False"))
	same, resized := aTwo+database+"size: 1\n", aTwo+database+"size: 2\n"
	relabelled := aTwo + manifestOf("example.test/v1 Database", "name: orders, labels: {chart: two}", "size: 1")
	workload := manifestOf("apps/v1 Deployment", "name: web", "spec: {replicas: 1}")
	runScenarios(t, deploying, map[string]scenario{
		"unchanged":                   {given: broken, chart: same, fields: waits, want: skips},
		"with other labels":           {given: broken, chart: relabelled, fields: waits, want: skips},
		"in a rollback":               {given: then(running, deployed(same, ""), deployed(aOne+database+"size: 1\n", ""), ready("False")), chart: same, fields: waits, unit: with(rolledBack), want: skips},
		"ready":                       {given: then(running, ready("True")), chart: same, fields: waits, want: []string{"!WARN"}},
		"without a wait":              {given: broken, chart: same, want: []string{"!WARN"}},
		"nothing to do":               {given: broken, chart: aOne + database + "size: 1\n", fields: waits, want: []string{"!WARN"}},
		"changed":                     {given: broken, chart: resized, fields: briefly, want: fails},
		"changed by a failed upgrade": {given: then(broken, applied("helm", database+"size: 2")), chart: resized, fields: briefly, want: fails},
		"broken by the upgrade":       {given: then(running, afterPreview(ready("False"))), chart: same, fields: briefly, want: fails},
		"being deleted": {given: then(broken, edited("operator", manifestOf("example.test/v1 Database", "name: orders, finalizers: [x]", "")),
			removed("Database shop/orders (example.test)")), chart: same, fields: briefly, want: fails},
		"a built-in workload": {given: given(deployed(aOne+workload, "")), chart: aTwo + workload, fields: briefly, want: fails},
	})
}
