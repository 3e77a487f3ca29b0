package kube

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// TestDataSurvivesOrIsApproved makes random edits, moves and conversions of charts and manifests under destroy: data, and approves most
// blocks. Every claim and Secret must survive, or have been named by a block that was approved. A claim that Git still declares must
// survive in any case.
func TestDataSurvivesOrIsApproved(t *testing.T) {
	t.Parallel()
	for seed := range hosttest.Sized(t, 1, 3, 40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := newWarehouse(t, seed)
			w.deploy(allUnits...)
			if len(w.alive) < 5 {
				t.Fatalf("the first deployment has created only %v", slices.Collect(maps.Values(w.alive)))
			}
			for range 5 {
				for range 1 + w.random.IntN(2) {
					w.restructure()
				}
				w.deploy(w.selection()...)
			}
			w.deploy(allUnits...)
		})
	}
}

// A warehouse is a repository whose Units have data, and the model from which their files are written.
type warehouse struct {
	*repository
	// store is the cluster with the Namespace that one of the items declares.
	store  *cluster
	random *rand.Rand
	units  map[string]string // the layout of each Unit, by name
	items  []*item
	serial int
	// alive are the claims and Secrets after the last run, and approved are those that an approved block has named.
	alive    map[types.UID]*unstructured.Unstructured
	approved map[types.UID]bool
}

// The layouts of a Unit.
const (
	asRelease = "release"
	asChart   = "rendered chart"
	asPlain   = "plain manifests"
)

var layouts = []string{asRelease, asChart, asPlain}

// An item is an object that holds data. unit is "" once it is removed.
type item struct {
	kind, name, unit string
	keep             bool
	// hook is the delete policy of an upgrade hook, or "" for an ordinary object.
	hook string
	// size is the value of a Secret, or the replicas of a StatefulSet.
	size int
}

const claimKind = "PersistentVolumeClaim"

func newWarehouse(t *testing.T, seed int) *warehouse {
	w := &warehouse{repository: newRepository(t), random: rand.New(rand.NewPCG(uint64(seed), 0)), approved: map[types.UID]bool{}}
	w.store = new(*w.cluster)
	w.store.namespace += "-store"
	w.releaseClaims()
	w.store.releaseClaims()
	w.units = map[string]string{"app": pick(w, layouts), "db": pick(w, layouts)}
	for _, kind := range []string{claimKind, claimKind, "Secret", "Secret", "StatefulSet"} {
		w.items = append(w.items, &item{kind: kind, name: w.newName("data"), unit: w.anyUnit(), size: 2})
	}
	w.items = append(w.items, &item{kind: "Namespace", name: "NS-store", unit: w.anyUnit()})
	t.Logf("Units: %v", w.units)
	return w
}

func pick[T any](w *warehouse, from []T) T { return from[w.random.IntN(len(from))] }

func (w *warehouse) anyUnit() string { return pick(w, slices.Sorted(maps.Keys(w.units))) }

func (w *warehouse) newName(stem string) string {
	w.serial++
	return fmt.Sprintf("%s%d", stem, w.serial)
}

// restructure makes one random change of the model.
func (w *warehouse) restructure() {
	for {
		it, unit := pick(w, w.items), w.anyUnit()
		before := *it
		if did := w.change(it, unit); did != "" {
			w.t.Logf("%s (%+v, Unit %s)", did, before, unit)
			return
		}
	}
}

