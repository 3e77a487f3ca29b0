package delivery

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/config"
)

var dryRun = []string{metav1.DryRunAll}

// A previewer predicts the effect of writes by dry runs.
type previewer struct {
	cluster *cluster.Cluster
	spec    *config.Spec
	manager string
	payload *payload
	history *history
	peers   *peers
	out     *transcript
}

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
func (v *previewer) preview(ctx context.Context, w *write, p purpose) error {
	o, body := w.object, w.object.Body()
	absent := w.live == nil || terminating(w.live)
	if absent && manifest.SelfDeleting(body) && v.history.digest == v.spec.Materialization.Digest && v.history.owned[o.Key()].delivered {
		w.ID = o.ID // the Job of this payload has already run
		return nil
	}
	w.Change, w.needed = diff.Between(o.ID, nil, body), true
	switch {
	case !absent:
		w.dryRunErr = v.previewUpdate(ctx, w)
	case w.live != nil:
		w.Notes = append(w.Notes, "the live object is terminating")
	case p == forPlan: // an apply gets the same answer from the real request
		_, w.dryRunErr = v.cluster.Apply(ctx, body, metav1.ApplyOptions{FieldManager: v.manager, DryRun: dryRun})
	}
	if cluster.IsInaccessible(w.dryRunErr) {
		return cluster.Error("compare "+o.String(), w.dryRunErr)
	}
	return nil
}

func (v *previewer) previewUpdate(ctx context.Context, w *write) error {
	w.takeover = v.planTakeover(ctx, w.object, w.live)
	after, conflicts, err := v.dryRunUpdate(ctx, w)
	if err != nil {
		w.Action, w.Before = diff.Update, w.live
		if cluster.IsImmutable(err) && v.spec.Delivery.Recreate {
			return v.previewReplace(ctx, w, err)
		}
		return err
	}
	w.Change = diff.Between(w.ID, w.live, after)
	w.needed = w.Action != diff.None || w.takeover.needed() || !appliedFields(w.live, v.manager).Equals(appliedFields(after, v.manager))
	if len(w.takeover.managers) > 0 {
		w.Action = cmp.Or(w.Action, diff.Import)
		w.Notes = append(w.Notes, "adopted from "+strings.Join(w.takeover.managers, ", "))
	}
	switch {
	case len(conflicts) == 0:
	case v.spec.Delivery.ForceConflicts:
		w.Notes = append(w.Notes, "forced: "+describeConflicts(conflicts))
	default:
		w.conflict = conflictError(w.ID, conflicts)
	}
	return nil
}

// dryRunUpdate returns the result of a forced apply, and the conflicts that remain after the takeover.
func (v *previewer) dryRunUpdate(ctx context.Context, w *write) (*unstructured.Unstructured, []cluster.Conflict, error) {
	body := w.takeover.dryRunBody(w.object)
	options := metav1.ApplyOptions{FieldManager: v.manager, DryRun: dryRun}
	after, err := v.cluster.Apply(ctx, body, options)
	conflicts := cluster.Conflicts(err)
	if len(conflicts) > 0 {
		options.Force = true
		after, err = v.cluster.Apply(ctx, body, options)
	}
	if err != nil {
		return nil, nil, err
	}
	if after.GetResourceVersion() != w.live.GetResourceVersion() { // do not report a controller's concurrent write as a change
		if live, err := v.cluster.Get(ctx, w.ID); err == nil && live != nil {
			w.live = live
		}
	}
	if w.takeover.needed() {
		after, err = v.previewTakeover(ctx, w, after)
	}
	return after, slices.DeleteFunc(conflicts, w.takeover.resolves), err
}

// previewReplace plans to delete and create an object, provided that this is safe and its replacement is valid.
func (v *previewer) previewReplace(ctx context.Context, w *write, immutable error) error {
	if w.Cascades() || w.IsVolume() || manifest.Protection(w.live) != "" || manifest.Protection(w.After) != "" ||
		len(v.peers.declaring(ctx, w.Key())) > 0 || v.peers.foreignUnit(w.live, w.takeover.managers...) != "" {
		return immutable
	}
	if err := v.cluster.ValidateNew(ctx, w.object); err != nil {
		return err
	}
	w.Action, w.takeover = diff.Replace, takeover{}
	w.Notes = append(w.Notes, "an immutable field changes, and delivery.recreate is true")
	return nil
}

