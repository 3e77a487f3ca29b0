package delivery

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A takeover transfers field ownership to the Unit before an apply. The server removes a field only when its last owner
// stops applying it, so without the transfer a field that leaves the manifest would stay in the cluster.
type takeover struct {
	// managers are the previous deployers, whose fields all pass to the Unit.
	managers []string
	// fields are further fields that the apply must be able to change or remove, such as those that the server filled in.
	fields []fieldpath.Path
	// strategy is the field below spec that switches away from RollingUpdate, or "".
	strategy string
}

func (t takeover) needed() bool { return len(t.managers)+len(t.fields) > 0 }

// adoptable are the field managers of kubectl apply and Helm.
var adoptable = []string{"kubectl-client-side-apply", "kubectl", "helm"}

const rollingUpdate = "RollingUpdate"

func (v *previewer) planTakeover(ctx context.Context, o manifest.Object, live *unstructured.Unstructured) (t takeover) {
	var tools []string
	delivered := fieldpath.NewSet() // by this Unit or its predecessors
	for _, entry := range managers(live) {
		switch name := entry.Manager; {
		case slices.Contains(adoptable, name):
			tools = append(tools, name)
		case name != v.manager && v.peers.gaveUp(ctx, name, o.Key()):
			t.managers = append(t.managers, name)
			fallthrough
		case name == v.manager:
			delivered = delivered.Union(fieldsOf(entry))
		}
	}
	own := v.history.owned[o.Key()]
	first := !own.delivered && delivered.Empty() // afterwards, a change by kubectl or Helm is a manual edit
	if first {
		t.managers = append(t.managers, tools...)
	}
	t.managers = slices.Compact(slices.Sorted(slices.Values(t.managers)))
	if o.IsSecret() { // keys applied as stringData have no owner in data
		keys := delivered.Union(appliedFields(live, t.managers...)).WithPrefix(fieldpath.MakePathOrDie("stringData")[0])
		keys.Members.Iterate(func(key fieldpath.PathElement) {
			delivered.Insert(fieldpath.MakePathOrDie("data", key))
			if manifest.String(o.Content, "stringData", *key.FieldName) == "" {
				t.fields = append(t.fields, fieldpath.MakePathOrDie("data", key))
			}
		})
	}
	if !first && own.uid == "" && len(tools) > 0 { // releases that stored no UIDs delivered without a takeover
		v.redundantFields(ctx, live, delivered, t.managers).Iterate(func(p fieldpath.Path) { t.fields = append(t.fields, p.Copy()) })
	}
	if !o.Is("apps", "Deployment", "StatefulSet") {
		return t
	}
	// The defaulted rollingUpdate settings are invalid with any other strategy.
	for _, field := range []string{"strategy", "updateStrategy"} {
		defaults, found, _ := unstructured.NestedMap(live.Object, "spec", field, "rollingUpdate")
		if next := manifest.String(o.Content, "spec", field, "type"); found && next != "" && next != rollingUpdate {
			t.strategy = field
			t.fields = append(t.fields, fieldpath.MakePathOrDie("spec", field, "rollingUpdate"))
			for name := range defaults {
				t.fields = append(t.fields, fieldpath.MakePathOrDie("spec", field, "rollingUpdate", name))
			}
		}
	}
	return t
}

// redundantFields returns the fields of kubectl and Helm that can pass to the Unit without changing the object: those that
// were delivered too, and defaults. The rest, such as replicas that the manifest omits, must stay.
func (v *previewer) redundantFields(ctx context.Context, live *unstructured.Unstructured, delivered *fieldpath.Set, predecessors []string) *fieldpath.Set {
	theirs := appliedFields(live, adoptable...)
	others := fieldsOfOthers(live, slices.Concat(adoptable, predecessors, []string{v.manager}))
	stripped := live.DeepCopy()
	removeFields(stripped.Object, theirs, delivered.Union(others))
	// A manager loses the fields that an update changes, so it keeps those that the server restores as defaults.
	if defaulted, err := v.cluster.DryRunReplace(ctx, stripped); err == nil {
		return appliedFields(defaulted, adoptable...).Difference(others)
	}
	return theirs.Intersection(delivered).Difference(others) // the object is not valid without their fields
}

