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
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/manifest"
)

// A takeover transfers field ownership to the Unit before an apply. The server removes a field only when its last owner
// stops applying it, so without the transfer a field that leaves the manifest would stay in the cluster.
type takeover struct {
	// managers are the previous deployers, whose fields all pass to the Unit.
	managers []string
	// derived are fields that the server filled in and that the apply must be able to remove.
	derived []fieldpath.Path
	// strategy is the field below spec that switches away from RollingUpdate, or "".
	strategy string
}

func (t takeover) needed() bool { return len(t.managers)+len(t.derived) > 0 }

// adoptable are the field managers of kubectl apply and Helm.
var adoptable = []string{"kubectl-client-side-apply", "kubectl", "helm"}

const rollingUpdate = "RollingUpdate"

func (d *Delivery) planTakeover(ctx context.Context, o manifest.Object, live *unstructured.Unstructured) (t takeover) {
	for _, entry := range managers(live) {
		if entry.Manager != d.manager {
			if !d.adopts(ctx, live, entry.Manager) {
				continue
			}
			if !slices.Contains(t.managers, entry.Manager) {
				t.managers = append(t.managers, entry.Manager)
			}
		}
		if o.IsSecret() { // keys applied as stringData have no owner in data
			fieldsOf(entry).WithPrefix(fieldpath.MakePathOrDie("stringData")[0]).Members.Iterate(func(key fieldpath.PathElement) {
				if manifest.String(o.Content, "stringData", *key.FieldName) == "" {
					t.derived = append(t.derived, fieldpath.MakePathOrDie("data", key))
				}
			})
		}
	}
	if !o.Is("apps", "Deployment", "StatefulSet") {
		return t
	}
	// The defaulted rollingUpdate settings are invalid with any other strategy.
	for _, field := range []string{"strategy", "updateStrategy"} {
		defaults, found, _ := unstructured.NestedMap(live.Object, "spec", field, "rollingUpdate")
		if next := manifest.String(o.Content, "spec", field, "type"); found && next != "" && next != rollingUpdate {
			t.strategy = field
			t.derived = append(t.derived, fieldpath.MakePathOrDie("spec", field, "rollingUpdate"))
			for name := range defaults {
				t.derived = append(t.derived, fieldpath.MakePathOrDie("spec", field, "rollingUpdate", name))
			}
		}
	}
	return t
}

// adopts reports whether the Unit succeeds a manager as the object's deployer. After the first delivery, a change by
// kubectl or Helm is a manual edit instead.
func (d *Delivery) adopts(ctx context.Context, live *unstructured.Unstructured, manager string) bool {
	key := manifest.IDOf(live).Key()
	if !slices.Contains(adoptable, manager) {
		return d.peers.gaveUp(ctx, manager, key)
	}
	own := d.history.owned[key]
	// Releases that stored no UIDs also adopted objects without a takeover.
	return !own.delivered || own.uid == "" && shareFields(live, manager, d.manager)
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

// A patchOperation is one step of a JSON Patch.
type patchOperation[T any] struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value T      `json:"value"`
}

// previewTakeover completes the dry run of an apply, which cannot include the takeover. It removes the fields that the real
// apply will remove, and lets the server restore their defaults in a second dry run.
func (d *Delivery) previewTakeover(ctx context.Context, w *write, after *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	derived := fieldpath.NewSet(w.takeover.derived...)
	drop, keep := derived, appliedFields(after, d.manager)
	for _, entry := range after.GetManagedFields() {
		if entry.Subresource == "" && slices.Contains(w.takeover.managers, entry.Manager) {
			drop = drop.Union(fieldsOf(entry))
		} else {
			keep = keep.Union(fieldsOf(entry).Difference(derived))
		}
	}
	removeFields(after.Object, drop, keep)
	w.takeover.setStrategy(after, manifest.String(w.object.Content, "spec", w.takeover.strategy, "type"))
	after.SetResourceVersion("")
	patch, err := json.Marshal([]patchOperation[*unstructured.Unstructured]{{Op: "replace", Value: after}})
	if err != nil {
		return nil, err
	}
	resource, err := d.cluster.Resource(w.ID)
	if err != nil {
		return nil, err
	}
	return resource.Patch(ctx, w.Name, types.JSONPatchType, patch, metav1.PatchOptions{DryRun: dryRun})
}

// concurrentWrites retries a read-modify-write that lost against a controller or another Unit.
var concurrentWrites = retry.Policy{Attempts: 10, Delay: 10 * time.Millisecond, MaxDelay: time.Second, Jitter: 0.5}

// takeOver rewrites the object's managed fields and nothing else.
func (d *Delivery) takeOver(ctx context.Context, id manifest.ID, t takeover) error {
	resource, err := d.cluster.Resource(id)
	if err != nil {
		return err
	}
	return concurrentWrites.Do(ctx, func() error {
		live, err := d.cluster.Get(ctx, id)
		if err != nil || live == nil {
			return err
		}
		entries, err := t.transfer(live, d.manager)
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
	derived := fieldpath.NewSet(t.derived...)
	fields := derived
	own := metav1.ManagedFieldsEntry{Manager: manager, Operation: metav1.ManagedFieldsOperationApply, APIVersion: live.GetAPIVersion()}
	for _, entry := range live.GetManagedFields() {
		if entry.Subresource == "" && (entry.Manager == manager || slices.Contains(t.managers, entry.Manager)) {
			fields, own.Time = fields.Union(fieldsOf(entry)), entry.Time
			continue
		}
		entry, err := withFields(entry, fieldsOf(entry).Difference(derived))
		if err != nil {
			return nil, err
		}
		entries = append(entries, entry)
	}
	own, err := withFields(own, fields)
	return append(entries, own), err
}
