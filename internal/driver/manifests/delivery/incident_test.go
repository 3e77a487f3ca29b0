package delivery_test

import (
	"context"
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestEditsByHandAreNamed(t *testing.T) {
	const warning = "ConfigMap a has fields that were set with kubectl and are not in its manifest: .data.debug"
	withKey := object("v1", "ConfigMap", "a", "data: {x: one, debug: canary}")
	added := func(f *fixture) { f.Edit("kubectl-edit", withKey) }
	runRows(t, map[string]row{
		"a plan":               {deployed: a, given: added, next: a, run: plan, says: warning, omits: "canary"},
		"a deployment":         {deployed: a, given: added, next: a, says: warning, omits: "canary"},
		"a drift check":        {deployed: a, given: added, next: a, run: verify, says: warning, omits: "drifted: true"},
		"once it is committed": {deployed: a, given: added, next: withKey, run: plan, omits: "with kubectl"},
	})
}

func TestReleaseToAPausedDeployment(t *testing.T) {
	deployment := func(spec string) string { return object("apps/v1", "Deployment", "web", "spec: {"+spec+"}") }
	const (
		resume, stays    = "kubectl rollout resume deployment/web --namespace shop --context test", "its pods keep the old version"
		updated, applied = "update Deployment web", "apply Deployment web"
	)
	one, two := deployment("template: {image: one, debug: 'on'}"), deployment("template: {image: two, debug: 'on'}")
	pausedBy := func(manager string, mode driver.Mode) func(*fixture) {
		return func(f *fixture) {
			f.Edit(manager, deployment("paused: true"))
			f.unit.Mode = mode
		}
	}
	byHand := pausedBy("kubectl-rollout", driver.Mode{})
	adopting := func(f *fixture) {
		f.Apply("kubectl", one)
		byHand(f)
	}
	retrying := func(given func(*fixture)) func(*fixture) {
		return func(f *fixture) {
			given(f)
			if err := f.run(reconcile, two); !errors.Is(err, driver.ErrPreexisting) {
				f.t.Fatalf("want a failure that offers no rollback to the stopped release, got %v", err)
			}
			f.Edit("controller", object("apps/v1", "Deployment", "web", "status: {replicas: 4}"))
			payloads := []driver.PublishedPayload{{Digest: "two", Files: payload(two)}}
			payloads = append(payloads, f.unit.History.Payloads(f.t.Context())...)
			f.unit.Previous.Dirty = true
			drivertest.Wire(&f.unit, drivertest.Stubs{Payloads: func(context.Context) []driver.PublishedPayload { return payloads }})
		}
	}
	resumed := func(f *fixture) {
		retrying(byHand)(f)
		f.Edit("kubectl-rollout", deployment("paused: false"))
		f.settings = "waitForWorkloads: true"
	}
	failsByItsOwnFault := func(f *fixture) {
		if err := f.run(reconcile, two); err == nil || errors.Is(err, driver.ErrPreexisting) {
			f.t.Errorf("want a failure that offers a rollback, got %v", err)
		}
	}
	wantPaused := func(want bool) func(*fixture) {
		return func(f *fixture) {
			if got := manifest.ValueAt(f.Get("Deployment shop/web").Object, "/spec/paused") == true; got != want {
				f.t.Errorf("want paused %t, got %t", want, got)
			}
		}
	}
	runRows(t, map[string]row{
		"a new image": {deployed: one, given: byHand, next: two, plan: updated, writes: applied, fails: resume, says: "--reapply", omits: stays,
			then: wantPaused(true)},
		"a removed field":    {deployed: one, given: byHand, next: deployment("template: {image: one}"), plan: updated, writes: applied, fails: resume},
		"its plan":           {deployed: one, given: byHand, next: two, run: plan, plan: updated, says: "fails as not rolled out", omits: resume},
		"the first delivery": {given: adopting, next: two, plan: updated, writes: "patch Deployment web; " + applied, fails: resume},
		"forceConflicts": {deployed: one, settings: "forceConflicts: true", given: byHand, next: two, plan: updated, writes: applied, fails: resume,
			then: wantPaused(true)},
		"a drift repair": {deployed: one, given: pausedBy("kubectl-rollout", driver.Mode{Reapply: true, Preserve: true}), next: two,
			plan: updated, writes: applied, fails: resume, then: wantPaused(true)},
		"the old pods keep their objects": {deployed: one + a, given: byHand, next: two, plan: updated + "; destroy ConfigMap a", writes: applied, fails: resume},
		"beside another edit": {deployed: one, next: two, fails: "commit the live values", omits: resume,
			given: func(f *fixture) { f.Edit("kubectl-edit", deployment("paused: true, template: {image: three}")) }},

		"a retry":                         {deployed: one, given: retrying(byHand), next: two, fails: resume},
		"the retry of the first delivery": {given: retrying(adopting), next: two, fails: resume},
		"pods that fail after the resume": {deployed: one, given: resumed, next: two, fails: "to be ready", then: failsByItsOwnFault},

		"a reapply": {deployed: one, given: pausedBy("kubectl-rollout", driver.Mode{Reapply: true}), next: two,
			plan: updated, writes: "patch Deployment web; " + applied, omits: stays, then: wantPaused(false)},
		"a rollback": {deployed: two, given: pausedBy("kubectl-rollout", driver.Mode{RolledBack: true}), next: one,
			plan: updated, writes: "patch Deployment web; " + applied, says: "takes back: .spec.paused", then: wantPaused(false)},

		"a controller's pause": {deployed: one, given: pausedBy("canary-controller", driver.Mode{Reapply: true}), next: two,
			plan: updated, writes: applied, says: stays, then: wantPaused(true)},
		"the same template": {deployed: one, given: byHand, next: one + a, plan: "create ConfigMap a", writes: "apply ConfigMap a", says: stays, then: wantPaused(true)},
		"the manifest pauses it": {deployed: one, given: byHand, next: deployment("paused: true, template: {image: two}"),
			plan: updated, writes: applied, then: wantPaused(true)},
		"an adoption without a change": {given: adopting, next: one, run: plan, plan: "import Deployment web", says: stays},
		"no drift":                     {deployed: one, given: byHand, next: one, run: verify, says: "drifted: false"},
	})
}
