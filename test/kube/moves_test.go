package kube

import (
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// setDB writes the Unit "db" of the subject's kind, which adopts the objects that it declares.
func (s *subject) setDB(manifests string) {
	manifests += configMap("db", "")
	if s.kind == manifestsKind {
		s.plain("db", manifests, delivery(""))
		return
	}
	s.write("db/Chart.yaml", "apiVersion: v2\nname: db\nversion: 1.0.0\n")
	s.write("db/templates/all.yaml", manifests)
	s.helmUnit("db", "source: {path: db}, releaseName: db, namespace: NS, cluster: {kubeContext: admin}, deletionPolicy: delete, takeOwnership: true")
}

// wantSame checks that a ConfigMap has not been deleted.
func (c *cluster) wantSame(name string, uid types.UID) {
	c.t.Helper()
	if got := c.uids(configMaps)[name]; got != uid {
		c.t.Fatalf("ConfigMap %s: want the UID %q, got %q", name, uid, got)
	}
}

func TestMovedObjectsStay(t *testing.T) {
	forEachKind(t, func(_ *testing.T, s *subject) {
		byUpgrade, byRollback, byTeardown := configMap("upgrade", "x: one"), configMap("rollback", "x: one"), configMap("teardown", "x: one")
		s.deploy(byTeardown)
		first := s.desiredRevision()
		s.deploy(byUpgrade + byRollback + byTeardown)
		uids := s.uids(configMaps)
		s.setDB(byUpgrade + byRollback + byTeardown)
		s.converge(0)
		s.verify(0)

		s.set(byRollback+byTeardown, noWait)
		s.contains(s.reviewed(), "# ConfigMap NS/upgrade: move (it stays, since")
		s.wantSame("upgrade", uids["upgrade"])

		rollback := []string{"rollback", "--environment", "dev", "--unit", "app", "--to-desired-revision", first, "--reason", "broken"}
		s.contains(s.run(0, append(rollback, "--plan")...), "# ConfigMap NS/rollback: move (it stays, since")
		s.run(0, append(rollback, "--yes")...)
		s.run(0, "converge", "--environment", "dev", "--authored=false", "--yes")
		s.wantSame("rollback", uids["rollback"])

		s.run(0, "lift-hold", "--environment", "dev")
		s.drop("app")
		s.contains(s.reviewed(), "# ConfigMap NS/teardown: move (it stays, since")
		for name, uid := range uids {
			s.wantSame(name, uid)
		}

		s.setDB(byTeardown) // the new owner deletes them
		s.converge(0)
		s.wantOnly(configMaps, "db", "teardown")
	})
}

// Both Units are rolled back to before the move, in either order.
func TestRollbackOfAMove(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		app, data := configMap("app", ""), configMap("data", "x: one")
		s.setDB("")
		s.deploy(app + data)
		before, uid := s.desiredRevision(), s.uids(configMaps)["data"]
		s.setDB(data)
		s.converge(0)
		s.deploy(app)
		s.setDB(configMap("data", "x: bad"))
		s.converge(0)

		s.rollBack(before)
		s.wantSame("data", uid)
		s.contains(s.value("data", "x"), "one")
		s.run(0, "lift-hold", "--environment", "dev")
		s.setDB("")
		s.deploy(app + configMap("data", "x: two"))
		s.wantSame("data", uid)
		s.contains(s.value("data", "x"), "two")
	})
}

// The receiver is rolled back first, and alone. The object comes from a Unit of the other kind.
func TestRollbackOfOnlyTheReceiver(t *testing.T) {
	for giver, receiver := range map[string]string{releaseKind: manifestsKind, manifestsKind: releaseKind} {
		t.Run(receiver, func(t *testing.T) {
			r := newRepository(t)
			r.unitOfKind(giver, "app", configMap("data", "x: one"), "")
			r.unitOfKind(receiver, "db", "", adopting(receiver))
			r.deployAuthored(0)
			before, uid := r.desiredRevision(), r.uids(configMaps)["data"]
			r.unitOfKind(giver, "app", "", "")
			r.unitOfKind(receiver, "db", configMap("data", "x: bad")+configMap("new", ""), adopting(receiver))
			r.deployAuthored(0)

			rollback := []string{"rollback", "--environment", "dev", "--to-desired-revision", before, "--reason", "broken"}
			r.contains(r.run(0, append(rollback, "--unit", "db", "--plan")...), "# ConfigMap NS/data: move (it stays, since it has moved here from Unit app")
			r.contains(r.run(0, append(rollback, "--unit", "db", "--converge", "--yes")...), "from Unit app; to restore it, roll that Unit back too")
			r.wantOnly(configMaps, "app", "data", "db")
			r.run(0, append(rollback, "--unit", "app", "--converge", "--yes")...)
			r.wantSame("data", uid)
			r.contains(r.value("data", "x"), "one")
		})
	}
}