// applyError explains a failed apply or dry run.
func applyError(spec *config.Spec, id manifest.ID, err error) error {
	if conflicts := cluster.Conflicts(err); len(conflicts) > 0 {
		return conflictError(id, conflicts)
	}
	e := cluster.Error("apply "+id.String(), err)
	switch {
	case !cluster.IsImmutable(err):
	case spec.Delivery.Recreate || id.Cascades() || id.IsVolume():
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

// A rejectedError lists the manifests that the server refuses.
type rejectedError struct{ error }

func (e *rejectedError) Unwrap() error { return e.error }

// judgeDryRuns decides which failed dry runs predict a failed apply. The others may only lack an earlier part of the change.
func (v *previewer) judgeDryRuns(ctx context.Context, set *changeSet, p purpose) error {
	redefined := map[schema.GroupKind]bool{}
	for _, w := range set.writes {
		if w.IsCRD() && w.Action != diff.None {
			redefined[manifest.DefinedKind(w.object.Content)] = true
		}
	}
	var rejections []error
	for _, w := range set.writes {
		w.redefined = redefined[w.Key().GroupKind]
		switch {
		case w.conflict != nil && p == forApply:
			rejections = append(rejections, w.conflict)
		case w.conflict != nil:
			v.out.warn("%v", w.conflict)
		}
		if w.dryRunErr == nil {
			continue
		}
		failure := applyError(v.spec, w.ID, w.dryRunErr)
		missing := cluster.IsMissingPrerequisite(w.dryRunErr)
		switch {
		case w.redefined || missing && p == forVerify || p == forPlan && v.prerequisiteComes(ctx, w):
			w.Notes = append(w.Notes, "not checked: its Namespace or CustomResourceDefinition must be applied first")
		case p == forVerify:
			rejections = append(rejections, failure)
		case len(set.preHooks) > 0 && (p == forApply || meta.IsNoMatchError(w.dryRunErr) && missing),
			missing && v.peers.unpredictable(),
			!missing && !cluster.IsInvalid(w.dryRunErr):
			w.Notes = append(w.Notes, "not checked")
			v.out.warn("the dry run failed, but an earlier step of the change may resolve this: %v", failure)
		default:
			rejections = append(rejections, failure)
		}
	}
	if p == forPlan {
		rejections = append(rejections, v.validateHooks(ctx, set, redefined)...)
	}
	if err := cluster.Join(rejections); err != nil {
		return &rejectedError{err}
	}
	return nil
}

// prerequisiteComes reports whether a Unit declares the missing Namespace, or another Unit changes the object's CRD.
func (v *previewer) prerequisiteComes(ctx context.Context, w *write) bool {
	if cluster.IsNamespaceMissing(w.dryRunErr) {
		key := manifest.ID{APIVersion: "v1", Kind: "Namespace", Name: w.Namespace}.Key()
		_, own := v.payload.declared[key]
		return own || len(v.peers.declaring(ctx, key)) > 0
	}
	for _, p := range v.peers.all {
		crd, found := p.definition(w.Key().GroupKind)
		if !found || !v.peers.locate(ctx, p).here {
			continue
		}
		before, err := v.cluster.Get(ctx, crd.ID)
		if err != nil {
			continue
		}
		after, err := v.cluster.Apply(ctx, crd.Body(), metav1.ApplyOptions{FieldManager: p.manager, Force: true, DryRun: dryRun})
		if err == nil && diff.Between(crd.ID, before, after).Action != diff.None {
			return true
		}
	}
	return false
}

// validateHooks returns the errors of the hooks that the server rejects as invalid.
func (v *previewer) validateHooks(ctx context.Context, set *changeSet, redefined map[schema.GroupKind]bool) (rejections []error) {
	for _, h := range slices.Concat(set.preHooks, set.postHooks) {
		if err := v.cluster.ValidateNew(ctx, h.object); cluster.IsInvalid(err) && !redefined[h.Key().GroupKind] {
			rejections = append(rejections, applyError(v.spec, h.ID, err))
		}
	}
	return rejections
}
