package helm

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

const leftoverAdvice = "delete that Job, or add before-hook-creation"

func migration(policy, image string) string {
	return hookOf("batch/v1 Job", "migrate", "pre-upgrade", policy) + "spec: {template: {image: " + image + "}}\n"
}

func leftover(condition string) func(*world) {
	statuses := map[string]string{"Failed": "conditions: [{type: Failed, status: 'True'}]", "Complete": "completionTime: '2026-01-01T00:00:00Z'"}
	return applied("helm", migration("hook-succeeded", "one")+"status: {"+statuses[condition]+"}")
}

func TestPlanNamesALeftoverHook(t *testing.T) {
	first, fix := deployed(aOne, ""), aOne+migration("hook-succeeded", "two")
	warns, silent := []string{"the hook Job shop/migrate", leftoverAdvice}, []string{"!" + leftoverAdvice}
	runScenarios(t, planning, map[string]scenario{
		"its fix":                     {given: given(first, leftover("Failed")), chart: fix, want: warns},
		"with read-only credentials":  {given: given(first, leftover("Failed"), readOnly), chart: fix, want: warns},
		"the same hook":               {given: given(first, leftover("Failed")), chart: aOne + migration("hook-succeeded", "one"), want: warns},
		"a complete Job that changes": {given: given(first, leftover("Complete")), chart: fix, want: warns},
		"a complete Job that stays":   {given: given(first, leftover("Complete")), chart: aOne + migration("hook-succeeded", "one"), want: silent},
		"the advised policy":          {given: given(first, leftover("Failed")), chart: aOne + migration("hook-succeeded,before-hook-creation", "two"), want: silent},
		"no leftover":                 {given: given(first), chart: fix, want: silent},
		"no right to read it":         {given: given(first, failing("get Job", kubetest.ErrDenied)), chart: fix, want: silent},
	})
}

func TestErrorNamesALeftoverHook(t *testing.T) {
	first, fix := deployed(aOne, ""), aOne+migration("hook-succeeded", "two")
	runScenarios(t, deploying, map[string]scenario{
		"server-side": {given: given(first, leftover("Failed"), failing("apply Job", kubetest.ErrImmutable)), chart: fix,
			want: []string{"error:", "failed: the hook Job shop/migrate", "!immutable", "!wrote: delete"}},
		"client-side":   {given: given(first, clientSide, leftover("Failed")), chart: fix, want: []string{"error:", "failed: the hook Job shop/migrate"}},
		"another error": {given: given(first, leftover("Failed"), failing("apply Job", kubetest.ErrInvalid)), chart: fix, want: []string{"error:", "malformed"}},
	})
}
