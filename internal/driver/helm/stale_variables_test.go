package helm

import "testing"

func TestPlanNamesStaleVariables(t *testing.T) {
	web := func(image string) string {
		return manifestOf("apps/v1 Deployment", "name: web", "spec: {template: {spec: {containers: [{image: "+image+", envFrom: [{configMapRef: {name: a}}]}]}}}")
	}
	hook := func(x string) string {
		return hookOf("ConfigMap", "a", "pre-install,pre-upgrade", "") + "data: {x: " + x + "}\n"
	}
	first := deployed(aOne+web("one"), "")
	warns, silent := []string{"Deployment shop/web keep the old values of ConfigMap shop/a"}, []string{"!old values"}
	runScenarios(t, planning, map[string]scenario{
		"only the setting":    {given: given(first), chart: aTwo + web("one"), want: warns},
		"without the cluster": {given: given(first, unreachable), chart: aTwo + web("one"), want: warns},
		"with a new image":    {given: given(first), chart: aTwo + web("two"), want: silent},
		"a changed hook":      {given: given(deployed(hook("one")+web("one"), "")), chart: hook("two") + web("one"), want: warns},
		"an equal hook":       {given: given(deployed(hook("one")+web("one"), "")), chart: hook("one") + web("one") + bOne, want: silent},
		"a generated value":   {given: given(first), chart: configMap("a", "{{ randAlpha 20 }}") + web("one"), want: silent},
	})
}
