package delivery_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestWhichHooksRun(t *testing.T) {
	var hooks string
	for _, phase := range []string{"install", "upgrade", "rollback"} {
		hooks += object("v1", "ServiceAccount", hook(phase, "post-"+phase, ""), "")
	}
	runs := func(phase, action, deployed string, given func(*fixture)) row {
		return row{chart: true, deployed: deployed, given: given, next: changed("a") + hooks, plan: action + " ConfigMap a; create ServiceAccount " + phase,
			writes: "apply ConfigMap a; apply ServiceAccount " + phase}
	}
	byHelm := runs("upgrade", "update", "", func(f *fixture) { f.Apply("helm", configMap("a, annotations: {meta.helm.sh/release-name: web}")) })
	byHelm.writes = "patch ConfigMap a; " + byHelm.writes
	test := job(hook("test", "test", ""), "Complete") + configMap(hook("fixture", "test", ""))
	runRows(t, map[string]row{
		"an installation":               runs("install", "create", "", nil),
		"an upgrade":                    runs("upgrade", "update", a, nil),
		"a rollback":                    runs("rollback", "update", a, func(f *fixture) { f.unit.Mode.RolledBack = true }),
		"after Helm":                    byHelm,
		"after the records were lost":   runs("upgrade", "update", "", func(f *fixture) { f.Apply(manager, a) }),
		"after a failed installation":   runs("install", "update", "", func(f *fixture) { f.interrupt(reconcile, a+hooks, "apply ServiceAccount shop/install") }),
		"beside an object that is kept": runs("install", "update", "", func(f *fixture) { f.Apply(manager, configMap("a"+kept)) }),
		"none without a change":         {chart: true, deployed: a + hooks, next: a + hooks, then: func(f *fixture) { f.wantAttempts(0) }},
		"none in a drift check":         {chart: true, deployed: a, next: a + hooks, run: verify, says: "drifted: false"},
		"a definition is served before its objects": {chart: true, next: strings.Replace(things, "things.example.test, ", hook("things.example.test", "pre-install", ""), 1) +
			thing(hook("z", "pre-install", "")), plan: "create " + crd + "; create Thing z", writes: "apply " + crd + "; apply Thing z"},
		"a rollback restores settings": {chart: true, deployed: a, given: func(f *fixture) { f.unit.Mode.RolledBack = true },
			next: changed("a") + configMap(hook("pre", "pre-upgrade", "")) + secret(hook("post", "post-upgrade", "")) + secret(hook("key", "pre-install", "")) +
				configMap(hook("transient", "pre-upgrade", "hook-succeeded")) + job(hook("migrate", "pre-upgrade", ""), "Complete"),
			plan: "create ConfigMap pre; update ConfigMap a; create Secret post", writes: "apply ConfigMap pre; apply ConfigMap a; apply Secret post"},
		"no tests": {chart: true, next: a + test, plan: "create ConfigMap a", writes: "apply ConfigMap a"},
		"a test that is awaited": {chart: true, settings: "wait: [{resource: job/test, namespace: shop, condition: Current}]", next: test, run: plan,
			plan: "create Job test; create ConfigMap fixture"},
		"before and after the objects": {chart: true, next: a + job(hook("pre", "pre-install", ""), "Complete") + job(hook("post", "post-install", ""), "Complete"),
			plan: "create Job pre; create ConfigMap a; create Job post", writes: "apply Job pre; apply ConfigMap a; apply Job post"},
		"after Namespaces": {chart: true, next: team + configMap(hook("h", "pre-install", "")+", namespace: team"),
			plan: "create ConfigMap team/h; create Namespace team", writes: "apply Namespace team; apply ConfigMap team/h"},
		"a post hook is awaited after it has run": {chart: true, settings: "wait: [{resource: job/post, namespace: shop, condition: Current}]",
			next: job(hook("post", "post-install", ""), "Complete"), plan: "create Job post", writes: "apply Job post", says: "job/post is Current"},
		"an object that a hook removes is applied again": {chart: true, deployed: a, next: a + configMap(hook("h", "pre-upgrade", "")),
			given: func(f *fixture) { f.before("apply ConfigMap shop/h", func() { f.Delete("ConfigMap shop/a") }) },
			plan:  "create ConfigMap h", writes: "apply ConfigMap h; apply ConfigMap a"},
		"an invalid hook stops the release": {chart: true, next: a + configMap(hook("h", "post-install", "")), fails: "apply ConfigMap h",
			given: func(f *fixture) { f.Fail("try create", kubetest.ErrInvalid) }},
	})
}

