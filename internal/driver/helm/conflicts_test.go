package helm

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestAdviceForAConflict(t *testing.T) {
	const reapply = "gitopsctr reconcile --environment dev --unit app --reapply"
	first, edit := deployed(aOne+bOne, ""), edited("kubectl-edit", aTwo+bTwo)
	t.Parallel()
	t.Run("a plan", func(t *testing.T) {
		runScenarios(t, planning, map[string]scenario{
			"with dry runs": {given: given(first, edit), chart: aOne + bOne, want: []string{"error:", "commit the live values", "!reapply"}},
			"beside an unknown value": {given: given(first, edit), chart: configMap("a", "{{ .Values.x }}") + bOne, fields: "values: {x: last}",
				unit: with(func(u *driver.Unit) { u.Unknown = []string{"/values/x"} }), want: []string{"error:", "fails anyway", `belongs to "kubectl-edit"`}},
			"read-only": {given: given(first, edit, readOnly), chart: aOne + bOne + "# edited", want: []string{"will probably fail", "commit the live values", "!reapply"}},
		})
	})
	t.Run("a deployment", func(t *testing.T) {
		runScenarios(t, deploying, map[string]scenario{
			"of two objects": {given: given(first, edit), chart: aOne + bOne, want: []string{"error: 2 objects: apply ConfigMap shop/a: .data.x belongs to", "\napply ConfigMap shop/b", reapply, "!UNIT"}},
		})
	})
}

func TestReleaseToAPausedDeployment(t *testing.T) {
	deployment := func(spec string) string { return manifestOf("apps/v1 Deployment", "name: web", "spec: {"+spec+"}") }
	const resume, stays = "kubectl rollout resume deployment/web --namespace shop", "its pods keep the old version"
	one, two := deployment("template: {spec: {hostname: one}}"), deployment("template: {spec: {hostname: two}}")
	first, byHand := deployed(one, ""), edited("kubectl-rollout", deployment("paused: true"))
	resumes := []string{"-  paused: true", "!" + stays}
	runScenarios(t, deploying, map[string]scenario{
		"a new template":       {given: given(first, byHand), chart: two, want: []string{"error:", resume, "--reapply", "!wrote:"}},
		"with Helm 3":          {given: given(first, clientSide, byHand), chart: two, want: []string{"error:", resume, "!wrote:"}},
		"a reapply":            {given: given(first, byHand), chart: two, unit: with(func(u *driver.Unit) { u.Mode.Reapply = true }), want: resumes},
		"a rollback":           {given: given(first, deployed(two, ""), byHand), chart: one, unit: with(rolledBack), want: resumes},
		"a controller's pause": {given: given(first, edited("canary-controller", deployment("paused: true"))), chart: two, want: []string{stays}},
		"the same template":    {given: given(first, byHand), chart: one + aOne, want: []string{stays}},
	})
}
