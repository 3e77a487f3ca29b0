package delivery

import (
	"cmp"
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/manifest"
)

var dryRun = []string{metav1.DryRunAll}

// A write is the planned apply of one object.
type write struct {
	diff.Change
	object manifest.Object
	live   *unstructured.Unstructured
	// needed is false if the apply would change neither the object nor the ownership of its fields.
	needed bool
	// redefined is set if the same release changes the object's CustomResourceDefinition.
	redefined bool
	takeover  takeover

	conflict, dryRunErr error
}

// preview fills in a write from a dry run. It returns an error only if the cluster is inaccessible.
func (d *Delivery) preview(ctx context.Context, w *write, p purpose) error {
	o, body := w.object, w.object.Body()
	absent := w.live == nil || terminating(w.live)
	if absent && manifest.SelfDeleting(body) && d.history.digest == d.settings.digest && d.history.owned[o.Key()].delivered {
		w.ID = o.ID // the Job of this payload has already run
		return nil
	}
	w.Change, w.needed = diff.Between(o.ID, nil, body), true
	switch {
	case !absent:
		w.dryRunErr = d.previewUpdate(ctx, w)
	case w.live != nil:
		w.Notes = append(w.Notes, "the live object is terminating")
	case p == forPlan: // an apply gets the same answer from the real request
		_, w.dryRunErr = d.cluster.Apply(ctx, body, metav1.ApplyOptions{FieldManager: d.manager, DryRun: dryRun})
	}
	if cluster.IsInaccessible(w.dryRunErr) {
		return cluster.Error("compare "+o.String(), w.dryRunErr)
	}
	return nil
}

func (d *Delivery) previewUpdate(ctx context.Context, w *write) error {
	w.takeover = d.planTakeover(ctx, w.object, w.live)
	after, conflicts, err := d.dryRunUpdate(ctx, w)
	if err != nil {
		w.Action, w.Before = diff.Update, w.live
		if cluster.IsImmutable(err) && d.settings.recreate {
			return d.previewReplace(ctx, w, err)
		}
		return err
	}
	w.Change = diff.Between(w.ID, w.live, after)
	w.needed = w.Action != diff.None || w.takeover.needed() || !appliedFields(w.live, d.manager).Equals(appliedFields(after, d.manager))
	if len(w.takeover.managers) > 0 {
		w.Action = cmp.Or(w.Action, diff.Import)
		w.Notes = append(w.Notes, "adopted from "+strings.Join(w.takeover.managers, ", "))
	}
	switch {
	case len(conflicts) == 0:
	case d.settings.force:
		w.Notes = append(w.Notes, "forced: "+describeConflicts(conflicts))
	default:
		w.conflict = conflictError(w.ID, conflicts)
	}
	return nil
}

// dryRunUpdate returns the result of a forced apply, and the conflicts that remain after the takeover.
func (d *Delivery) dryRunUpdate(ctx context.Context, w *write) (*unstructured.Unstructured, []cluster.Conflict, error) {
	body := w.takeover.dryRunBody(w.object)
	options := metav1.ApplyOptions{FieldManager: d.manager, DryRun: dryRun}
	after, err := d.cluster.Apply(ctx, body, options)
	conflicts := cluster.Conflicts(err)
	if len(conflicts) > 0 {
		options.Force = true
		after, err = d.cluster.Apply(ctx, body, options)
	}
	if err != nil {
		return nil, nil, err
	}
	if after.GetResourceVersion() != w.live.GetResourceVersion() { // do not report a controller's concurrent write as a change
		if live, err := d.cluster.Get(ctx, w.ID); err == nil && live != nil {
			w.live = live
		}
	}
	if w.takeover.needed() {
		after, err = d.previewTakeover(ctx, w, after)
	}
	return after, slices.DeleteFunc(conflicts, w.takeover.resolves), err
}

// previewReplace plans to delete and create an object, provided that this is safe and its replacement is valid.
func (d *Delivery) previewReplace(ctx context.Context, w *write, immutable error) error {
	if w.Cascades() || w.IsVolume() || manifest.Protection(w.live) != "" || manifest.Protection(w.After) != "" ||
		len(d.peers.declaring(ctx, w.Key())) > 0 || d.foreignUnit(w.live, w.takeover.managers...) != "" {
		return immutable
	}
	if err := d.validateNew(ctx, w.object); err != nil {
		return err
	}
	w.Action, w.takeover = diff.Replace, takeover{}
	w.Notes = append(w.Notes, "an immutable field changes, and delivery.recreate is true")
	return nil
}

// validateNew checks a manifest as if the object did not exist. The server validates before it looks for the name.
func (d *Delivery) validateNew(ctx context.Context, o manifest.Object) error {
	resource, err := d.cluster.Resource(o.ID)
	if err != nil {
		return err
	}
	_, err = resource.Create(ctx, o.Body(), metav1.CreateOptions{DryRun: dryRun, FieldValidation: metav1.FieldValidationStrict})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

// applyError explains a failed apply or dry run.
func (d *Delivery) applyError(id manifest.ID, err error) error {
	if conflicts := cluster.Conflicts(err); len(conflicts) > 0 {
		return conflictError(id, conflicts)
	}
	e := cluster.Error("apply "+id.String(), err)
	switch {
	case !cluster.IsImmutable(err):
	case d.settings.recreate || id.Cascades() || id.IsVolume():
		e.Fix = "revert the change or delete the object yourself; volumes, Namespaces, CRDs, and protected or shared objects are never recreated"
	default:
		e.Fix = "revert the change, or set delivery.recreate to true to delete and create the object"
	}
	return e
}

func conflictError(id manifest.ID, conflicts []cluster.Conflict) error {
	return &driver.Error{Op: "apply " + id.String(), Detail: "conflict with another field manager: " + describeConflicts(conflicts),
		Fix: "remove the fields from the manifest, or take them back with gitopsctr reconcile --reapply or delivery.forceConflicts"}
}

func describeConflicts(conflicts []cluster.Conflict) string {
	texts := make([]string, len(conflicts))
	for i, c := range conflicts {
		texts[i] = c.String()
	}
	slices.Sort(texts)
	return strings.Join(texts, ", ")
}

func terminating(o metav1.Object) bool { return o.GetDeletionTimestamp() != nil }
