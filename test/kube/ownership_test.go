package kube

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// failing applies the manifests and then fails before pruning.
var failing = waitFor("nosuchtype/x", "Ready", 1)

// TestRandomMoves moves, changes and drops objects among three Units, some of which fail.
func TestRandomMoves(t *testing.T) {
	t.Parallel()
	for seed := range hosttest.Sized[uint64](t, 1, 1, 3) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			r, random := newRepository(t), rand.New(rand.NewPCG(seed, 28))
			units := []string{"a", "b", "c"}
			var before map[string]types.UID
			const rounds = 8
			for round := range rounds {
				data := fmt.Sprintf("x: r%d", round)
				declared, manifests := slices.Clone(units), make([]string, len(units))
				for i := range 8 {
					if owner := random.IntN(len(units) + 1); owner < len(units) {
						declared = append(declared, fmt.Sprint("o", i))
						manifests[owner] += configMap(fmt.Sprint("o", i), data)
					}
				}
				exit := 0
				for i, unit := range units {
					how := delivery("")
					switch fate := random.IntN(8); {
					case round == rounds-1:
					case fate == 0:
						how, exit = failing, 1
					case fate == 1: // fails somewhere in the middle of the apply
						manifests[i], exit = configMap("Invalid_", "")+manifests[i], 1
					}
					r.plain(unit, manifests[i]+configMap(unit, data), how)
				}
				out := r.converge(exit, "--max-parallel", strconv.Itoa(1+random.IntN(3)))
				after := r.uids(configMaps)
				for _, name := range declared {
					if uid, existed := before[name]; existed && after[name] != uid {
						t.Fatalf("round %d deleted the declared object %s:\n%s", round, name, out)
					}
					if exit == 0 {
						r.contains("x: "+r.value(name, "x"), data)
					}
				}
				if before = after; exit == 0 {
					r.wantOnly(configMaps, declared...)
				}
			}
		})
	}
}

func TestNamespaceAndCRDStayWhileDeclared(t *testing.T) {
	r := newRepository(t)
	r.allowDeletions()
	r.plain("base", configMap("base", "")+bare("Namespace", "name: NS-data")+thingCRD("a", "v1"), direct)
	r.plain("db", configMap("db", "")+bare("ConfigMap", "name: data, namespace: NS-data")+thing("one", "v1", "size: 1"), direct)
	r.contains(r.preview(0), "must be applied first")
	r.converge(0, "--max-parallel", "1")

	r.plain("base", configMap("base", ""), direct)
	r.lacks(r.preview(0)+r.preview(0, "--documents-only"), ": destroy")
	r.contains(r.converge(0), "objects that Unit db declares")
	r.wantAlive(namespaces, "NS-data", true)
	r.wantAlive(crds, "things.NS.example.test", true)

	// The Unit that needed them completes the deletion.
	r.kubectlApply(bare("ConfigMap", "name: manual, namespace: NS-data") + thing("manual", "v1", "size: 2"))
	r.plain("db", configMap("db", ""), direct)
	r.contains(r.preview(0), "Namespace NS-data: destroy (also deletes ConfigMap NS-data/manual)", "also deletes Thing NS/manual")
	r.converge(0)
	r.wantAlive(namespaces, "NS-data", false)
	r.wantAlive(crds, "things.NS.example.test", false)
}

func TestNamespaceStaysForItsContents(t *testing.T) {
	c := newCluster(t)
	own := bare("ConfigMap", "name: a, namespace: NS-own")
	first := c.deliver(c.unit(bare("Namespace", "name: NS-own")+bare("Namespace", "name: NS-kept")+bare("Namespace", "name: NS-shared")+
		bare("Namespace", "name: NS-empty")+own, direct, nil))
	c.kubectlApply(bare("ConfigMap", "name: a, namespace: NS-kept, annotations: {helm.sh/resource-policy: keep}"))
	staging := c.unit(bare("ConfigMap", "name: a, namespace: NS-shared, labels: {a: b}"), direct, nil)
	staging.Environment = "staging"
	c.deliver(staging)
	c.deliver(c.next(first, own, direct))
	for name, alive := range map[string]bool{"NS-own": true, "NS-kept": true, "NS-shared": true, "NS-empty": false} {
		c.wantAlive(namespaces, name, alive)
	}
}

// TestMoveToWaitingUnit moves objects to Units whose manifests are rendered only later in the run.
func TestMoveToWaitingUnit(t *testing.T) {
	r := newRepository(t)
	const readsA = "a: {fromReceipt: {unit: a, pointer: /applied/manifestDigest}}"
	r.plain("a", configMap("a", "x: one")+configMap("data", "x: one")+configMap("old", "x: one"), direct)
	r.converge(0)
	uid := r.uids(configMaps)["data"]

	r.plain("a", configMap("a", "x: one"), direct)
	r.chart("b", configMap("data", "x: two")+configMap("b", "x: one"), readsA)
	r.converge(0)
	r.wantOnly(configMaps, "a", "b", "data")

	// Rename b. Its teardown must wait for c, and must not uninstall the release.
	r.drop("b")
	r.plain("a", configMap("a", "x: two"), direct)
	r.chart("c", configMap("data", "z: three"), readsA)
	r.converge(0)
	r.wantOnly(configMaps, "a", "data")
	if r.uids(configMaps)["data"] != uid || r.value("data", "x")+r.value("data", "z") != "three" {
		t.Errorf("want the original object with only the new key, got %v", r.get(configMaps, "data"))
	}
}

