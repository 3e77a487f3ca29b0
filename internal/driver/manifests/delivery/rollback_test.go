package delivery_test

import (
	"context"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestAccountOfAFailedRelease(t *testing.T) {
	web := func(podSpec string) string {
		return object("apps/v1", "Deployment", "web", "spec: {template: {spec: {x: one, "+podSpec+"}}}")
	}
	plain, named := web(""), web("serviceAccountName: shop")
	// leftover leaves the account as the server does, and publishes payloads, newest first.
	leftover := func(dirty bool, published ...string) func(*fixture) {
		return func(f *fixture) {
			f.Edit("kubectl", web("serviceAccount: shop"))
			f.unit.Previous.Dirty = dirty
			drivertest.Wire(&f.unit, drivertest.Stubs{Payloads: func(context.Context) (payloads []driver.PublishedPayload) {
				for _, manifests := range published {
					payloads = append(payloads, driver.PublishedPayload{Digest: document.SHA256Hex([]byte(manifests)), Files: payload(manifests)})
				}
				return payloads
			}})
		}
	}
	const removal, update = "-      serviceAccount: shop", "update Deployment web"
	runRows(t, map[string]row{
		"its rollback":         {deployed: plain, given: leftover(true, plain, named, plain), next: plain, run: plan, plan: update, says: removal},
		"its fix":              {deployed: plain, given: leftover(true, named, plain), next: plain + a, run: plan, plan: update + "; create ConfigMap a", says: removal},
		"a completed rollback": {deployed: plain, given: leftover(false, plain, named, plain), next: plain, run: plan},
		"an older release":     {deployed: plain, given: leftover(true, plain+a, plain, named), next: plain, run: plan},
	})
}

func TestObjectLeavesForAUnitThatDoesNotRun(t *testing.T) {
	const advice = "--unit db --reapply"
	heir := func(state driver.NeighborState) func(*fixture) {
		return func(f *fixture) {
			f.peer("db", a, "")
			drivertest.Wire(&f.unit, drivertest.Stubs{Neighbors: f.neighbor("db", f.unit.Kind, state, a)})
		}
	}
	runRows(t, map[string]row{
		"it is up to date": {deployed: app + a, given: heir(driver.NeighborDeployed), next: app, run: plan, plan: "move ConfigMap a", says: advice},
		"it runs next":     {deployed: app + a, given: heir(driver.NeighborPending), next: app, run: plan, plan: "move ConfigMap a", omits: advice},
	})
}

// The Unit "db" had the object before the undone release, and has not run since.
func TestRollbackRestoresAnObjectOfAnIdleUnit(t *testing.T) {
	const advice, move = "--unit db --reapply", "move ConfigMap a"
	bad := app + object("v1", "ConfigMap", "a", "data: {x: two, added: two}")
	hotfix := object("v1", "ConfigMap", "a", "data: {x: hotfix}")
	idle := func(manifests string, changes ...func(*fixture, *driver.Neighbor, *driver.Neighbor)) func(*fixture) {
		return func(f *fixture) {
			f.unit.Mode.RolledBack = true
			p, neighbors := f.peer("db", manifests, ""), f.neighbor("db", f.unit.Kind, driver.NeighborDeployed, manifests)()
			p.Location, neighbors[0].Spec = f.ownership.Inventory.Location, p.Spec
			drivertest.Wire(&f.unit, drivertest.Stubs{Neighbors: func() []driver.Neighbor { return neighbors }})
			for _, change := range changes {
				change(f, p, &neighbors[0])
			}
		}
	}
	// left is the row in which the object stays as it is, and the run advises a reapply.
	left := func(given func(*fixture)) row {
		return row{deployed: bad, given: given, next: app, plan: move, says: advice, deferred: "a db"}
	}
	hooked := left(idle(configMap(hook("a", "pre-upgrade", ""))))
	hooked.chart = true
	// stuck is the row in which the restored object is a workload that never gets ready. settings are those of "db".
	stuck := func(settings, fails string) row {
		workload := func(replicas string) string {
			return object("apps/v1", "Deployment", "web", "spec: {replicas: "+replicas+"}, status: {conditions: [{type: Available, status: 'True'}]}")
		}
		return row{deployed: app + workload("0"), next: app, plan: "update Deployment web", writes: "patch Deployment web; apply Deployment web", fails: fails,
			given: idle(workload("1"), func(f *fixture, p *driver.Neighbor, n *driver.Neighbor) {
				p.Spec = f.spec(workload("1"), settings)
				n.Spec = p.Spec
			})}
	}
	runRows(t, map[string]row{
		"its plan": {deployed: bad, given: idle(a), next: app, run: plan, plan: "update ConfigMap a", says: "-  added: two", omits: advice},
		"its deployment": {deployed: bad, given: idle(a + changed("b")), next: app, plan: "update ConfigMap a",
			writes: "patch ConfigMap a; apply ConfigMap a", says: "restored for Unit db", omits: advice},
		"after a failure between the takeover and the apply": {deployed: bad, next: app, plan: "update ConfigMap a", writes: "apply ConfigMap a",
			given: idle(a, func(f *fixture, _ *driver.Neighbor, _ *driver.Neighbor) {
				f.interrupt(reconcile, app, "apply ConfigMap shop/a")
				f.unit.Previous.Dirty = true
			})},
		"the other Unit runs next": {deployed: bad, next: app, plan: move, omits: advice, deferred: "a db",
			given: idle(a, func(_ *fixture, _ *driver.Neighbor, n *driver.Neighbor) { n.State = driver.NeighborPending })},
		"a Secret is redacted": {deployed: app + object("v1", "Secret", "a", "data: {x: YmFkLXNlY3JldA==}"), given: idle(secret("a")), next: app,
			plan: "update Secret a", writes: "patch Secret a; apply Secret a", omits: "c2VjcmV0LW9uZQ==",
			then: func(f *fixture) {
				if strings.Contains(f.options.Clusters.Mask.String("secret-one"), "secret-one") {
					f.t.Error("want the restored value to be redacted")
				}
			}},
		"a manual edit is taken back": {deployed: bad, next: app, run: plan, plan: "update ConfigMap a", says: "takes back: .data.x",
			given: idle(a, func(f *fixture, _ *driver.Neighbor, _ *driver.Neighbor) { f.Edit("kubectl-edit", hotfix) })},
		"a conflict is not forced": left(idle(a, func(f *fixture, p *driver.Neighbor, n *driver.Neighbor) {
			f.Apply("other-tool", hotfix)
			f.settings = "forceConflicts: true"
			p.Spec = f.spec(a, f.settings)
			n.Spec = p.Spec
		})),
		"the server refuses it": left(idle(a, func(f *fixture, _ *driver.Neighbor, _ *driver.Neighbor) {
			f.Fail("try apply ConfigMap shop/a", kubetest.ErrInternal)
		})),
		"no rollback":               left(idle(a, func(f *fixture, _ *driver.Neighbor, _ *driver.Neighbor) { f.unit.Mode.RolledBack = false })),
		"its cluster is unknown":    left(idle(a, func(_ *fixture, p *driver.Neighbor, _ *driver.Neighbor) { p.Location = "" })),
		"its document has changed":  left(idle(a, func(f *fixture, p *driver.Neighbor, _ *driver.Neighbor) { p.Spec = f.spec(a+team, "") })),
		"it never applies it":       left(idle(configMap("a" + ignored))),
		"it has the object as hook": hooked,
		"it waits for its workload": stuck(defaultWait, "Deployment web to be ready"),
		"it does not wait":          stuck("", ""),
	})
}
