package delivery_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestFailedJob(t *testing.T) {
	const recreate, replaces, runs = "recreate: true", "replace Job j", "delete Job j; apply Job j"
	named := func(metadata string) string { return object("batch/v1", "Job", metadata, "spec: {template: {x: one}}") }
	migration := named("j")
	ends := func(condition string, mode driver.Mode) func(*fixture) {
		return func(f *fixture) {
			f.Edit("controller", job("j", condition))
			f.unit.Mode = mode
		}
	}
	// attempted leaves the Job of a run that has failed.
	attempted := func(manifest, condition string, mode driver.Mode) func(*fixture) {
		return func(f *fixture) {
			f.Apply(manager, manifest)
			ends(condition, mode)(f)
		}
	}
	var ordinary driver.Mode
	reapply, repair := driver.Mode{Reapply: true}, driver.Mode{Reapply: true, Preserve: true}
	failure := attempted(migration, "Failed", ordinary)
	runRows(t, map[string]row{
		"the next run": {settings: recreate, given: failure, next: migration, plan: replaces, writes: runs, then: func(f *fixture) {
			if resources := f.proposal.Resources; len(resources) != 1 || resources[0].LeftoverOf != resources[0].Address {
				f.t.Errorf("want a replacement that the review of its creation allows, got %v", resources)
			}
		}},
		"its plan": {settings: recreate, given: failure, next: migration, run: plan, plan: replaces, says: "it has failed"},
		"its defaults": {settings: recreate, next: migration, run: plan, plan: replaces, omits: "parallelism", given: func(f *fixture) {
			failure(f)
			f.Edit("server", object("batch/v1", "Job", "j", "spec: {parallelism: 1}"))
		}},
		"a complete Job":  {settings: recreate, given: attempted(migration, "Complete", reapply), next: migration},
		"a protected Job": {settings: recreate, given: attempted(named("j"+kept), "Failed", ordinary), next: named("j" + kept), says: "rename it"},
		"without recreate": {settings: "waitForWorkloads: true", given: failure, next: migration,
			fails: "Job j failed in an earlier run", says: "set delivery.recreate"},
		"deployed manifests": {settings: recreate, deployed: migration, given: ends("Failed", ordinary), next: migration, says: "--reapply"},
		"their reapply":      {settings: recreate, deployed: migration, given: ends("Failed", reapply), next: migration, plan: replaces, writes: runs},
		"their repair":       {settings: recreate, deployed: migration, given: ends("Failed", repair), next: migration},
		"their drift check":  {settings: recreate, deployed: migration, given: ends("Failed", reapply), next: migration, run: verify, says: "drifted: false"},
		"which names it":     {settings: recreate, deployed: migration, given: ends("Failed", ordinary), next: migration, run: verify, says: "Job j has failed"},
		"with a remedy":      {settings: recreate, given: failure, next: migration, run: verify, says: "--reapply", omits: "replace"},
		"a changed Job":      {deployed: migration, next: migration, run: plan, fails: "delete the old Job", given: failing("try apply Job", kubetest.ErrImmutable)},
		"a failed return to them": {settings: recreate, deployed: migration, next: migration, plan: replaces, writes: runs, given: func(f *fixture) {
			f.Delete("Job shop/j")
			failure(f)
		}},
	})
}

func TestLeftoverHook(t *testing.T) {
	const advice = "delete that Job, or add before-hook-creation"
	migration := func(policy, condition string) string { return job(hook("j", "pre-install", policy), condition) }
	left := func(f *fixture) { f.Apply(manager, migration("hook-succeeded", "Failed")) }
	fix := migration("hook-succeeded", "Complete")
	runRows(t, map[string]row{
		"the plan": {chart: true, given: left, next: fix, run: plan, plan: "create Job j", says: advice},
		"the error": {chart: true, next: fix, plan: "create Job j", fails: advice, omits: "recreate", given: func(f *fixture) {
			left(f)
			f.Fail("apply Job", kubetest.ErrImmutable)
		}},
		"the advised policy": {chart: true, given: left, next: migration("before-hook-creation", "Complete"), plan: "create Job j",
			writes: "delete Job j; apply Job j", omits: advice},
	})
}
