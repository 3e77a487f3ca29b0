package helm

import "testing"

func TestPlanOfAMove(t *testing.T) {
	first := deployed(bOne, "")
	former := manifestOf("ConfigMap", "name: a", "data: {x: one, old: set}")
	byUnit, byRelease := applied("gitopsctr-dev-other", former), deployedBy("dev/other", former, "releaseName: other")
	web := func(replicas string) string {
		return manifestOf("apps/v1 Deployment", "name: web", "spec: {replicas: "+replicas+"}")
	}
	autoscaler := manifestOf("autoscaling/v2 HorizontalPodAutoscaler", "name: web", "spec: {scaleTargetRef: {kind: Deployment, name: web}}")
	autoscaled := given(first, applied("gitopsctr-dev-other", web("2")+autoscaler))
	const taking = "takeOwnership: true"
	runScenarios(t, planning, map[string]scenario{
		"a removed field, read-only":      {given: given(first, byUnit, readOnly), chart: aOne + bOne, fields: taking, want: []string{"-  old: set"}},
		"with Helm 3":                     {given: given(first, clientSide, byUnit, readOnly), chart: aOne + bOne, fields: taking, want: []string{"-  old: set"}},
		"from another release, read-only": {given: given(first, byRelease, readOnly), chart: aOne + bOne, fields: taking, want: []string{"-  old: set"}},
		"to a release of Helm 3":          {given: given(first, clientSide, byRelease), chart: aOne + bOne, fields: taking, want: []string{"-  old: set"}},
		"a field of another tool": {given: given(first, byUnit, applied("other", manifestOf("ConfigMap", "name: a", "data: {old: set}")), readOnly),
			chart: aOne + bOne, fields: taking, want: []string{"!-  old: set"}},
		"an autoscaler that stays": {given: autoscaled, chart: bOne + web("3"), fields: taking, want: []string{"!replicas: 3"}},
	})
}

// The former Unit would otherwise take Helm's later writes for manual edits, if the move is undone.
func TestMoveToHelm3TakesTheFormerUnitsFields(t *testing.T) {
	runScenarios(t, deploying, map[string]scenario{
		"an equal object": {given: given(deployed(bOne, ""), clientSide, applied("gitopsctr-dev-other", aOne)), chart: aOne + bOne,
			fields: "takeOwnership: true", want: []string{"wrote: patch ConfigMap shop/a\nwrote: patch ConfigMap shop/a"}},
	})
}
