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
