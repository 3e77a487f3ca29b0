package delivery_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func failing(request string, err error) func(*fixture) {
	return func(f *fixture) { f.Fail(request, err) }
}

func TestReplacementOfImmutableObjects(t *testing.T) {
	const recreate, never = "recreate: true", "never recreated"
	immutable := failing("try apply", kubetest.ErrImmutable)
	replaces := func(manifest, address, deletion string) row {
		return row{settings: recreate, deployed: manifest, given: immutable, next: strings.Replace(manifest, "x:", "z:", 1), plan: "replace " + address,
			writes: deletion + " " + address + "; apply " + address}
	}
	refuses := func(manifest, message string, given func(*fixture)) row {
		return row{settings: recreate, deployed: manifest, next: strings.Replace(manifest, "x:", "z:", 1), fails: message, given: func(f *fixture) {
			immutable(f)
			if given != nil {
				given(f)
			}
		}}
	}
	runRows(t, map[string]row{
		"a ConfigMap":                    replaces(a, "ConfigMap a", "delete"),
		"a Secret":                       replaces(secret("a"), "Secret a", "delete"),
		"a StatefulSet keeps its claims": replaces(statefulSet, "StatefulSet db", "orphan"),
		"a claim":                        refuses(claim("a"), never, nil),
		"a Namespace":                    refuses(team, never, nil),
		"a protected object":             refuses(a, never, func(f *fixture) { f.Edit("kubectl", configMap("a"+kept)) }),
		"an object of a peer":            refuses(a, never, func(f *fixture) { f.peer("db", a, "") }),
		"one of another environment":     refuses(a, never, func(f *fixture) { f.Apply("gitopsctr-qa-app", a) }),
		"an invalid replacement":         refuses(a, "malformed", failing("try create", kubetest.ErrInvalid)),
		"without recreate":               refuses(a, "set delivery.recreate to true", func(f *fixture) { f.settings = "" }),
		"a claim without recreate":       refuses(claim("a"), never, func(f *fixture) { f.settings = "" }),
		"a manifest that is protected":   {settings: recreate, deployed: a, given: immutable, next: changed("a" + kept), fails: never},
		"another rejection":              {settings: recreate, deployed: a, given: failing("try apply", kubetest.ErrInvalid), next: changed("a"), fails: "malformed"},
		"a failed deletion": {settings: recreate, deployed: a, next: changed("a"), plan: "replace ConfigMap a", fails: "delete ConfigMap a", given: func(f *fixture) {
			immutable(f)
			f.Fail("delete", kubetest.ErrDenied)
		}},
		"a Job in a plan without dry runs": {settings: recreate, deployed: job("j", "Complete"), given: failing("try", kubetest.ErrDenied),
			next: strings.Replace(job("j", "Complete"), "one", "two", 1), run: plan, plan: "replace Job j"},
	})
}

// statefulSet loses its claims when it is deleted.
var statefulSet = object("apps/v1", "StatefulSet", "db", "spec: {x: one, volumeClaimTemplates: [{}], persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete}}")

