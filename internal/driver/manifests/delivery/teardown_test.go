package delivery_test

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// tearingDown returns rows that tear down the deployed manifests, unless they say otherwise.
func tearingDown(run operation, rows map[string]row) map[string]row {
	for name, r := range rows {
		if r.next == "" {
			r.next = r.deployed
		}
		r.run = run
		rows[name] = r
	}
	return rows
}

func TestTeardown(t *testing.T) {
	const noPolicy = "deletionPolicy: null"
	runRows(t, tearingDown(teardown, map[string]row{
		"deletes, whatever prune says": {settings: "prune: false", deployed: a, plan: "destroy ConfigMap a", writes: "delete ConfigMap a", says: "objects: 1"},
		"the policy orphan":            {settings: "deletionPolicy: orphan", deployed: a, says: "the objects stay"},
		"the policy manual":            {settings: "deletionPolicy: manual", deployed: a, fails: driver.ErrUnsupported.Error()},
		"no policy":                    {settings: noPolicy, deployed: a, fails: driver.ErrUnsupported.Error()},
		"no policy in a job that deletes": {settings: noPolicy, deployed: a, plan: "destroy ConfigMap a", writes: "delete ConfigMap a",
			given: func(f *fixture) { f.options.DeleteByDefault = true }},
		"a blocked plan":  {deployed: a, plan: "destroy ConfigMap a", fails: "blocked", given: func(f *fixture) { f.refusal = errors.New("blocked") }},
		"another cluster": {deployed: a, fails: "different cluster", given: func(f *fixture) { f.ownership.Inventory.Location = "x@y" }},
		"no access":       {deployed: a, fails: "connect to the cluster", given: func(f *fixture) { f.Fail("get", kubetest.ErrInternal) }},
		"a Unit waits":    {deployed: a, fails: "until Unit db is rendered", given: func(f *fixture) { f.peer("db", "", "").State = driver.NeighborWaiting }},
		"a Unit waits, and nothing is deleted": {deployed: configMap("a" + kept), plan: "forget ConfigMap a",
			given: func(f *fixture) { f.peer("db", "", "").State = driver.NeighborWaiting }},
		"an unrecorded object of a failed run": {next: a, plan: "destroy ConfigMap a", writes: "delete ConfigMap a", given: func(f *fixture) { f.Apply(manager, a) }},
		"an object that only its UID identifies": {deployed: a, plan: "destroy ConfigMap a", writes: "delete ConfigMap a",
			given: func(f *fixture) { f.Edit("kubectl-edit", changed("a")) }},
		"an object that it never created": {next: a, plan: "forget ConfigMap a", given: func(f *fixture) { f.Edit("kubectl-create", a) }},
		"protected only by its manifest":  {deployed: a, next: configMap("a" + kept), plan: "forget ConfigMap a", says: "it is protected by"},
		"ignored only by its manifest":    {deployed: a, next: configMap("a" + ignored), plan: "forget ConfigMap a", says: "ssa: Ignore"},
		"the successor declares it": {deployed: a, plan: "move ConfigMap a", says: "the new HelmRelease Unit app declares it",
			given: func(f *fixture) {
				drivertest.Wire(&f.unit, drivertest.Stubs{Unpublished: f.neighbor("app", "HelmRelease", driver.NeighborUnpublished, a)})
			}},
		"custom resources first, and definitions last": {deployed: a + things + thing("t"), plan: "destroy Thing t; destroy ConfigMap a; destroy " + crd,
			writes: "delete Thing t; delete ConfigMap a; delete " + crd},
		"a finalizer that does not finish": {deployed: team + configMap("a, namespace: team, finalizers: [x]"),
			plan: "destroy ConfigMap team/a; destroy Namespace team", writes: "delete ConfigMap team/a", fails: "it is terminating, with the finalizers [x]"},
		"a chart's crds/": {chart: true, deployed: inCRDDirectory(things), plan: "forget " + crd, says: "Helm does not delete it either"},
		"a hook's claim":  {chart: true, deployed: claim(hook("c", "pre-install", "")), plan: "forget PersistentVolumeClaim c", says: "Helm does not delete it either"},
		"a hook's Secret": {chart: true, deployed: secret(hook("s", "pre-install", "")), plan: "destroy Secret s", writes: "delete Secret s"},
		"a hook's custom resource": {chart: true, deployed: thing(hook("t", "pre-install", "")) + inCRDDirectory(things),
			plan: "destroy Thing t; forget " + crd, writes: "delete Thing t"},
		"a hook's claim outside a chart": {deployed: claim(hook("c", "pre-install", "")), plan: "destroy PersistentVolumeClaim c",
			writes: "delete PersistentVolumeClaim c"},
	}))
}

