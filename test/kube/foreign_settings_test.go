package kube

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// The Units of dev share their charts with an environment whose values files change.
func TestValuesOfAnotherEnvironmentRunNothing(t *testing.T) {
	hosttest.Full(t)
	r := newRepository(t)
	const environment = "apiVersion: gitopsctr.io/v1\nkind: Environment\n"
	r.write("deployment/environments/dev/environment.yaml", environment+"metadata: {name: dev}\nspec: {policy: {equalInputs: carry}}\n")
	r.write("deployment/environments/test/environment.yaml", environment+"metadata: {name: test}\nspec: {}\n")
	r.shopChart(configMap("released", "x: '"+tagValue+"'"))
	r.chart("rendered", configMap("rendered", "x: '"+tagValue+"'"), "")
	for _, name := range []string{"test", "dev"} {
		r.shop("valuesFiles: [values-" + name + ".yaml]")
		r.declare("rendered", "{type: helm, releaseName: shop, namespace: NS, values: {}, valuesFiles: [values-"+name+".yaml]}", delivery(""))
		r.write("chart/values-"+name+".yaml", "tag: one\n")
		r.write("rendered/values-"+name+".yaml", "tag: one\n")
		if name == "test" {
			r.shell("mv deployment/environments/dev/units deployment/environments/test/")
		}
	}
	r.converge(0)
	edit := func(name, tag string) {
		r.write("chart/values-"+name+".yaml", "tag: "+tag+"\n")
		r.write("rendered/values-"+name+".yaml", "tag: "+tag+"\n")
	}
	live := func() string { return r.value("released", "x") + " " + r.value("rendered", "x") }

	edit("test", "two")
	r.contains(r.converge(0), "2 Units did not have to run")
	r.verify(0)
	r.wantStatuses("deployed")
	carried := r.desiredRevision()

	r.edit(configMaps, "released", `{"data": {"x": "fixed"}}`)
	r.edit(configMaps, "rendered", `{"data": {"x": "fixed"}}`)
	edit("test", "three")
	r.converge(0)
	r.contains(live(), "fixed fixed")
	for _, unit := range []string{"app", "app", "rendered"} { // the second run of app finds no drift, and upgrades
		r.run(0, "reconcile", "--environment", "dev", "--unit", unit, "--reapply")
	}
	r.contains(live(), "one one")

	edit("dev", "two")
	r.converge(0)
	r.contains(live(), "two two")
	r.rollBack(carried)
	r.contains(live(), "one one")
	r.verify(0)
}