func TestWrites(t *testing.T) {
	edit := func(f *fixture) { f.Edit("kubectl-edit", changed("a")) }
	selfDeleting := strings.Replace(job("j", "Complete"), "spec: {", "spec: {ttlSecondsAfterFinished: 0, ", 1)
	terminating := configMap("a, finalizers: [x]")
	runRows(t, map[string]row{
		"in stages": {next: webhook + thing("t") + things + team, plan: "create ValidatingWebhookConfiguration w; create Thing t; create " + crd + "; create Namespace team",
			writes: "apply Namespace team; apply " + crd + "; apply Thing t; apply ValidatingWebhookConfiguration w", says: "not checked"},
		"an update":         {deployed: a, next: changed("a"), plan: "update ConfigMap a", writes: "apply ConfigMap a", says: "applied ConfigMap a", omits: "adopted"},
		"no change":         {deployed: a, next: a, then: func(f *fixture) { f.wantAttempts(0) }},
		"a conflict":        {deployed: a, given: edit, next: a, fails: `.data.x belongs to "kubectl-edit"`},
		"a forced conflict": {settings: "forceConflicts: true", deployed: a, given: edit, next: a, plan: "update ConfigMap a", writes: "apply ConfigMap a", says: "forced: "},
		"a conflict after the plan": {deployed: a, next: a + "# changed\n" + app, plan: "create ConfigMap app", writes: "", fails: "conflict with another field manager",
			given: func(f *fixture) { f.before("apply", func() { f.Apply("kubectl", changed("app")) }) }},
		"an edit that a rollback takes back": {deployed: a, next: a, plan: "update ConfigMap a", writes: "patch ConfigMap a; apply ConfigMap a", says: "takes back: ",
			given: func(f *fixture) {
				edit(f)
				f.unit.Mode.RolledBack = true
			}},
		"a key that a controller fills in": {deployed: object("v1", "ConfigMap", "a", "data: {x: ''}"), given: func(f *fixture) { f.Edit("operator", a) },
			next: object("v1", "ConfigMap", "a", "data: {x: '', z: one}"), plan: "update ConfigMap a", writes: "apply ConfigMap a", says: "left to a controller"},
		"drift":                  {deployed: a, given: edit, next: a, run: verify, says: "drifted: true"},
		"drift without dry runs": {deployed: a, next: a, run: verify, says: "drifted: true", given: func(f *fixture) { edit(f); f.Fail("try", kubetest.ErrDenied) }},
		"an edit that cannot be reverted": {deployed: a, next: a, run: verify, says: "a repair would fail", given: func(f *fixture) {
			edit(f)
			conflicts := true
			f.On("try apply", func() error {
				if conflicts = !conflicts; conflicts {
					return kubetest.ErrInvalid
				}
				return nil
			})
		}},
		"a Job that has deleted itself": {settings: "waitForWorkloads: true, wait: [{resource: job/j, namespace: shop, condition: Current}]", deployed: selfDeleting,
			given: func(f *fixture) { f.Delete("Job shop/j") }, next: selfDeleting},
		"a terminating object": {deployed: terminating, next: terminating, plan: "create ConfigMap a", writes: "apply ConfigMap a", says: "the live object is terminating",
			given: func(f *fixture) {
				f.Delete("ConfigMap shop/a")
				reads := 0
				f.On("get ConfigMap", func() error {
					if reads++; reads == 2 {
						f.Delete("ConfigMap shop/a")
					}
					return nil
				})
			}},
		"an object that is deleted during the release": {deployed: terminating, next: changed("a, finalizers: [x]"), plan: "update ConfigMap a", writes: "apply ConfigMap a",
			fails: "run again once it is gone", given: func(f *fixture) { f.before("apply", func() { f.Delete("ConfigMap shop/a") }) }},
		"createNamespace": {settings: "createNamespace: true, namespace: team", next: a, plan: "create Namespace team; create ConfigMap team/a",
			writes: "apply Namespace team; apply ConfigMap team/a"},
		"createNamespace for a declared one": {settings: "createNamespace: true, namespace: team", next: team, plan: "create Namespace team", writes: "apply Namespace team"},
		"createNamespace without the right to read it": {settings: "createNamespace: true", given: failing("get Namespace shop", kubetest.ErrDenied), next: a,
			plan: "create ConfigMap a", writes: "apply ConfigMap a"},
		"createNamespace fails": {settings: "createNamespace: true", given: failing("get Namespace shop", kubetest.ErrInternal), next: a, fails: "read Namespace shop"},
		"an unknown context":    {settings: "kubeContext: missing", next: a, fails: `has no context "missing"`},
		"a ready workload":      {settings: "waitForWorkloads: true", next: job("j", "Complete"), plan: "create Job j", writes: "apply Job j", says: "all workloads are ready"},
		"a suspended workload": {settings: "waitForWorkloads: true", next: object("batch/v1", "Job", "j", "spec: {suspend: true}"), plan: "create Job j",
			writes: "apply Job j", omits: "ready"},
		"a workload that is not awaited": {next: job("j", "Failed"), plan: "create Job j", writes: "apply Job j"},
		"a wait that times out": {settings: "wait: [{resource: configmap/a, namespace: shop, condition: Ready}]", next: a, plan: "create ConfigMap a",
			writes: "apply ConfigMap a", fails: "not within 0s", says: "waiting for configmap/a"},
		"a wait without a name": {settings: "wait: [{resource: a}]", next: a, plan: "create ConfigMap a", writes: "apply ConfigMap a", fails: "is not TYPE/NAME"},
		"a wait for an unknown type": {settings: "wait: [{resource: other/a}]", next: a, plan: "create ConfigMap a", writes: "apply ConfigMap a",
			fails: "wait for other/a"},
	})
}

