package kube

import "testing"

func TestConflictOfAReleaseIsNotBlamedOnAnUnknownValue(t *testing.T) {
	r := newRepository(t)
	r.tagProducer("one")
	r.shopChart(web("{{ .Values.tag }}", "replicas: 1", "") + configMap("a", "x: one"))
	r.shop("wait: false, values: {" + builtTag + "}")
	r.converge(0)
	r.scale("kubectl", 3)
	r.edit(configMaps, "a", `{"data": {"x": "edited"}}`)
	r.tagProducer("two")
	for _, out := range []string{r.preview(1), r.converge(1)} {
		r.contains(out, `2 objects: apply ConfigMap NS/a: .data.x belongs to "kubectl-edit"`, `.spec.replicas belongs to "kubectl"`)
		r.lacks(out, "cannot be planned with unknown values")
	}
}

func TestOutdatedDefinitionIsNamed(t *testing.T) {
	const advice = "set crds: upgrade in the Unit"
	t.Parallel()
	for name, next := range map[string]struct{ definition, thing string }{
		"a new field":   {thingCRD("b", "v1"), thing("main", "v1", "b: 1")},
		"a new version": {thingCRD("a", "v1", "v2"), thing("main", "v2", "a: 1")},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepository(t)
			r.kubectlApply(thingCRD("a", "v1"))
			r.awaitThing()
			release := func(definition, thing, fields string) {
				r.write("chart/crds/things.yaml", definition)
				r.shopChart(thing)
				r.shop("wait: false, " + fields)
			}
			release(next.definition, next.thing, "")
			r.contains(failureOf(r.converge(1)), advice) // an installation sends no dry run

			release(thingCRD("a", "v1"), thing("main", "v1", "misspelt: 1"), "")
			r.lacks(r.preview(1), advice)
			release(thingCRD("a", "v1"), thing("main", "v1", "a: 1"), "")
			r.converge(0)

			release(next.definition, next.thing, "crds: install")
			r.contains(r.preview(1), advice)
			r.contains(failureOf(r.converge(1)), advice)

			release(next.definition, next.thing, "crds: upgrade")
			r.reviewed()
			r.verify(0)
		})
	}
}
