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

// A writer adapts a release's manifests to the live objects, in the same way for a dry run and for Helm's action. Helm by itself
// compares with one stored revision, and treats a controller like any other field manager.
type writer struct {
	arbiter *managed.Arbiter
	// serverSide is set if Helm will use server-side apply. It keeps the method of a release, so those of Helm 3 do not.
	serverSide bool
	// restores is set if the step only repeats the deployed revision. It then inherits no fields: those that an earlier version of
	// gitopsctr left behind are no drift, and go with the next change.
	restores bool
	// left are the objects that Helm must not see, because they belong to another release or Unit.
	left map[manifest.Key]bool
	// deployed and failed are the manifests of the deployed revision and of the failed ones.
	deployed map[manifest.Key]object
	failed   map[manifest.Key][]object
	// dropped are the types of those that the step's own manifests no longer use.
	dropped map[schema.GroupVersionKind]bool
	next    []object
}

func newWriter(s *site, in *intent, rolledBack bool) *writer {
	var declared manifest.Objects
	for _, b := range in.rendering.objects {
		declared = append(declared, b.Object)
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
	for _, b := range objects {
		if deployed {
			wr.deployed[b.Key()] = b
		} else {
			wr.failed[b.Key()] = append(wr.failed[b.Key()], b)
		}
		wr.dropped[b.GVK()] = !slices.ContainsFunc(wr.next, func(next object) bool { return next.APIVersion == b.APIVersion && next.Kind == b.Kind })
	}
}

// A write is the request that brings a live object to its manifest.
type write struct {
	managed.Outcome
	// body is the manifest without the fields that controllers maintain.
	body *unstructured.Unstructured
	// takeover precedes a server-side apply.
	takeover managed.Takeover
	// original is set for a client-side apply, which removes the fields that it has and body lacks.
	original *unstructured.Unstructured
	// inherits is set if the object may have fields of a failed revision or of an earlier field manager.
	inherits bool
	// undone are the manual edits that a rollback takes back.
	undone []cluster.Conflict
}

// prepare returns the write of one of the release's own objects. It modifies body.
func (wr *writer) prepare(ctx context.Context, body, live *unstructured.Unstructured) write {
	var earlier []string
	for _, entry := range managed.Entries(live) {
		clientSide := entry.Manager == fieldManager && entry.Operation == metav1.ManagedFieldsOperationUpdate
		byUnit := strings.HasPrefix(entry.Manager, managed.UnitPrefix)
		if byUnit && !wr.restores || clientSide && wr.serverSide {
			earlier = append(earlier, entry.Manager)
		}
	}
	key := manifest.IDOf(live).Key()
	w := write{body: body, takeover: managed.NewTakeover(fieldManager, earlier, body, live)}
	failedOtherwise := slices.ContainsFunc(wr.failed[key], func(b object) bool { return b.Content != wr.deployed[key].Content })
	w.inherits = !wr.restores && (len(earlier) > 0 || failedOtherwise)
	wr.arbiter.KeepReplicas(ctx, body, live, w.takeover)
	w.undone = wr.arbiter.ReclaimEdits(ctx, body, live, &w.takeover)
	w.Outcome = wr.arbiter.Settle(ctx, body, live, &w.takeover)
	if !wr.serverSide {
		w.original, w.takeover = wr.original(ctx, w, live), managed.Takeover{}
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
	key, original := manifest.IDOf(live).Key(), w.body.DeepCopy()
	if b, found := wr.deployed[key]; found {
		original = b.Body()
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
	for _, b := range wr.failed[key] {
		inherited = inherited.Union(managed.Declared(b.Body(), managed.Fields(live, fieldManager)))
	}
	all, others := managed.FieldsOfOthers(live, nil).Leaves(), managed.FieldsOfOthers(live, append([]string{fieldManager}, w.takeover.From...))
	fields := managed.Declared(original, all).Union(inherited.Intersection(all).Difference(others))
	original.Object, _ = managed.Extract(live.DeepCopy().Object, fields.Union(identityFields)).(tree)
	return original
}

var identityFields = fieldpath.NewSet(fieldpath.MakePathOrDie("apiVersion"), fieldpath.MakePathOrDie("kind"), fieldpath.MakePathOrDie("metadata", "name"))
