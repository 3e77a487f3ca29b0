package helm

import (
	"cmp"
	"context"
	"slices"
	"strings"

	release "helm.sh/helm/v4/pkg/release/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A writer adapts a release's manifests to the live objects before they are applied. Dry runs and Helm's actions share it, so both
// send the same request. It is needed because Helm compares with only one stored revision, and treats a controller like any other
// field manager.
type writer struct {
	arbiter *managed.Arbiter
	// serverSide is set if Helm will use server-side apply. Helm keeps a release's apply method, so a release from Helm 3 stays
	// client-side.
	serverSide bool
	// restores is set if the step only repeats the deployed revision. Such a step does not clean up the fields that an earlier
	// version of gitopsctr left behind. They do not count as drift, and the next change removes them.
	restores bool
	// left are the objects that Helm must not see, because they belong to another release or Unit.
	left map[manifest.Key]bool
	// deployed and failed are the manifests of the deployed revision and of the failed ones.
	deployed map[manifest.Key]object
	failed   map[manifest.Key][]object
	// dropped holds the types that stored manifests use and the step's manifests do not.
	dropped map[schema.GroupVersionKind]bool
	// next are the step's manifests.
	next []object
}

func newWriter(s *liveRelease, in *intent, rolledBack bool) *writer {
	var declared manifest.Objects
	for _, obj := range in.rendering.objects {
		declared = append(declared, obj.Object)
	}
	prunes := func(_ context.Context, live *unstructured.Unstructured) bool { return s.spec.owns(live) && !kept(live) }
	revision := cmp.Or(in.target, s.history.last())
	return &writer{arbiter: managed.NewArbiter(s.cluster, declared, prunes, rolledBack), next: in.rendering.objects,
		restores: in.step == restore, left: map[manifest.Key]bool{},
		serverSide: in.step == install || revision.ApplyMethod == string(release.ApplyMethodServerSideApply),
		deployed:   map[manifest.Key]object{}, failed: map[manifest.Key][]object{}, dropped: map[schema.GroupVersionKind]bool{}}
}

// remember adds the manifests of the deployed revision, or of a failed one.
func (wr *writer) remember(objects []object, deployed bool) {
	for _, obj := range objects {
		if deployed {
			wr.deployed[obj.Key()] = obj
		} else {
			wr.failed[obj.Key()] = append(wr.failed[obj.Key()], obj)
		}
		wr.dropped[obj.GVK()] = !slices.ContainsFunc(wr.next, func(next object) bool { return next.APIVersion == obj.APIVersion && next.Kind == obj.Kind })
	}
}

// A write is the request that brings a live object to its manifest.
type write struct {
	managed.Outcome
	// body is the manifest without the fields that controllers maintain.
	body *unstructured.Unstructured
	// takeover precedes a server-side apply.
	takeover managed.Takeover
	// original is set only for a client-side apply. That apply removes the fields that are in original but not in body.
	original *unstructured.Unstructured
	// inherits is set if the object may have fields of a failed revision or of an earlier field manager.
	inherits bool
	// undone lists the manual edits that a rollback reverts.
	undone []cluster.Conflict
}

// prepare returns the write of one of the release's own objects. It modifies body.
func (wr *writer) prepare(ctx context.Context, body, live *unstructured.Unstructured) write {
	var earlierManagers []string
	for _, entry := range managed.Entries(live) {
		clientSide := entry.Manager == fieldManager && entry.Operation == metav1.ManagedFieldsOperationUpdate
		byUnit := strings.HasPrefix(entry.Manager, managed.UnitPrefix)
		inheritsFromUnit := byUnit && !wr.restores
		becomesServerSide := clientSide && wr.serverSide
		if inheritsFromUnit || becomesServerSide {
			earlierManagers = append(earlierManagers, entry.Manager)
		}
	}
	key := manifest.IDOf(live).Key()
	w := write{body: body, takeover: managed.NewTakeover(fieldManager, earlierManagers, body, live)}
	failedWithOtherContent := slices.ContainsFunc(wr.failed[key], func(obj object) bool { return obj.Content != wr.deployed[key].Content })
	w.inherits = !wr.restores && (len(earlierManagers) > 0 || failedWithOtherContent)
	wr.arbiter.KeepReplicas(ctx, body, live, w.takeover)
	w.undone = wr.arbiter.ReclaimEdits(ctx, body, live, &w.takeover)
	w.Outcome = wr.arbiter.Settle(ctx, body, live, &w.takeover)
	if !wr.serverSide {
		w.original = wr.original(ctx, w, live)
		w.takeover = managed.Takeover{}
	}
	return w
}

// prepareShared returns the write of an object that the release does not own. It modifies body.
func (wr *writer) prepareShared(ctx context.Context, body, live *unstructured.Unstructured) write {
	return write{body: body, Outcome: wr.arbiter.Settle(ctx, body, live, &managed.Takeover{Manager: fieldManager})}
}

// original returns the fields that a client-side apply may remove: those of the deployed revision, and those that only a failed
// revision or an earlier field manager has set.
func (wr *writer) original(ctx context.Context, w write, live *unstructured.Unstructured) *unstructured.Unstructured {
	key := manifest.IDOf(live).Key()
	original := w.body.DeepCopy()
	if obj, found := wr.deployed[key]; found {
		original = obj.Body()
		wr.arbiter.Settle(ctx, original, live, &w.takeover)
	}
	for _, ceded := range w.Ceded {
		managed.RemoveField(original, managed.OwnedPath(live, ceded.Field))
	}
	managed.CopyAtomicFields(original, live, managed.FieldsOfOthers(live, []string{fieldManager}))
	if !w.inherits {
		return original
	}
	inherited := managed.Fields(live, w.takeover.From...)
	for _, obj := range wr.failed[key] {
		inherited = inherited.Union(managed.Declared(obj.Body(), managed.Fields(live, fieldManager)))
	}
	all := managed.FieldsOfOthers(live, nil).Leaves()
	others := managed.FieldsOfOthers(live, append([]string{fieldManager}, w.takeover.From...))
	fields := managed.Declared(original, all).Union(inherited.Intersection(all).Difference(others))
	original.Object, _ = managed.Extract(live.DeepCopy().Object, fields.Union(identityFields)).(tree)
	return original
}

var identityFields = fieldpath.NewSet(fieldpath.MakePathOrDie("apiVersion"), fieldpath.MakePathOrDie("kind"), fieldpath.MakePathOrDie("metadata", "name"))