// change tries a random change of an item or a Unit. It describes the change, or returns "" if that does not apply.
func (w *warehouse) change(it *item, unit string) string {
	isSimple := it.unit != "" && (it.kind == claimKind || it.kind == "Secret")
	switch n := w.random.IntN(12); {
	case n == 0 && it.unit != "":
		it.unit = ""
		return "remove the item"
	case n <= 2 && it.unit != unit && (it.unit != "" || it.kind != "Namespace"):
		it.unit = unit
		return "move the item to the Unit"
	case n == 3 && isSimple:
		it.name = w.newName("data")
		return "rename the item"
	case n == 4 && it.unit != "":
		it.keep = !it.keep
		return "toggle the item's resource policy"
	case n == 5 && isSimple && w.units[it.unit] != asPlain:
		it.hook = pick(w, []string{"", "before-hook-creation", "hook-succeeded", "before-hook-creation,hook-succeeded"})
		return "give the item the hook policy " + it.hook
	case n == 6 && it.kind == "StatefulSet" && it.unit != "":
		it.size = 3 - it.size
		return "scale the item"
	case n == 7 && it.kind == "Secret" && it.unit != "" && w.units[it.unit] != asRelease:
		it.size++
		return "change the immutable item"
	case n == 8 || n == 9:
		w.units[unit] = pick(w, slices.DeleteFunc(slices.Clone(layouts), func(l string) bool { return l == w.units[unit] }))
		return "convert the Unit to " + w.units[unit]
	case n == 10:
		successor := w.newName("unit")
		w.units[successor] = pick(w, layouts)
		w.dissolve(unit, successor)
		return "replace the Unit with " + successor + ", as " + w.units[successor]
	case n == 11 && len(w.units) > 1:
		w.dissolve(unit, "")
		return "delete the Unit"
	}
	return ""
}

// dissolve removes a Unit. Most of its items go to the heir, which may be "".
func (w *warehouse) dissolve(unit, heir string) {
	delete(w.units, unit)
	w.shell("rm -f " + unitFile(unit))
	for _, it := range w.items {
		if it.unit == unit {
			it.unit = pick(w, []string{heir, heir, heir, ""})
		}
	}
}

var allUnits = []string{"--authored", "--partition", "all"}

// selection returns the flags that select documents. They sometimes have only one Unit.
func (w *warehouse) selection() []string {
	if w.random.IntN(4) > 0 {
		return allUnits
	}
	return []string{"--file", unitFile(w.anyUnit())}
}

func (it *item) manifest() string {
	var annotations string
	if it.keep {
		annotations += "helm.sh/resource-policy: keep, "
	}
	if it.hook != "" {
		annotations += "helm.sh/hook: 'pre-install,pre-upgrade', helm.sh/hook-delete-policy: '" + it.hook + "'"
	}
	metadata := "name: " + it.name + ", annotations: {" + annotations + "}"
	const storage = "{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}"
	switch it.kind {
	case claimKind:
		return bare(it.kind, metadata) + "spec: " + storage + "\n"
	case "Secret":
		return bare(it.kind, metadata) + fmt.Sprintf("immutable: true\nstringData: {key: not-a-real-secret-%d}\n", it.size)
	case "StatefulSet":
		return doc(fmt.Sprintf("apiVersion: apps/v1\nkind: StatefulSet\nmetadata: {%s}\nspec: {replicas: %d, podManagementPolicy: Parallel, "+
			"selector: {matchLabels: {app: db}}, template: {metadata: {labels: {app: db}}, spec: {containers: [{name: db, image: example.test/db}]}}, "+
			"persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}, volumeClaimTemplates: [{metadata: {name: disk}, spec: %s}]}",
			metadata, it.size, storage))
	}
	return bare(it.kind, metadata+", labels: {team: store}")
}

func (w *warehouse) writeUnits() {
	for name, layout := range w.units {
		var manifests string
		for _, it := range w.items {
			if it.unit == name {
				manifests += it.manifest()
			}
		}
		w.unitOfKind(releaseKind, name, manifests, "takeOwnership: true, forceConflicts: true")
		materialize := "{type: helm, releaseName: " + name + ", namespace: NS, values: {}, allowSecrets: true}"
		if layout == asPlain {
			materialize = "{type: plain, paths: [templates/all.yaml], allowSecrets: true}"
		}
		if layout != asRelease {
			w.declare(name, materialize, delivery("recreate: true, forceConflicts: true"))
		}
	}
}

// A block reaches from its summary to its approval code.
var dataBlock = regexp.MustCompile(`(?s)the plan deletes data \(destroy: data\)(.*?)set to\s+(\S+:[0-9a-f]{16})`)