func TestMoveToAUnitThatCannotBeRendered(t *testing.T) {
	for giver, receiver := range map[string]string{releaseKind: manifestsKind, manifestsKind: releaseKind} {
		t.Run(receiver, func(t *testing.T) {
			const mistake = "---\n{{ .Values.imgae.tag }}: [\n"
			r := newRepository(t)
			r.unitOfKind(giver, "app", configMap("cart", "x: one")+configMap("old", ""), "")
			r.deployAuthored(0)
			uid := r.uids(configMaps)["cart"]

			r.unitOfKind(giver, "app", configMap("cart", "x: one"), "")
			r.unitOfKind(receiver, "db", configMap("cart", "x: old.example.test, z: very-old")+mistake, adopting(receiver))
			r.deployAuthored(1)
			r.wantOnly(configMaps, "app", "cart")

			r.unitOfKind(giver, "app", "", "")
			r.contains(r.deployAuthored(1), "delete ConfigMap NS/cart: it may have moved to Unit db, which cannot be rendered")
			r.wantSame("cart", uid)
			r.unitOfKind(receiver, "db", configMap("cart", "x: two"), adopting(receiver))
			r.deployAuthored(0)
			r.wantSame("cart", uid)
			r.contains(r.value("cart", "x"), "two")
		})
	}
}

func TestManifestsLeaveAdoptedObjects(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		app, old, data := configMap("app", ""), configMap("old", ""), configMap("data", "x: one")
		s.plain("old", old+data, direct)
		s.deploy(app)
		uid := s.uids(configMaps)["data"]
		s.set(app+data, takingOver)
		s.converge(0)
		s.plain("old", old, direct)
		s.converge(0)
		s.wantSame("data", uid)
	})
}

func TestReleaseLeavesObjectsToManifests(t *testing.T) {
	r := newRepository(t)
	r.allowAdoptions()
	r.shopChart(configMap("app", "") + configMap("data", "x: one"))
	r.helm("install", "shop", filepath.Join(r.dir, "chart"))
	uid := r.uids(configMaps)["data"]
	r.plain("db", configMap("data", "x: two"), direct)
	r.converge(0)
	r.shop("")
	r.contains(r.converge(0), "ConfigMap NS/data stays as it is, since gitopsctr-dev-db has taken it over")
	r.shopChart(configMap("app", ""))
	r.converge(0)
	r.wantSame("data", uid)
	r.contains(r.value("data", "x"), "two")
}

// adopter writes the HelmRelease "db", which runs after "app".
func (r *repository) adopter(manifests, fields string) {
	r.write("db/Chart.yaml", "apiVersion: v2\nname: db\nversion: 1.0.0\n")
	r.write("db/templates/all.yaml", manifests)
	r.helmUnit("db", "source: {path: db}, releaseName: db, namespace: NS, cluster: {kubeContext: admin}, dependsOn: [app], "+fields)
}

func TestMoveToAReleaseInOneCommit(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		app, data := configMap("app", ""), configMap("data", "x: one")
		s.deploy(app + data + configMap("obsolete", ""))
		uid := s.uids(configMaps)["data"]
		s.set(app, noWait)
		s.adopter(data, "takeOwnership: true")
		s.contains(s.reviewed(), "# ConfigMap NS/data: move (it stays, since Unit db declares it")
		s.wantOnly(configMaps, "app", "data")
		s.deploy(configMap("app", "x: two"))
		s.wantSame("data", uid)
	})
}

// The adopter's desired document is still the old one when the object leaves its Unit.
func TestMoveToAReleaseThatWaitsForAValue(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		app, data := configMap("app", ""), configMap("data", "x: one")
		s.tagProducer("one")
		s.adopter(tagged("db"), "values: {"+builtTag+"}")
		s.deploy(app + data)
		uid := s.uids(configMaps)["data"]
		s.tagProducer("two")
		s.set(app, noWait)
		s.adopter(tagged("db")+data, "takeOwnership: true, values: {"+builtTag+"}")
		s.contains(s.reviewed(), "Unit db declares it")
		s.wantSame("data", uid)
	})
}

func claim(name string) string {
	return bare("PersistentVolumeClaim", "name: "+name) + "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n"
}