func (f *fixture) wantAttempts(want int) {
	f.t.Helper()
	if f.began != want {
		f.t.Errorf("want %d recorded attempts, got %d", want, f.began)
	}
}

func TestDeletePoliciesOfHooks(t *testing.T) {
	const always = "pre-install,pre-upgrade"
	again := func(manifest, address, writes string, given func(*fixture)) row {
		return row{chart: true, deployed: a + manifest, given: given, next: a + manifest + "# changed\n", plan: "create " + address, writes: writes + "; apply ConfigMap a"}
	}
	h, migration := configMap(hook("h", always, "")), job(hook("h", always, ""), "Complete")
	protect := func(manifest string) func(*fixture) { return func(f *fixture) { f.Edit("kubectl", manifest) } }
	installs := func(manifests, plan, writes, fails string) row {
		return row{chart: true, next: manifests, plan: plan, writes: writes, fails: fails}
	}
	runRows(t, map[string]row{
		"before its creation":     again(h, "ConfigMap h", "delete ConfigMap h; apply ConfigMap h", nil),
		"the Unit's own Secret":   again(secret(hook("h", always, "")), "Secret h", "delete Secret h; apply Secret h", nil),
		"only as its policy says": again(configMap(hook("h", always, "hook-failed")), "ConfigMap h", "apply ConfigMap h", nil),
		"not if it is protected":  again(h, "ConfigMap h", "apply ConfigMap h", protect(configMap("h"+kept))),
		"not if a peer has it":    again(h, "ConfigMap h", "apply ConfigMap h", func(f *fixture) { f.peer("db", h, "") }),
		"not without the right":   again(h, "ConfigMap h", "apply ConfigMap h", func(f *fixture) { f.Fail("delete", kubetest.ErrDenied) }),
		"never a Namespace":       again(namespace(hook("h", always, "")), "Namespace h", "apply Namespace h", nil),
		"a protected Job":         again(job(hook("h", always, ""), "Complete"), "Job h", "delete Job h; apply Job h", protect(job("h"+kept, "Complete"))),
		"a Job that may not be deleted": {chart: true, deployed: migration, next: a + migration, plan: "create Job h; create ConfigMap a",
			given: failing("delete", kubetest.ErrDenied), fails: "run the hook Job h: this context may not delete the Job of its earlier run"},
		"the same after its success": {chart: true, next: job(hook("h", always, "before-hook-creation,hook-succeeded"), "Complete"), plan: "create Job h",
			given: failing("delete", kubetest.ErrDenied), writes: "apply Job h", says: "may not delete the hook Job h (hook-succeeded)"},
		"a failed deletion": {chart: true, deployed: h, next: a + h, plan: "create ConfigMap h; create ConfigMap a", fails: "delete ConfigMap h",
			given: func(f *fixture) { f.Fail("delete", kubetest.ErrInternal) }},
		"a Secret that another tool has created": {chart: true, next: secret(hook("h", always, "")), plan: "replace Secret h", writes: "delete Secret h; apply Secret h",
			given: func(f *fixture) { f.Edit("helm", secret("h")) }},
		"a claim that exists": {chart: true, deployed: claim("h"), next: claim(hook("h", always, "")), run: plan, plan: "replace PersistentVolumeClaim h"},
		"after the success of its phase": installs(configMap(hook("h", always, "hook-succeeded"))+job(hook("j", always, ""), "Complete"),
			"create ConfigMap h; create Job j", "apply ConfigMap h; apply Job j; delete ConfigMap h", ""),
		"after a failure": installs(job(hook("j", always, "hook-failed"), "Failed")+a, "create Job j; create ConfigMap a", "apply Job j; delete Job j", "it has failed"),
		"a failed hook has not succeeded": installs(job(hook("j", always, "hook-succeeded"), "Failed")+configMap(hook("k", always, "")),
			"create Job j; create ConfigMap k", "apply Job j", "it has failed"),
		"a hook that leaves the chart": {chart: true, deployed: a + secret(hook("h", always, "")), next: a, plan: "destroy Secret h", writes: "delete Secret h"},
		"but not its claim":            {chart: true, deployed: a + claim(hook("h", always, "")), next: a},
	})
}