func TestFailedDryRuns(t *testing.T) {
	const unchecked = "its Namespace or CustomResourceDefinition must be applied first"
	plans := func(says string, given func(*fixture)) row {
		return row{given: given, next: inTeam, run: plan, plan: "create ConfigMap team/a", says: says}
	}
	immutable := failing("try apply ConfigMap shop/a", kubetest.ErrImmutable)
	migration := job(hook("h", "pre-upgrade", ""), "Complete")
	overQuota := failing("try apply ConfigMap shop/app", kubetest.ErrQuota)
	runRows(t, map[string]row{
		"an invalid object stops all": {given: failing("try apply ConfigMap", kubetest.ErrInvalid), next: team + a, fails: "correct the manifest"},
		"an invalid update":           {deployed: a, given: failing("try apply", kubetest.ErrInvalid), next: changed("a"), fails: "malformed"},
		"no right to write":           {given: failing("try", kubetest.ErrDenied), next: a, fails: "compare ConfigMap a"},
		"no right in a plan": {deployed: a, given: failing("try", kubetest.ErrDenied), next: changed("a") + app, run: plan,
			plan: "update ConfigMap a; create ConfigMap app", says: "cannot send dry runs"},
		"and a missing type": {given: failing("try", kubetest.ErrDenied), next: a + thing("t"), run: plan, fails: "add the CustomResourceDefinition"},
		"and a type that a peer defines": {next: a + thing("t"), run: plan, plan: "create ConfigMap a; create Thing t", says: unchecked,
			given: func(f *fixture) {
				f.Fail("try", kubetest.ErrDenied)
				f.peer("db", things, "")
			}},
		"and a wrong type": {given: failing("try", kubetest.ErrDenied), next: object("v1", "ConfigMap", "a", "data: {x: 1}"), run: plan, fails: "of type string"},
		"that may be made up": {next: object("v1", "ConfigMap", "a", "data: {x: 1}"), run: plan, plan: "create ConfigMap a", says: "its real values",
			given: func(f *fixture) {
				f.Fail("try", kubetest.ErrDenied)
				f.unit.MadeUp = []string{"/materialize/values/x"}
			}},
		"a schema that the server has yet to load": {deployed: things, next: definition("", "") + thing("t"), plan: "update " + crd + "; create Thing t",
			writes: "apply " + crd + "; apply Thing t", given: func(f *fixture) {
				f.On("try apply Thing", once(func() error { return kubetest.ErrInvalid }))
				f.before("apply CustomResourceDefinition", func() {
					f.On("try apply Thing", once(func() error { return kubetest.ErrInvalid }))
					f.On("apply Thing", once(func() error { return kubetest.ErrInvalid }))
				})
			}},
		"a failure of the server": {deployed: a, given: failing("try", kubetest.ErrInternal), next: changed("a"), plan: "update ConfigMap a",
			writes: "apply ConfigMap a", says: "the dry run failed"},
		"such a failure in a drift check":      {deployed: a, given: failing("try", kubetest.ErrInternal), next: a, run: verify, fails: "unavailable"},
		"a missing Namespace":                  {next: inTeam, run: plan, fails: "delivery.createNamespace"},
		"a missing Namespace in a drift check": {next: inTeam, run: verify, says: "drifted: true"},
		"that a peer declares":                 plans(unchecked, func(f *fixture) { f.peer("db", team, "") }),
		"that a peer creates":                  plans(unchecked, func(f *fixture) { f.peer("db", a, "createNamespace: true, namespace: team") }),
		"that a pending Unit may create":       plans("may fail too", func(f *fixture) { f.ownership.Pending = []string{"db"} }),
		"that a deleted peer has created": {next: inTeam, run: plan, fails: "add the Namespace",
			given: func(f *fixture) { f.peer("db", a, "createNamespace: true, namespace: team").Deleting = true }},
		"an invalid object in a new Namespace": {given: failing("try create ConfigMap default", kubetest.ErrInvalid), next: team + inTeam, run: plan, fails: "malformed"},
		"is found before other objects change": {next: team + inTeam + app, plan: "create Namespace team; create ConfigMap team/a; create ConfigMap app",
			writes: "apply Namespace team", fails: "denied the request",
			given: func(f *fixture) {
				f.before("apply Namespace", func() { f.Fail("try apply ConfigMap team", kubetest.ErrPolicy) })
			}},
		"a policy that new labels may lift": {deployed: team, given: failing("try apply ConfigMap", kubetest.ErrPolicy), next: namespace("team, labels: {x: one}") + inTeam,
			run: plan, plan: "update Namespace team; create ConfigMap team/a", says: "may fail too"},
		"a quota":           {deployed: a, given: overQuota, next: changed("a") + app, fails: "exceeded quota"},
		"a quota in a plan": {given: overQuota, next: app, run: plan, plan: "create ConfigMap app", says: "the deployment will probably fail"},
		"a quota that it raises": {given: overQuota, next: app + object("v1", "ResourceQuota", "q", ""), run: plan,
			plan: "create ConfigMap app; create ResourceQuota q", omits: "will probably fail"},
		"a quota in a rollback": {next: app, plan: "create ConfigMap app", writes: "apply ConfigMap app", given: func(f *fixture) {
			overQuota(f)
			f.unit.Mode.RolledBack = true
		}},
		"a quota after a pre hook": {chart: true, given: overQuota, next: a + app + configMap(hook("h", "pre-install", "")),
			plan: "create ConfigMap h; create ConfigMap a; create ConfigMap app", writes: "apply ConfigMap h", fails: "exceeded quota"},
		"an immutable field that a hook may free": {chart: true, deployed: a, given: immutable, next: changed("a") + job(hook("h", "pre-upgrade", ""), "Complete"),
			run: plan, plan: "create Job h; update ConfigMap a", says: "may fail too"},
		"a migration that ran before": {chart: true, deployed: a + migration, given: immutable, next: changed("a") + migration, run: plan, fails: "immutable"},
		"and does not run again":      {chart: true, deployed: a + migration, given: immutable, next: changed("a") + migration, fails: "immutable"},
		"one that may get a new value": {chart: true, deployed: a + migration, next: changed("a") + migration, run: plan,
			plan: "create Job h; update ConfigMap a", says: "may fail too", given: func(f *fixture) {
				immutable(f)
				f.unit.Guessed = []string{"/materialize/values/x"}
			}},
		"no hook makes an update valid": {chart: true, deployed: a, next: changed("a") + migration, fails: "malformed", given: func(f *fixture) {
			f.Fail("try apply ConfigMap", kubetest.ErrInvalid)
			f.Fail("try create ConfigMap", kubetest.ErrInvalid)
		}},
		"one that is edited": {chart: true, deployed: a + migration, given: immutable, next: changed("a") + strings.Replace(migration, "one", "two", 1),
			run: plan, plan: "create Job h; update ConfigMap a", says: "may fail too"},
		"whose hook runs too late": {chart: true, deployed: a, given: immutable, next: changed("a") + job(hook("h", "post-upgrade", ""), "Complete"),
			run: plan, fails: "immutable"},
		"whose rollback only restores a setting": {chart: true, deployed: a, next: changed("a") + configMap(hook("h", "pre-upgrade", "")), fails: "immutable",
			given: func(f *fixture) {
				immutable(f)
				f.unit.Mode.RolledBack = true
			}},
		"a policy that stays": {deployed: team, given: failing("try apply ConfigMap", kubetest.ErrPolicy), next: team + inTeam, run: plan, fails: "denied the request"},
		"a missing type":      {next: thing("t"), run: plan, fails: "add the CustomResourceDefinition"},
		"that a peer defines": {given: func(f *fixture) { f.peer("db", things, "") }, next: thing("t"), run: plan, plan: "create Thing t", says: unchecked},
		"in another cluster":  {given: func(f *fixture) { f.peer("db", things, "kubeContext: other") }, next: thing("t"), run: plan, fails: "add the CustomResourceDefinition"},
		"that a deleted peer defines": {given: func(f *fixture) { f.peer("db", things, "").Deleting = true }, next: thing("t"), run: plan,
			fails: "add the CustomResourceDefinition"},
		"that a hook may define": {chart: true, next: thing("t") + configMap(hook("h", "pre-install", "")), run: plan, plan: "create ConfigMap h; create Thing t",
			says: "may fail too"},
	})
}

