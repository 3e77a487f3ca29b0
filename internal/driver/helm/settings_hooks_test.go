package helm

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// settingsHook returns the ConfigMap a as a hook.
func settingsHook(phases, x string) string {
	return manifestOf("ConfigMap", "name: a, annotations: {helm.sh/hook: '"+phases+"'}", "data: {x: "+x+"}")
}

func TestRollbackRestoresSettingsHooks(t *testing.T) {
	rollsBack := func(phases string, want ...string) scenario {
		good := settingsHook(phases, "good") + hookOf("ServiceAccount", "migrate", "pre-upgrade", "") + bOne
		return scenario{given: given(deployed(good, ""), deployed(settingsHook("pre-upgrade", "bad")+bTwo, "")), chart: good, unit: with(rolledBack),
			want: append(want, "HELM    rollback", "!ServiceAccount")}
	}
	const restored, writes = "live: a map[x:good]", "wrote: delete ConfigMap shop/a\nwrote: apply ConfigMap shop/a\n"
	good := settingsHook("pre-install,pre-upgrade", "good") + bOne
	runScenarios(t, deploying, map[string]scenario{
		"before the objects":     rollsBack("pre-install,pre-upgrade", restored, writes+"wrote: apply ConfigMap shop/b"),
		"after the objects":      rollsBack("post-upgrade", restored, "wrote: apply ConfigMap shop/b\n"+writes),
		"a rollback hook once":   rollsBack("pre-upgrade,pre-rollback", restored, "!"+writes+writes),
		"not an install hook":    rollsBack("pre-install", "live: a map[x:bad]"),
		"after a failed upgrade": {given: given(deployed(good, ""), attempted(settingsHook("pre-upgrade", "bad"))), chart: good, unit: with(rolledBack), want: []string{restored}},
		"not in a drift repair":  {given: given(deployed(good, ""), removed("ConfigMap shop/b")), chart: good, unit: with(rolledBack), want: []string{"!ConfigMap shop/a"}},
	})
}

func TestPlanOfARollbackShowsSettingsHooks(t *testing.T) {
	good, bad := settingsHook("pre-install,pre-upgrade", "good")+bOne, settingsHook("pre-install,pre-upgrade", "bad")+bTwo
	restores := []string{"a: create (pre-rollback hook; changed)", "-  x: bad\n+  x: good"}
	failedEarly := func(w *world) {
		w.Fail("apply ServiceAccount", kubetest.ErrInvalid)
		u := unitOf(w.t, bad+annotated("ServiceAccount", "first", "helm.sh/hook: pre-upgrade, helm.sh/hook-weight: '-1'"), "")
		_, err := w.driver().Reconcile(w.t.Context(), u)
		wantError(w.t, err, "malformed")
	}
	runScenarios(t, planning, map[string]scenario{
		"after an upgrade":       {given: given(deployed(good, ""), deployed(bad, "")), chart: good, unit: with(rolledBack), want: restores},
		"after a failed upgrade": {given: given(deployed(good, ""), attempted(bad)), chart: good, unit: with(rolledBack), want: restores},
		"that did not reach it":  {given: given(deployed(good, ""), failedEarly), chart: good, unit: with(rolledBack), want: []string{"pre-rollback hook; unchanged"}},
		"they excuse no refusal": {given: given(deployed(good, ""), deployed(bad, ""), failing("try apply ConfigMap shop/b", kubetest.ErrImmutable)),
			chart: good, unit: with(rolledBack), want: []string{"error:", "immutable"}},
	})
}