// resolves reports whether the takeover ends a conflict.
func (t takeover) resolves(c cluster.Conflict) bool {
	return slices.Contains(t.managers, c.Manager) || slices.ContainsFunc(t.fields, func(p fieldpath.Path) bool { return p.String() == c.Field })
}

// dryRunBody returns a manifest that is valid before the takeover.
func (t takeover) dryRunBody(o manifest.Object) *unstructured.Unstructured {
	body := o.Body()
	t.setStrategy(body, rollingUpdate)
	return body
}

func (t takeover) setStrategy(o *unstructured.Unstructured, name string) {
	if t.strategy != "" {
		_ = unstructured.SetNestedField(o.Object, name, "spec", t.strategy, "type") // planTakeover has read this path
	}
}

// previewTakeover completes the dry run of an apply, which cannot include the takeover. It removes the fields that the real
// apply will remove, and lets the server restore their defaults in a second dry run.
func (v *previewer) previewTakeover(ctx context.Context, w *write, after *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	taken := fieldpath.NewSet(w.takeover.fields...)
	removeFields(after.Object, taken.Union(appliedFields(after, w.takeover.managers...)),
		appliedFields(after, v.manager).Union(fieldsOfOthers(after, w.takeover.managers).Difference(taken)))
	w.takeover.setStrategy(after, manifest.String(w.object.Content, "spec", w.takeover.strategy, "type"))
	return v.cluster.DryRunReplace(ctx, after)
}

// concurrentWrites retries a read-modify-write that lost against a controller or another Unit.
var concurrentWrites = retry.Policy{Attempts: 10, Delay: 10 * time.Millisecond, MaxDelay: time.Second, Jitter: 0.5}

// takeOver rewrites the object's managed fields and nothing else.
func (a *applier) takeOver(ctx context.Context, id manifest.ID, t takeover) error {
	resource, err := a.cluster.Resource(id)
	if err != nil {
		return err
	}
	return concurrentWrites.Do(ctx, func() error {
		live, err := a.cluster.Get(ctx, id)
		if err != nil || live == nil {
			return err
		}
		entries, err := t.transfer(live, a.manager)
		if err != nil {
			return err
		}
		patch, err := json.Marshal(metav1.PartialObjectMetadata{
			ObjectMeta: metav1.ObjectMeta{ResourceVersion: live.GetResourceVersion(), ManagedFields: entries}})
		if err != nil {
			return err
		}
		if _, err = resource.Patch(ctx, id.Name, types.MergePatchType, patch, metav1.PatchOptions{}); apierrors.IsConflict(err) {
			return retry.Transient(err)
		}
		return err
	})
}

// transfer returns the managed fields after the takeover.
func (t takeover) transfer(live *unstructured.Unstructured, manager string) ([]metav1.ManagedFieldsEntry, error) {
	var entries []metav1.ManagedFieldsEntry
	taken := fieldpath.NewSet(t.fields...)
	fields := taken
	own := metav1.ManagedFieldsEntry{Manager: manager, Operation: metav1.ManagedFieldsOperationApply, APIVersion: live.GetAPIVersion()}
	for _, entry := range live.GetManagedFields() {
		if entry.Subresource == "" && (entry.Manager == manager || slices.Contains(t.managers, entry.Manager)) {
			fields, own.Time = fields.Union(fieldsOf(entry)), entry.Time
			continue
		}
		entry, err := withFields(entry, fieldsOf(entry).Difference(taken))
		if err != nil {
			return nil, err
		}
		entries = append(entries, entry)
	}
	own, err := withFields(own, fields)
	return append(entries, own), err
}