func TestAdoption(t *testing.T) {
	both := object("v1", "ConfigMap", "a", "data: {x: one, z: one}")
	wantKeys := func(want int) func(*fixture) {
		return func(f *fixture) {
			if got, _ := f.Get("ConfigMap shop/a").Object["data"].(map[string]any); len(got) != want {
				f.t.Errorf("want %d keys, got %v", want, got)
			}
		}
	}
	adopts := func(from string, given func(*fixture)) row {
		return row{next: a, plan: "update ConfigMap a", writes: "patch ConfigMap a; apply ConfigMap a", says: "adopted from " + from, then: wantKeys(1),
			given: func(f *fixture) {
				f.Apply(from, both)
				if given != nil {
					given(f)
				}
			}}
	}
	takenByRelease := func(manifests string) func(*fixture) {
		return func(f *fixture) {
			f.Delete("ConfigMap shop/a")
			f.Apply("helm", object("v1", "ConfigMap", "a, annotations: {meta.helm.sh/release-name: db, meta.helm.sh/release-namespace: shop}", "data: {x: one, z: one}"))
			f.StoreRelease("db", "deployed", "gitopsctr.io/environment: dev, gitopsctr.io/unit: db", manifests)
		}
	}
	shares := func(given func(*fixture)) row {
		return row{next: a, writes: "apply ConfigMap a", omits: "applied", then: wantKeys(2), given: func(f *fixture) {
			f.Apply("gitopsctr-dev-db", both)
			given(f)
		}}
	}
	runRows(t, map[string]row{
		"from kubectl":                    adopts("kubectl", nil),
		"from a peer that has dropped it": adopts("gitopsctr-dev-db", func(f *fixture) { f.peer("db", "", "") }),
		"from a peer that is deleted":     adopts("gitopsctr-dev-db", func(f *fixture) { f.peer("db", a, "").Deleting = true }),
		"from a Unit that is gone":        adopts("gitopsctr-dev-db", func(f *fixture) { f.ownership.Deleted = func(_, name string) bool { return name == "db" } }),
		"not from a peer that has it":     shares(func(f *fixture) { f.peer("db", both, "") }),
		"not from an unknown Unit":        shares(func(*fixture) {}),
		"not from a later kubectl":        {deployed: a, given: func(f *fixture) { f.Apply("kubectl", both) }, next: a, then: wantKeys(2)},
		"an equal object":                 {given: func(f *fixture) { f.Apply("kubectl", a) }, next: a, plan: "import ConfigMap a", writes: "patch ConfigMap a; apply ConfigMap a"},
		"is no drift":                     {given: func(f *fixture) { f.Apply("kubectl", a) }, next: a, run: verify, says: "drifted: false"},
		"from Flux, which keeps its other fields": {given: func(f *fixture) { f.Apply("kustomize-controller", both) }, next: a, plan: "import ConfigMap a",
			writes: "patch ConfigMap a; apply ConfigMap a", omits: "WARN", then: wantKeys(2)},
		"Flux writes again": {deployed: a, given: func(f *fixture) { f.Apply("kustomize-controller", a) }, next: a, says: "WARN"},
		"what an older program did not take": {deployed: a, next: changed("a"), plan: "update ConfigMap a", writes: "patch ConfigMap a; apply ConfigMap a",
			given: func(f *fixture) {
				f.Apply("kubectl", both)
				f.ownership.Inventory = nil
			}, then: wantKeys(2)},
		"a former field fails the dry run, and a read-only plan can still review it": {next: a, plan: "update ConfigMap a", writes: "patch ConfigMap a; apply ConfigMap a",
			given: func(f *fixture) {
				f.Apply("kubectl", both)
				f.Fail("try apply", kubetest.ErrInvalid)
			}, then: func(f *fixture) {
				if f.proposal.Resources[0].Predicted == nil {
					f.t.Error("want a prediction beside the dry run")
				}
			}},
		"back from a release that has given it up": {deployed: a, given: takenByRelease(""), next: a, plan: "update ConfigMap a",
			writes: "patch ConfigMap a; apply ConfigMap a", says: "adopted from helm", then: wantKeys(1)},
		"not from one that has it": {deployed: a, given: takenByRelease(both), next: a, writes: "apply ConfigMap a", then: wantKeys(2)},
		"a failed takeover": {next: a, plan: "import ConfigMap a", fails: "take over the fields of ConfigMap a", given: func(f *fixture) {
			f.Apply("kubectl", a)
			f.Fail("patch", kubetest.ErrInternal)
		}},
	})
}