func TestProtectedObjectsStay(t *testing.T) {
	c := newCluster(t)
	manifests := bare("ConfigMap", "name: argo, annotations: {argocd.argoproj.io/sync-options: 'Replace=true,Prune=false'}") +
		bare("ConfigMap", "name: flux, labels: {kustomize.toolkit.fluxcd.io/prune: disabled}") +
		bare("ConfigMap", "name: helm, annotations: {helm.sh/resource-policy: keep}") + bare("ConfigMap", "name: plain")
	first := c.deliver(c.unit(manifests, delivery(""), nil))
	c.contains(c.deliver(c.next(first, configMap("a", ""), direct)).Changes.String(), "1 to create, 1 to destroy, 3 to forget")
	c.wantOnly(configMaps, "a", "argo", "flux", "helm")
	check(t, second(c.driver.Destroy(t.Context(), c.next(c.deliver(c.unit(manifests, delivery(""), nil)), manifests, delivery("")))))
	c.wantOnly(configMaps, "a", "argo", "flux", "helm")
}

func TestPruningFollowsTheInventory(t *testing.T) {
	c := newCluster(t)
	first := c.deliver(c.unit(configMap("bare", "")+configMap("edited", "x: one")+configMap("labelled", "x: one")+configMap("flux", "x: one"), direct, nil))
	c.edit(configMaps, "edited", `{"data": {"x": "two"}}`)
	c.kubectlApply(bare("ConfigMap", "name: labelled, namespace: NS, labels: {a: b}")+configMap("flux", "x: one"), "--server-side", "--field-manager", "controller")
	c.deliver(c.next(first, configMap("a", ""), direct))
	c.wantOnly(configMaps, "a", "flux")
}

func TestOtherClusterIsNotPruned(t *testing.T) {
	c := newCluster(t)
	first := c.deliver(c.unit(configMap("a", "x: one")+configMap("b", "x: one"), direct, nil))
	first.Inventory.Location = "rebuilt" + first.Inventory.Location // another cluster at the same address
	u := c.next(first, configMap("a", "x: one"), delivery(""))
	c.contains(c.plan(u), "[no changes]", "different cluster")
	c.contains(fmt.Sprint(second(c.driver.Destroy(t.Context(), u))), "different cluster")
	last := c.deliver(u)
	c.wantOnly(configMaps, "a", "b")

	// Another address of the same cluster is not another cluster.
	u = c.next(last, configMap("c", ""), direct)
	u.Env = driver.Overrides{"KUBECONFIG=" + c.behind(func(next http.Handler) http.Handler { return next })}
	c.deliver(u)
	c.wantOnly(configMaps, "b", "c")
}

func TestRollbackOfFailedRelease(t *testing.T) {
	r := newRepository(t)
	r.runNode()
	r.plain("web", configMap("conf-one", "")+web("one", "", ""), waitFor("deployment/web", "Available", 600))
	r.converge(0)
	good := r.desiredRevision()

	// The old pod keeps the Deployment Available.
	r.plain("web", configMap("conf-two", "")+web("broken", "", ""), waitFor("deployments.apps/web", "Available", 2))
	r.contains(r.converge(1), "not within 2s")
	r.wantOnly(configMaps, "conf-one", "conf-two")

	r.rollBack(good)
	r.contains(spec(r.get(deployments, "web")), "web:one")
	r.wantOnly(configMaps, "conf-one")
}

func TestDeletionPolicies(t *testing.T) {
	r := newRepository(t)
	r.plain("stays", configMap("stays", ""), direct)
	r.plain("orphan", configMap("orphan", ""), "{mode: direct, kubeContext: admin, deletionPolicy: orphan}")
	r.converge(0)
	for _, name := range []string{"first", "second"} {
		r.plain("never-succeeded", configMap(name, "x: one"), failing)
		r.converge(1)
	}
	r.drop("never-succeeded")
	r.drop("orphan")
	r.contains(r.preview(0), "NS/first: destroy", "NS/second: destroy", "NS/orphan: forget")
	r.converge(0)
	r.wantOnly(configMaps, "orphan", "stays")
	r.lacks(gittest.Run(t, r.remote, "ls-tree", "-r", "--name-only", "gitopsctr/observed/dev"), "inventories/orphan", "units/orphan.yaml")
}

func TestTerminatingObjectIsNotHealthy(t *testing.T) {
	c := newCluster(t)
	manifests := bare("ConfigMap", "name: a, finalizers: [example.test/hold]")
	u := c.next(c.deliver(c.unit(manifests, delivery(""), nil)), manifests, delivery("timeoutSeconds: 1"))
	check(t, c.resource(configMaps).Delete(t.Context(), "a", metav1.DeleteOptions{}))
	drift, err := c.driver.Verify(t.Context(), u)
	check(t, err)
	c.contains(drift.Text, "terminating")
	c.refused(u, "terminating", "example.test/hold")
}