func TestDeleteHooks(t *testing.T) {
	pre, post := job(hook("pre", "pre-delete", ""), "Complete"), job(hook("post", "post-delete", ""), "Complete")
	runRows(t, tearingDown(teardown, map[string]row{
		"before the deletion": {chart: true, deployed: a + pre, plan: "create Job pre; destroy ConfigMap a", writes: "apply Job pre; delete ConfigMap a; delete Job pre"},
		"after the deletion, and before that of a Namespace": {chart: true, deployed: a + team + post,
			plan: "destroy ConfigMap a; destroy Namespace team; create Job post", writes: "delete ConfigMap a; apply Job post; delete Job post; delete Namespace team"},
		"a failed hook stops the teardown": {chart: true, deployed: a + job(hook("pre", "pre-delete", ""), "Failed"), plan: "create Job pre; destroy ConfigMap a",
			writes: "apply Job pre", fails: "it has failed"},
		"a failed hook keeps the Namespace": {chart: true, deployed: team + job(hook("post", "post-delete", ""), "Failed"),
			plan: "destroy Namespace team; create Job post", writes: "apply Job post", fails: "it has failed"},
		"a hook's claim stays":     {chart: true, deployed: claim(hook("c", "pre-delete", "")), plan: "create PersistentVolumeClaim c", writes: "apply PersistentVolumeClaim c"},
		"not without a deployment": {chart: true, next: a + pre},
		"not again": {chart: true, deployed: a + pre, plan: "destroy Job pre; destroy ConfigMap a", writes: "delete ConfigMap a; delete Job pre",
			given: func(f *fixture) { f.interrupt(teardown, a+pre, "delete ConfigMap") }},
		"not in a Namespace that is gone": {chart: true, deployed: job(hook("pre", "pre-delete", "")+", namespace: team", "Complete") + team,
			given: func(f *fixture) { f.Delete("Namespace team") }, says: "is skipped, since its Namespace is deleted"},
		"not if a peer continues the release": {chart: true, deployed: a + pre, plan: "move ConfigMap a", given: func(f *fixture) { f.peer("db", a, "") }},
		"if that peer is in another cluster": {chart: true, deployed: pre, plan: "create Job pre", writes: "apply Job pre; delete Job pre",
			given: func(f *fixture) { f.peer("db", a, "kubeContext: other") }},
	}))
}

func TestPlanOfATeardown(t *testing.T) {
	const waits = "its deletion waits"
	runRows(t, tearingDown(planTeardown, map[string]row{
		"deletes nothing":    {deployed: a, plan: "destroy ConfigMap a", omits: waits},
		"the policy orphan":  {settings: "deletionPolicy: orphan", deployed: a, plan: "forget ConfigMap a", says: "deletionPolicy is orphan"},
		"no policy":          {settings: "deletionPolicy: null", deployed: a, plan: "destroy ConfigMap a", says: waits},
		"external delivery":  {settings: "mode: external", next: configMap("a" + kept), plan: "destroy ConfigMap a"},
		"in another cluster": {deployed: a, fails: "different cluster", given: func(f *fixture) { f.ownership.Inventory.Location = "x@y" }},
		"without access": {settings: "prune: false", deployed: a, plan: "destroy ConfigMap a", says: "this lists the manifests only",
			given: func(f *fixture) { f.Fail("get", kubetest.ErrInternal) }},
	}))
}
