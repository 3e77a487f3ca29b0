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