// deploy converges, and repeats that for as long as it approves blocks. A run may fail only for an immutable Secret that its Unit
// cannot recreate.
func (w *warehouse) deploy(flags ...string) {
	w.writeUnits()
	w.push()
	var approval []string
	for range 4 {
		out, code := w.execute(nil, slices.Concat([]string{"converge", "--environment", "dev", "--source-revision", "HEAD", "--yes"}, flags, approval)...)
		w.t.Logf("converge %v: exit code %d", slices.Concat(flags, approval), code)
		w.checkLosses(out)
		block := dataBlock.FindStringSubmatch(out)
		if code != 0 && block == nil && !strings.Contains(out, "field is immutable") {
			w.t.Fatalf("want a success or a block, got:\n%s", out)
		}
		if block == nil || w.random.IntN(5) == 0 {
			return
		}
		for uid, o := range w.alive {
			w.approved[uid] = w.approved[uid] || regexp.MustCompile(addressOf(o)+`\s`).MatchString(block[1])
		}
		approval = []string{"--approve", block[2]}
	}
}

func addressOf(o *unstructured.Unstructured) string {
	return o.GetKind() + " " + o.GetNamespace() + "/" + o.GetName()
}

// checkLosses checks the property after a run.
func (w *warehouse) checkLosses(out string) {
	w.t.Helper()
	before := w.alive
	w.alive = w.observe()
	for uid, o := range before {
		i := slices.IndexFunc(w.items, func(it *item) bool { return it.name == o.GetName() && it.unit != "" })
		wasHook := o.GetAnnotations()["helm.sh/hook"] != ""
		switch {
		case w.alive[uid] != nil:
		case wasHook && o.GetKind() == "Secret": // a chart recreates it at every upgrade
		case !w.approved[uid]:
			w.t.Fatalf("%s was deleted without an approval that names it:\n%s", addressOf(o), out)
		case i >= 0 && o.GetKind() == claimKind && w.items[i].hook == "" && !wasHook:
			w.t.Fatalf("%s was deleted, although Unit %s declares it:\n%s", addressOf(o), w.items[i].unit, out)
		default:
			w.t.Logf("%s was deleted with an approval", addressOf(o))
		}
	}
}

// observe returns the claims and Secrets that are not being deleted, without Helm's records.
func (w *warehouse) observe() map[types.UID]*unstructured.Unstructured {
	w.awaitStatefulSets()
	alive := map[types.UID]*unstructured.Unstructured{}
	add := func(c *cluster, kind schema.GroupVersionResource) {
		list, err := c.resource(kind).List(w.t.Context(), metav1.ListOptions{LabelSelector: "owner!=helm"})
		check(w.t, err)
		for _, o := range list.Items {
			if o.GetDeletionTimestamp() == nil {
				alive[o.GetUID()] = &o
			}
		}
	}
	add(w.cluster, claims)
	add(w.cluster, secrets)
	if w.fillStore() {
		add(w.store, claims)
	}
	return alive
}

// awaitStatefulSets waits until the controllers have created and deleted the claims of StatefulSets. Otherwise the loss of a claim
// would show only after a later approval.
func (w *warehouse) awaitStatefulSets() {
	eventually(w.t, "the claims of the StatefulSet", func() bool {
		list, err := w.resource(schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "statefulsets"}).List(w.t.Context(), metav1.ListOptions{})
		check(w.t, err)
		var missing int64
		for _, o := range list.Items {
			missing, _, _ = unstructured.NestedInt64(o.Object, "spec", "replicas")
		}
		disks, err := w.resource(claims).List(w.t.Context(), metav1.ListOptions{LabelSelector: "app=db"})
		check(w.t, err)
		for _, o := range disks.Items {
			if len(o.GetOwnerReferences()) == 0 {
				return false
			}
			missing--
		}
		return missing == 0
	})
}

// fillStore creates a claim that no Unit declares in the declared Namespace. It reports false if that Namespace is not active.
func (w *warehouse) fillStore() bool {
	live, err := w.client.Resource(namespaces).Get(w.t.Context(), w.store.namespace, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return false
	}
	check(w.t, err)
	if live.GetDeletionTimestamp() != nil {
		return false
	}
	_, err = w.store.resource(claims).Create(w.t.Context(), object(claim("foreign")), metav1.CreateOptions{})
	if !apierrors.IsAlreadyExists(err) {
		check(w.t, err)
	}
	return true
}