func TestExcludedObjects(t *testing.T) {
	const once = ", annotations: {kustomize.toolkit.fluxcd.io/ssa: IfNotPresent}"
	skip := configMap("a, annotations: {argocd.argoproj.io/hook: Skip}")
	runRows(t, map[string]row{
		"an ignored object is not created": {next: configMap("a" + ignored), says: "ConfigMap a is skipped"},
		"and is no drift":                  {next: configMap("a" + ignored), run: verify, says: "drifted: false", omits: "skipped"},
		"a missing object is created once": {next: configMap("a" + once), plan: "create ConfigMap a", writes: "apply ConfigMap a"},
		"and not updated":                  {deployed: configMap("a" + once), next: changed("a" + once), says: "ConfigMap a stays as it is"},
		"also if the marker is new":        {deployed: a, next: changed("a" + once), says: "ConfigMap a stays as it is"},
		"a marker on the live object":      {given: func(f *fixture) { f.Edit("kubectl", configMap("a"+ignored)) }, next: changed("a"), says: "stays as it is"},
		"a hook that was delivered before": {deployed: a, next: skip, plan: "update ConfigMap a", writes: "apply ConfigMap a", says: "is applied together"},
		"an object that the Unit did not write": {given: func(f *fixture) {
			f.Edit("kubectl-create", a)
			f.deploy(app + configMap("a"+once))
		}, next: app, plan: "forget ConfigMap a"},
		"one that it has created": {deployed: app + configMap("a"+once), next: app, plan: "destroy ConfigMap a", writes: "delete ConfigMap a"},
	})
}

