package helm

import (
	"testing"
)

func TestAdviceForAConflict(t *testing.T) {
	const reapply = "gitopsctr reconcile --environment dev --unit app --reapply"
	first, edit := deployed(aOne+bOne, ""), edited("kubectl-edit", aTwo+bTwo)
	t.Parallel()
	t.Run("a plan", func(t *testing.T) {
		runScenarios(t, planning, map[string]scenario{
			"with dry runs": {given: given(first, edit), chart: aOne + bOne, want: []string{"error:", "commit the live values", "!reapply"}},
			"read-only":     {given: given(first, edit, readOnly), chart: aOne + bOne + "# edited", want: []string{"will probably fail", "commit the live values", "!reapply"}},
		})
	})
	t.Run("a deployment", func(t *testing.T) {
		runScenarios(t, deploying, map[string]scenario{
			"of two objects": {given: given(first, edit), chart: aOne + bOne, want: []string{"error: 2 objects", reapply, "!UNIT"}},
		})
	})
}
