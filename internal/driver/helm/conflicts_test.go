package helm

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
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
	updatedPods := func(count string) func(*world) {
		return edited("controller", manifestOf("apps/v1 Deployment", "name: web", "status: {replicas: 4, updatedReplicas: "+count+"}"))
	}
	heldBack := func(chart string) func(*world) {
		return func(w *world) {
			_, err := w.driver().Reconcile(w.t.Context(), unitOf(w.t, chart, ""))
			wantError(w.t, err, resume)
			if !errors.Is(err, driver.ErrPreexisting) {
				w.t.Error("the failure would offer a rollback, which resumes the stopped release")
			}
		}
	}
	pausedByHook := func(w *world) {
		w.On("apply ServiceAccount shop/broken", func() error {
			byHand(w)
			return kubetest.ErrInvalid
		})
	}
	repair := func(u *driver.Unit) { u.Mode.Reapply, u.Mode.Preserve = true, true }
	fails := func(parts ...string) []string {
		return append(parts, "error: roll out Deployment shop/web", resume, "--reapply", "paused and host: true two", "!"+stays)
	}
	t.Parallel()
	t.Run("deployment", func(t *testing.T) {
		runScenarios(t, deploying, map[string]scenario{
			"a new template":    {given: given(first, byHand), chart: two, want: fails("revisions: deployed failed.")},
			"with Helm 3":       {given: given(first, clientSide, byHand), chart: two, want: fails()},
			"with a wait":       {given: given(first, byHand), chart: two, fields: "wait: true", want: fails()},
			"forceConflicts":    {given: given(first, byHand), chart: two, fields: "forceConflicts: true", want: fails()},
			"a drift repair":    {given: given(first, byHand), chart: two, unit: with(repair), want: fails()},
			"rollbackOnFailure": {given: given(first, byHand), chart: two, fields: undoing, want: fails("is not rolled back, because a resume")},
			"a post hook":       {given: given(first, byHand), chart: two + failsLate, want: fails("!wrote: apply ServiceAccount")},
			"a pause during the upgrade": {given: given(first, pausedByHook), chart: two + failsLate, fields: undoing,
				want: []string{originalError, "paused and host: true one", "has failed too: helm rollback", "paused by hand", "!--reapply"}},

			"a retry": {given: given(first, byHand, heldBack(two)), chart: two, want: fails()},
			"a retry after the resume": {given: given(first, byHand, heldBack(two), edited("kubectl-rollout", deployment("paused: false"))),
				chart: two, want: []string{"paused and host: false two"}},
			"the retry of a revert that some pods lack": {chart: two, want: fails(),
				given: given(refusesHooks, deployed(two, ""), failedWith(one+failsLate, ""), byHand, heldBack(two), updatedPods("3"))},
			"the retry of a revert that all pods have": {given: given(first, byHand, heldBack(two), heldBack(one), updatedPods("4")), chart: one,
				want: []string{"paused and host: true one", stays}},
			"the repair of another object": {given: given(first, byHand, attempted(one), updatedPods("3")), chart: one + aOne, want: []string{"paused and host: true one"}},

			"a reapply":                   {given: given(first, byHand), chart: two, unit: with(asReapply), want: []string{"paused and host: false two", "!" + stays}},
			"a reapply after the failure": {given: given(first, byHand, heldBack(two)), chart: two, unit: with(asReapply), want: []string{"paused and host: false two"}},
			"a rollback": {given: given(first, deployed(two, ""), byHand), chart: one, unit: with(rolledBack),
				want: []string{"paused and host: false one", "!" + stays}},
			"a controller's pause": {given: given(first, edited("canary-controller", deployment("paused: true"))), chart: two,
				want: []string{stays, "paused and host: true two"}},
			"the same template": {given: given(first, byHand), chart: one + aOne, want: []string{stays, "paused and host: true one"}},
		})
	})
	t.Run("plan", func(t *testing.T) {
		runScenarios(t, planning, map[string]scenario{
			"a new template": {given: given(first, byHand), chart: two, want: []string{"fails as not rolled out", "!" + resume}},
		})
	})
}