func TestDefinitionsAreNotDowngraded(t *testing.T) {
	const size = "size: {type: integer}"
	newer, edited := definition("", size+", color: {type: string}"), definition("", "size: {type: string}")
	applies := func(chart bool, deployed, next string, given func(*fixture)) row {
		return row{chart: chart, deployed: deployed, given: given, next: next, plan: "update " + crd, writes: "apply " + crd}
	}
	byOther := func(manifest string) func(*fixture) {
		return func(f *fixture) { f.Apply("gitopsctr-qa-app", manifest) }
	}
	rollBack := func(f *fixture) { f.unit.Mode.RolledBack = true }
	runRows(t, map[string]row{
		"a chart adds a field":           applies(true, "", newer, byOther(things)),
		"a chart edits its own":          applies(true, things, edited, nil),
		"manifests remove a field":       applies(false, newer, things, nil),
		"a rollback that loses no field": applies(false, things, edited, rollBack),
		"a chart removes a field":        {chart: true, deployed: newer, next: things, says: "the chart's definition lacks"},
		"which is no drift":              {chart: true, deployed: newer, next: things, run: verify, says: "drifted: false", omits: "WARN"},
		"a chart edits another's":        {chart: true, given: byOther(things), next: edited, says: "comes from another deployment"},
		"manifests conflict":             {given: byOther(things), next: newer, fails: "conflict"},
		"a rollback removes a field":     {deployed: newer, given: rollBack, next: things, writes: "patch " + crd, says: "a rollback never downgrades"},
		"the run after a rollback": {deployed: newer, next: things, says: "has recorded this definition as an older one", given: func(f *fixture) {
			rollBack(f)
			f.deploy(things)
			f.unit.Mode.RolledBack = false
		}},
		"two releases label it differently": {chart: true, given: byOther(definition("labels: {release: other}", size)), next: definition("labels: {release: web}", size),
			writes: "apply " + crd, then: func(f *fixture) {
				if got := manifest.String(f.Get(crd+" (apiextensions.k8s.io)"), "metadata", "labels", "release"); got != "other" {
					f.t.Errorf("want the first label, got %q", got)
				}
			}},
		"another release is faster": {chart: true, deployed: things, next: newer, plan: "update " + crd, says: "the chart's definition lacks", given: func(f *fixture) {
			f.before("apply", func() { byOther(definition("", size+", color: {type: string}, age: {type: string}"))(f) })
		}},
	})
}