func TestObjectStaysForAReleaseThatMayNotTakeIt(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		s.setPolicy("destroy: allow, adoption: allow")
		app, data := configMap("app", ""), configMap("data", "x: one")
		s.deploy(app + data + claim("volume") + configMap("obsolete", ""))
		uid := s.uids(configMaps)["data"]

		s.set(app+data, noWait)
		s.adopter(claim("volume")+"{{ fail `broken` }}", "wait: false")
		s.contains(s.converge(1), "could not check whether Unit db declares PersistentVolumeClaim NS/volume")
		s.wantOnly(claims, "volume")
		s.wantOnly(configMaps, "app", "data")

		s.set(app, noWait)
		s.adopter(data, "wait: false")
		s.contains(s.converge(1), "set takeOwnership to true")
		s.wantSame("data", uid)
		s.adopter(data, "wait: false, takeOwnership: true")
		s.converge(0)
		s.wantSame("data", uid)
	})
}

// The release has nothing to deploy, so only Helm's records show that it has the object.
func TestObjectStaysForADeployedRelease(t *testing.T) {
	r := newRepository(t)
	data := configMap("data", "x: one")
	r.shopChart(data)
	r.shop("wait: false")
	r.converge(0)
	uid := r.uids(configMaps)["data"]
	r.plain("db", data+configMap("obsolete", ""), delivery(""))
	r.converge(0)
	r.plain("db", configMap("db", ""), delivery(""))
	r.converge(0)
	r.wantSame("data", uid)
	r.wantOnly(configMaps, "data", "db")
}

func TestMoveFromAReleaseToManifestsThatWaitOrAreExternal(t *testing.T) {
	r := newRepository(t)
	app, data := configMap("app", ""), configMap("data", "x: one")
	r.shopChart(app + data + configMap("obsolete", "") + configMap("synced", ""))
	r.shop("wait: false")
	r.converge(0)
	uid := r.uids(configMaps)["data"]
	r.shopChart(app)
	r.chart("db", data, "revision: {fromReceipt: {unit: app, pointer: /release/revision}}")
	r.plain("synced", bare("ConfigMap", "name: synced"), "{mode: external}")
	r.converge(0)
	r.wantSame("data", uid)
	r.wantOnly(configMaps, "app", "data", "synced")
}

// The two Units run at the same time, so app may find only the autoscaler that db is about to delete.
func TestAutoscalerThatAnotherUnitRenames(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		s.setDB(autoscaler)
		s.deploy(web("one", "replicas: 2", ""))
		s.scale("kube-controller-manager", 8)
		s.setDB(strings.Replace(autoscaler, "metadata: {name: web", "metadata: {name: renamed", 1))
		s.deploy(web("two", "replicas: 2", ""))
		s.wantOnly(schema.GroupVersionResource{Group: "autoscaling", Version: "v2", Resource: "horizontalpodautoscalers"}, "renamed")
		s.wantWeb("two", 8)
	})
}

func TestBlockedDeletionOfAnAutoscalerKeepsTheReplicas(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		s.setDB(autoscaler)
		s.deploy(web("one", "replicas: 1", ""))
		s.scale("kube-controller-manager", 12)
		s.guardDeletions("approve")
		s.setDB("")
		s.contains(s.converge(1), "blocked")
		s.set(web("two", "replicas: 1", ""), noWait)
		s.converge(1)
		s.wantWeb("two", 12)
	})
}

func TestAccountThatIsRemovedInAMove(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		s.deploy(configMap("app", "") + webAs("one", "serviceAccountName: shop"))
		s.setDB(web("one", "replicas: 0", ""))
		s.set(configMap("app", ""), noWait)
		s.contains(s.reviewed(), "-      serviceAccountName: shop")
		s.wantAccount("")
	})
}

// The new Unit has added a field by the time that the old Unit compares its move with the reviewed plan.
func TestReviewOfAMoveAfterTheNewUnitHasRun(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		s.deploy(configMap("app", "") + configMap("data", "x: one"))
		s.set(configMap("app", ""), noWait)
		s.setDB(configMap("data", "x: one, added: two"))
		file := s.planFile()
		s.preview(0, "--out", file)
		s.run(0, "apply", "--environment", "dev", "--authored", "--partition", "all", "--source-revision", "HEAD")
		s.run(0, "converge", "--environment", "dev", "--authored=false", "--yes", "--reviewed", file, "--unit", "db")
		s.contains(s.converge(0, "--reviewed", file), "1 to move")
		s.contains(s.value("data", "added"), "two")
	})
}
