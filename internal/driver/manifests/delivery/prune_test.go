package delivery_test

import (
	"context"
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// pruned and stays are rows in which the ConfigMap "a" leaves the manifests.
func pruned(given func(*fixture)) row {
	return row{deployed: app + a, given: given, next: app, plan: "destroy ConfigMap a", writes: "delete ConfigMap a", says: "deleted ConfigMap a"}
}

func stays(reason string, given func(*fixture)) row {
	return row{deployed: app + a, given: given, next: app, plan: "forget ConfigMap a",
		says: "WARN    ConfigMap a is no longer declared but stays in the cluster, since " + reason}
}

// moves is such a row in which the object stays for the Unit "db".
func moves(deferred string, given func(*fixture)) row {
	return row{deployed: app + a, given: given, next: app, plan: "move ConfigMap a", says: "ConfigMap a stays, since Unit db declares it", deferred: deferred}
}

func TestPruning(t *testing.T) {
	recreate := func(f *fixture) {
		f.Delete("ConfigMap shop/a")
		f.Edit("kubectl-create", a)
	}
	runRows(t, map[string]row{
		"an object that leaves the manifests": pruned(nil),
		"an object that a controller adds to": pruned(func(f *fixture) { f.Apply("operator", object("v1", "ConfigMap", "a", "data: {z: one}")) }),
		"an edited object":                    pruned(func(f *fixture) { f.Edit("kubectl-edit", changed("a")) }),
		"an object that is created at most once": pruned(func(f *fixture) {
			f.Edit("kubectl", configMap("a, annotations: {kustomize.toolkit.fluxcd.io/ssa: IfNotPresent}"))
		}),
		"without prune":        stays("delivery.prune is false", func(f *fixture) { f.settings = "prune: false" }),
		"a protected object":   stays("it is protected by helm.sh/resource-policy: keep", func(f *fixture) { f.Edit("kubectl", configMap("a"+kept)) }),
		"an ignored object":    stays("it is protected by kustomize.toolkit.fluxcd.io/ssa: Ignore", func(f *fixture) { f.Edit("kubectl", configMap("a"+ignored)) }),
		"a later namesake":     stays("this Unit did not create the live object", recreate),
		"taken by another one": stays("kubectl applied it too", func(f *fixture) { f.Apply("kubectl", changed("a")) }),
		"adopted by Helm 3": stays("helm applied it too", func(f *fixture) {
			f.Edit("helm", configMap("a, annotations: {meta.helm.sh/release-name: db}"))
		}),
		"only edited by Helm": pruned(func(f *fixture) { f.Edit("helm", configMap("a, labels: {x: one}")) }),
		"shared with a tool": {deployed: app + a, given: func(f *fixture) { f.Apply("kubectl", a) }, next: app,
			plan: "forget ConfigMap a", writes: "apply ConfigMap a", says: "kubectl applied it too"},
		"shared with another environment": {deployed: app + a, given: func(f *fixture) { f.Apply("gitopsctr-qa-app", a) }, next: app,
			plan: "forget ConfigMap a", writes: "apply ConfigMap a", says: "gitopsctr-qa-app applied it too"},
		"a shared object that needs the Unit's fields": {deployed: app + a, next: app, plan: "forget ConfigMap a", given: func(f *fixture) {
			f.Apply("kubectl", a)
			f.Fail("apply ConfigMap shop/a", kubetest.ErrInvalid)
		}},
		"a shared object that cannot be written": {deployed: app + a, next: app, plan: "forget ConfigMap a", fails: "give up the fields of ConfigMap a",
			given: func(f *fixture) {
				f.Apply("kubectl", a)
				f.Fail("apply ConfigMap shop/a", kubetest.ErrInternal)
			}},
		"a shared object that changes meanwhile": {deployed: app + a, next: app, plan: "forget ConfigMap a", writes: "apply ConfigMap a",
			given: func(f *fixture) {
				f.Apply("kubectl", a)
				f.before("apply ConfigMap shop/a", func() { f.Edit("operator", configMap("a, labels: {x: one}")) })
			}},
		"an object that is gone": {deployed: app + a, given: func(f *fixture) { f.Delete("ConfigMap shop/a") }, next: app},
		"a terminating object": {deployed: app + configMap("a, finalizers: [x]"), next: app, omits: "deleted",
			given: func(f *fixture) { f.Delete("ConfigMap shop/a") }},
		"an object that becomes ignored in its manifest": {deployed: app + a, next: app + configMap("a"+ignored), says: "ConfigMap a stays as it is"},
		"and then leaves the manifests":                  {deployed: app + a, given: func(f *fixture) { f.deploy(app + configMap("a"+ignored)) }, next: app},
		"an unreadable object": {deployed: app + a, next: app, fails: "read ConfigMap a",
			given: func(f *fixture) { f.Fail("get ConfigMap shop/a", kubetest.ErrDenied) }},
		"a refused deletion": {deployed: app + a, next: app, plan: "destroy ConfigMap a", fails: "delete ConfigMap a",
			given: func(f *fixture) { f.Fail("delete", kubetest.ErrDenied) }},
		"a plan that the reviewer blocks": {deployed: app + a, next: changed("app"), plan: "update ConfigMap app; destroy ConfigMap a", fails: "blocked",
			given: func(f *fixture) { f.refusal = errors.New("blocked") }},
		"a plan":        {deployed: app + a, next: app, run: plan, plan: "destroy ConfigMap a"},
		"a drift check": {deployed: app + a, next: app, run: verify, says: "drifted: false"},
		"after the replacement is applied": {deployed: a, next: app, plan: "create ConfigMap app; destroy ConfigMap a",
			writes: "apply ConfigMap app; delete ConfigMap a"},
		"not after a failed apply": {deployed: a, next: app, plan: "create ConfigMap app; destroy ConfigMap a", fails: "apply ConfigMap app",
			given: func(f *fixture) { f.Fail("apply", kubetest.ErrInternal) }},
		"not after a failed rollout": {settings: "waitForWorkloads: true", deployed: a, next: job("j", "Failed"), plan: "create Job j; destroy ConfigMap a",
			writes: "apply Job j", fails: "it has failed"},
		"not after a failed wait": {deployed: a, next: job("j", "Failed"), plan: "create Job j; destroy ConfigMap a", writes: "apply Job j", fails: "it has failed",
			given: func(f *fixture) { f.settings = "wait: [{resource: job/j, namespace: shop, condition: Current}]" }},
	})
}

// The object changes while the release applies the ConfigMap "app".
func TestPruningJudgesAgain(t *testing.T) {
	meanwhile := func(says string, change func(*fixture)) row {
		return row{deployed: app + a, next: changed("app"), plan: "update ConfigMap app; destroy ConfigMap a", writes: "apply ConfigMap app", says: says,
			given: func(f *fixture) { f.before("apply ConfigMap shop/app", func() { change(f) }) }}
	}
	published := meanwhile("Unit db declares it", func(f *fixture) { f.peer("db", a, "") })
	published.deferred = "a db"
	runRows(t, map[string]row{
		"it is protected":           meanwhile("it is protected by", func(f *fixture) { f.Edit("kubectl", configMap("a"+kept)) }),
		"it is deleted":             meanwhile("", func(f *fixture) { f.Delete("ConfigMap shop/a") }),
		"another Unit is published": published,
	})
}

func TestPruningKeepsTheSettingsOfAnUnfinishedJob(t *testing.T) {
	jobIs := func(condition string) func(*fixture) {
		return func(f *fixture) { f.Apply("controller", kubetest.JobReading("a", "report", condition)) }
	}
	runs := jobIs("Suspended")
	later := func(given func(*fixture)) func(*fixture) {
		return func(f *fixture) {
			runs(f)
			f.deploy(app)
			given(f)
		}
	}
	keeps := func(given func(*fixture)) row {
		return row{deployed: app + a, given: given, next: changed("app"), plan: "update ConfigMap app; destroy ConfigMap a", writes: "apply ConfigMap app",
			says: "WARN    ConfigMap a is no longer declared but stays in the cluster, since the unfinished Job report needs it", deferred: "a"}
	}
	runRows(t, map[string]row{
		"a Job that runs":           keeps(runs),
		"one that starts meanwhile": keeps(func(f *fixture) { f.before("apply ConfigMap shop/app", func() { runs(f) }) }),
		"later, while it runs":      {deployed: app + a, given: later(runs), next: app, plan: "destroy ConfigMap a", deferred: "a"},
		"later, after the Job":      pruned(later(jobIs("Complete"))),
		"later, in a repair": {deployed: app + a, next: app, deferred: "a", given: later(func(f *fixture) {
			jobIs("Complete")(f)
			f.unit.Mode.Preserve = true
		})},
		"a finished Job": pruned(jobIs("Failed")),
		"no right to list Jobs": pruned(func(f *fixture) {
			runs(f)
			f.Fail("list Job", kubetest.ErrDenied)
		}),
		"a failed list": {deployed: app + a, given: failing("list Job", kubetest.ErrInternal), next: app, plan: "destroy ConfigMap a", fails: "list the Jobs"},
		"a plan":        {deployed: app + a, given: runs, next: app, run: plan, plan: "destroy ConfigMap a", says: "(it stays until Job report has finished)"},
		"a teardown":    {deployed: a, given: runs, next: a, run: teardown, plan: "destroy ConfigMap a", writes: "delete ConfigMap a", omits: "stays"},
		"the Namespace around it": {deployed: app + team + inTeam, next: app, plan: "destroy ConfigMap team/a; destroy Namespace team", deferred: "a; team",
			given: func(f *fixture) {
				f.Apply("controller", kubetest.JobReading("a", "report, namespace: team", "Suspended"))
			}},
	})
}

func TestPruningBesideOtherUnits(t *testing.T) {
	const release = "HelmRelease"
	waits := func(name, settings string) func(*fixture) {
		return func(f *fixture) { f.peer(name, "", settings).State = driver.NeighborWaiting }
	}
	runRows(t, map[string]row{
		"a peer declares it":                    moves("a db", func(f *fixture) { f.peer("db", a, "") }),
		"through another context":               moves("a db", func(f *fixture) { f.peer("db", a, "kubeContext: alias") }),
		"through a context that the job lacks":  moves("a db", func(f *fixture) { f.peer("db", a, "kubeContext: missing") }),
		"for an external delivery":              moves("a db", func(f *fixture) { f.peer("db", a, "mode: external, kubeContext: ''").Location = "x@y" }),
		"without prune, nothing is deferred":    moves("", func(f *fixture) { f.peer("db", a, ""); f.settings = "prune: false" }),
		"a deleted peer that keeps its objects": moves("a db", func(f *fixture) { f.peer("db", a, "deletionPolicy: orphan").Deleting = true }),
		"in a cluster that does not answer": moves("a db", func(f *fixture) {
			f.peer("db", a, "kubeContext: other")
			f.other.Fail("get", kubetest.ErrInternal)
		}),
		"with a kubeconfig of its own": moves("a db", func(f *fixture) {
			p := f.peer("db", a, "kubeContext: other")
			p.Spec = p.Spec.With("env", f.node("{KUBECONFIG: own}"))
		}),
		"a peer has applied it": {deployed: app + a, next: app, plan: "move ConfigMap a", writes: "apply ConfigMap a", given: func(f *fixture) {
			f.peer("db", a, "")
			f.Apply("gitopsctr-dev-db", a)
		}},
		"a peer has applied it, and the Unit does not prune": {settings: "prune: false", deployed: app + a, next: app, plan: "move ConfigMap a",
			given: func(f *fixture) {
				f.peer("db", a, "")
				f.Apply("gitopsctr-dev-db", a)
			}},
		"a peer that does not prune has left it": {deployed: app + a, next: app, plan: "forget ConfigMap a", writes: "apply ConfigMap a", given: func(f *fixture) {
			f.peer("db", "", "prune: false")
			f.Apply("gitopsctr-dev-db", a)
		}},
		"a peer that prunes has dropped it too": pruned(func(f *fixture) {
			f.peer("db", "", "")
			f.Apply("gitopsctr-dev-db", a)
		}),
		"in another namespace":         pruned(func(f *fixture) { f.peer("db", inTeam, "") }),
		"in another default namespace": pruned(func(f *fixture) { f.peer("db", a, "namespace: team") }),
		"of another kind":              pruned(func(f *fixture) { f.peer("db", secret("a"), "") }),
		"in another cluster":           pruned(func(f *fixture) { f.peer("db", a, "kubeContext: other") }),
		"last delivered elsewhere":     pruned(func(f *fixture) { f.peer("db", a, "kubeContext: missing").Location = "x@y" }),
		"by a peer that is deleted":    pruned(func(f *fixture) { f.peer("db", a, "").Deleting = true }),
		"a peer with a damaged inventory": {deployed: app + a, next: app, fails: "Unit db: read the inventory", given: func(f *fixture) {
			p := f.peer("db", a, "")
			p.Spec = p.Spec.WithAt("/materialization/metadata/inventory", f.node("{list: [{kind: ConfigMap}]}").Get("list"))
		}},
		"unreadable records": {deployed: app + a, next: app, fails: "no remote", given: func(f *fixture) {
			drivertest.Wire(&f.unit, drivertest.Stubs{Ownership: func(context.Context) (driver.Ownership, error) { return driver.Ownership{}, errors.New("no remote") }})
		}},

		"a release declares it": moves("a", func(f *fixture) {
			drivertest.Wire(&f.unit, drivertest.Stubs{Neighbors: f.neighbor("db", release, driver.NeighborPending, a)})
		}),
		"a document in Git declares it": moves("a", func(f *fixture) {
			drivertest.Wire(&f.unit, drivertest.Stubs{Unpublished: f.neighbor("db", f.unit.Kind, driver.NeighborUnpublished, a)})
		}),
		"a document in Git has another": pruned(func(f *fixture) {
			drivertest.Wire(&f.unit, drivertest.Stubs{Unpublished: f.neighbor("db", release, driver.NeighborUnpublished, secret("a"))})
		}),
		"a published peer is not asked": pruned(func(f *fixture) {
			drivertest.Wire(&f.unit, drivertest.Stubs{Neighbors: f.neighbor("db", f.unit.Kind, driver.NeighborPending, a)})
		}),
		"a Unit of another Stack waits":   pruned(waits("store/db", "")),
		"a Unit of another cluster waits": pruned(waits("db", "kubeContext: other")),
		"a Unit of another Stack waits, and declares it": {deployed: app + a, next: app, plan: "move ConfigMap a", deferred: "a",
			given: func(f *fixture) {
				drivertest.Wire(&f.unit, drivertest.Stubs{Neighbors: f.neighbor("store/db", f.unit.Kind, driver.NeighborWaiting, a)})
			}},
		"a Unit waits": {deployed: app + a, given: waits("db", ""), next: app, plan: "destroy ConfigMap a", deferred: "a db",
			says: "pruning of ConfigMap a is deferred until Unit db is rendered"},
		"a Unit still waits": {deployed: app + a, next: app, deferred: "a db", says: "is deferred until", omits: "WARN", given: func(f *fixture) {
			waits("db", "")(f)
			f.deploy(app)
		}},
		"the wait has ended": pruned(func(f *fixture) {
			waits("db", "")(f)
			f.deploy(app)
			f.ownership.Peers = nil
		}),
	})
}

// Another Unit has deferred the deletion of "a" to this one.
func TestInheritedDeletions(t *testing.T) {
	inherit := func(f *fixture) {
		f.Apply("gitopsctr-dev-db", a)
		f.peer("db", "", "")
		f.ownership.Inherited = []driver.Inventory{{Location: f.ownership.Inventory.Location,
			Entries: []driver.InventoryEntry{{ID: "v1|ConfigMap|shop|a", UID: string(f.Get("ConfigMap shop/a").GetUID())}}}}
	}
	denying := func(request string) func(*fixture) {
		return func(f *fixture) {
			inherit(f)
			f.Fail(request, kubetest.ErrDenied)
		}
	}
	runRows(t, map[string]row{
		"is completed, even without prune": {settings: "prune: false", deployed: app, given: inherit, next: app, plan: "destroy ConfigMap a", writes: "delete ConfigMap a"},
		"without the right to read":        {deployed: app, given: denying("get ConfigMap shop/a"), next: app},
		"without the right to delete":      {deployed: app, given: denying("delete"), next: app, plan: "destroy ConfigMap a", omits: "deleted"},
		"in another cluster": {deployed: app, next: app, given: func(f *fixture) {
			inherit(f)
			f.ownership.Inherited[0].Location = "x@y"
		}},
	})
}

func TestPruningOfNamespacesAndDefinitions(t *testing.T) {
	keeps := func(reason, deferred string, given func(*fixture)) row {
		return row{deployed: app + team, given: given, next: app, plan: "forget Namespace team", says: reason, deferred: deferred}
	}
	deletes := func(says string, given func(*fixture)) row {
		return row{deployed: app + team, given: given, next: app, plan: "destroy Namespace team", writes: "delete Namespace team", says: says}
	}
	runRows(t, map[string]row{
		"an empty Namespace": deletes("also deletes no other object)", nil),
		"with foreign objects": deletes("also deletes PersistentVolumeClaim team/b, ConfigMap team/a", func(f *fixture) {
			f.Apply("kubectl", inTeam+claim("b, namespace: team"))
		}),
		"with types that cannot be listed": deletes("possibly objects of types", func(f *fixture) { f.Fail("list Secret", kubetest.ErrDenied) }),
		"with a terminating protected object": deletes("no other object", func(f *fixture) {
			f.Apply("kubectl", configMap("a, namespace: team, finalizers: [x]"+kept))
			f.Delete("ConfigMap team/a")
		}),
		"beside a peer's other namespace":     deletes("", func(f *fixture) { f.peer("db", a, "") }),
		"beside a peer's cluster-wide object": deletes("", func(f *fixture) { f.peer("db", namespace("b"), "namespace: team") }),
		"with objects of a deleted peer":      deletes("", func(f *fixture) { f.peer("db", inTeam, "").Deleting = true }),
		"with a protected object": keeps("ConfigMap team/a, which is protected", "team", func(f *fixture) {
			f.Apply("kubectl", configMap("a, namespace: team"+kept))
		}),
		"with an ignored object": keeps("which is protected by kustomize.toolkit.fluxcd.io/ssa: Ignore", "team", func(f *fixture) {
			f.Apply("kubectl", configMap("a, namespace: team"+ignored))
		}),
		"with another environment's object": keeps("which gitopsctr-qa-app applied", "team", func(f *fixture) { f.Apply("gitopsctr-qa-app", inTeam) }),
		"with a peer's object":              keeps("objects that Unit db declares", "team db", func(f *fixture) { f.peer("db", inTeam, "") }),
		"with a deleted peer's delete hook": keeps("objects that Unit db declares", "team db", func(f *fixture) {
			f.chart = true
			f.peer("db", job(hook("j", "pre-delete", "")+", namespace: team", "Complete"), "").Deleting = true
		}),
		"shared with Flux": keeps("kustomize-controller applied it too", "", func(f *fixture) {
			f.Edit("gitopsctr", namespace("team, annotations: {gitopsctr.io/shared-with: kustomize-controller}"))
		}),
		"a failed listing": {deployed: app + team, next: app, fails: "list the contents of Namespace team",
			given: func(f *fixture) { f.Fail("list Secret", kubetest.ErrInternal) }},
		"with a declared object": {deployed: team + inTeam, next: inTeam, plan: "forget Namespace team", says: "objects that this Unit declares", deferred: "team"},
		"after its objects": {deployed: app + team + inTeam, next: app, plan: "destroy ConfigMap team/a; destroy Namespace team",
			writes: "delete ConfigMap team/a; delete Namespace team", says: "also deletes no other object"},
		"with an object that stays": {deployed: app + team + inTeam, next: app, plan: "forget ConfigMap team/a; forget Namespace team",
			given: func(f *fixture) { f.Apply("kubectl", changed("a, namespace: team")) }, says: "ConfigMap team/a, which stays", deferred: "team"},
		"beside an object that stays": {deployed: app + team + configMap("a"+kept), next: app, plan: "forget ConfigMap a; destroy Namespace team",
			writes: "delete Namespace team"},
		"a system namespace": {deployed: app + namespace("default"), next: app, plan: "forget Namespace default", says: "it is a system namespace"},
		"a Namespace that createNamespace made": {settings: "createNamespace: true, namespace: team", deployed: a, next: app,
			plan: "create ConfigMap team/app; destroy ConfigMap team/a", writes: "apply ConfigMap team/app; delete ConfigMap team/a"},

		"a definition": {deployed: app + things + thing("t"), next: app, plan: "destroy Thing t; destroy " + crd, writes: "delete Thing t; delete " + crd},
		"a definition in a rollback": {deployed: app + things, next: app, plan: "forget " + crd, says: "a rollback never deletes a definition",
			given: func(f *fixture) { f.unit.Mode.RolledBack = true }},
		"a definition that a peer uses": {deployed: app + things, next: app, plan: "forget " + crd, deferred: "things.example.test db",
			given: func(f *fixture) { f.peer("db", thing("t"), "") }},
		"a definition beside a peer": {deployed: app + things, next: app, plan: "destroy " + crd, writes: "delete " + crd,
			given: func(f *fixture) { f.peer("db", a, "") }},
		"a definition of crds/": {chart: true, deployed: app + inCRDDirectory(things), next: app},
	})
}

func TestWhatAUnitOwns(t *testing.T) {
	withoutInventory := func(f *fixture) { f.ownership.Inventory = nil }
	const elsewhere = "points at a different cluster"
	runRows(t, map[string]row{
		"the objects of a failed run": {deployed: app, next: app, plan: "destroy ConfigMap a", writes: "delete ConfigMap a",
			given: func(f *fixture) { f.interrupt(reconcile, app+a+webhook, "apply ValidatingWebhookConfiguration") }},
		"a bare object of a failed run": {deployed: app, next: app, plan: "destroy ServiceAccount a", writes: "delete ServiceAccount a",
			given: func(f *fixture) {
				f.interrupt(reconcile, app+object("v1", "ServiceAccount", "a", "")+webhook, "apply ValidatingWebhookConfiguration")
			}},
		"not the namesake of an object that a failed run did not create": {deployed: app, next: app, plan: "forget ConfigMap a", given: func(f *fixture) {
			f.interrupt(reconcile, app+a, "apply ConfigMap")
			f.Edit("kubectl-create", a)
		}},
		"not the objects of a failed run in another cluster": {deployed: app, next: app, given: func(f *fixture) {
			f.Apply(manager, a)
			f.attempted = []string{"x@y v1|ConfigMap|shop|a"}
		}},
		"the objects of an older program's Receipt": pruned(withoutInventory),
		"the objects of a Receipt that is newer than the inventory": pruned(func(f *fixture) {
			f.ownership.Inventory = &driver.Inventory{Digest: "older"}
		}),
		"not the objects of another cluster": {deployed: app + a, next: app, says: elsewhere,
			given: func(f *fixture) { f.ownership.Inventory.Location = "x@y" }},
		"not those of an older program's Receipt": {settings: "kubeContext: other", deployed: app + a, next: app, says: elsewhere, given: func(f *fixture) {
			withoutInventory(f)
			f.settings = ""
			f.Apply(manager, app+a)
		}},
		"a damaged inventory": {deployed: app + a, next: app, fails: "read the inventory",
			given: func(f *fixture) { f.ownership.Inventory.Entries[0].ID = "a|b" }},
		"a damaged journal": {deployed: app, next: app, fails: "read the inventory",
			given: func(f *fixture) { f.attempted = []string{f.ownership.Inventory.Location + " a|b"} }},
	})
}

var webhook = object("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "w", "webhooks: []")
