package delivery

import (
	"context"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/manifest"
)

// A stage is a group of objects that must exist before the next group is applied. Deletion uses the reverse order.
type stage int

const (
	namespaces stage = iota
	definitions
	ordinary
	interceptors // webhooks and API services, whose backends are ordinary objects
	stages
)

func stageOf(id manifest.ID) stage {
	switch group := id.GVK().Group; {
	case id.IsNamespace():
		return namespaces
	case id.IsCRD():
		return definitions
	case group == "admissionregistration.k8s.io", group == "apiregistration.k8s.io":
		return interceptors
	}
	return ordinary
}

// release executes the changeSet of a Reconcile.
func (d *Delivery) release(ctx context.Context, set *changeSet) error {
	if err := d.begin(ctx, "apply the manifests", set); err != nil {
		return err
	}
	// Hooks and cascading deletions can remove objects that were up to date during planning.
	stale := len(set.preHooks) > 0 ||
		slices.ContainsFunc(set.writes, func(w *write) bool { return w.Cascades() && w.live != nil && terminating(w.live) })
	var beforeHooks, afterHooks []*write
	for _, w := range set.writes {
		switch {
		case !w.needed && (!stale || w.Before == nil):
		case w.IsNamespace() || w.object.FromCRDDirectory():
			beforeHooks = append(beforeHooks, w)
		default:
			afterHooks = append(afterHooks, w)
		}
	}
	if err := d.applyAll(ctx, beforeHooks); err != nil {
		return err
	}
	if err := d.runHooks(ctx, set.preHooks); err != nil {
		return err
	}
	if err := d.applyAll(ctx, afterHooks); err != nil {
		return err
	}
	if err := d.awaitConditions(ctx, set, false); err != nil {
		return err
	}
	if err := d.removeAll(ctx, set.removals); err != nil {
		return err
	}
	if err := d.runHooks(ctx, set.postHooks); err != nil {
		return err
	}
	return d.awaitConditions(ctx, set, true)
}

func (d *Delivery) applyAll(ctx context.Context, writes []*write) error {
	for s := range stages {
		batch := slices.DeleteFunc(slices.Clone(writes), func(w *write) bool { return stageOf(w.ID) != s })
		if err := cluster.Each(ctx, batch, func(w *write) error { return d.write(ctx, w) }); err != nil {
			return err
		}
		if s != definitions {
			continue
		}
		for _, w := range batch {
			if err := d.awaitServed(ctx, w.object); err != nil {
				return err
			}
		}
	}
	return nil
}

// terminationGrace is how long a release waits for a declared object that something else is deleting.
const terminationGrace = 30 * time.Second

// schemaReload covers the moment in which the server still validates against the previous version of a CRD.
var schemaReload = retry.Policy{Attempts: 7, Delay: 100 * time.Millisecond, MaxDelay: 2 * time.Second}

func (d *Delivery) write(ctx context.Context, w *write) (err error) {
	switch {
	case w.Action == diff.Replace:
		if err = d.cluster.Delete(ctx, w.live, replacePropagation(w)); err == nil {
			err = d.awaitGone(ctx, w.live, d.settings.timeout)
		}
	case w.live != nil && terminating(w.live):
		err = d.awaitGone(ctx, w.live, min(d.settings.timeout, terminationGrace))
	case w.takeover.needed():
		if err = d.takeOver(ctx, w.ID, w.takeover); err != nil {
			err = cluster.Error("take over the fields of "+w.String(), err)
		}
	}
	if err != nil {
		return err
	}
	err = schemaReload.Do(ctx, func() error {
		_, err := d.apply(ctx, w.object)
		if w.redefined && (cluster.IsInvalid(err) || apierrors.IsNotFound(err)) {
			return retry.Transient(err)
		}
		return err
	})
	if err == nil && w.Action != diff.None {
		d.log("applied %s", w.ID)
		d.unit.Changed(w.Resource())
	}
	return err
}

// replacePropagation keeps the dependents of a StatefulSet, which can include volume claims. The new one adopts them.
func replacePropagation(w *write) metav1.DeletionPropagation {
	if w.Is("apps", "StatefulSet") {
		return metav1.DeletePropagationOrphan
	}
	return metav1.DeletePropagationBackground
}

// apply sends one manifest and remembers the result.
func (d *Delivery) apply(ctx context.Context, o manifest.Object) (*unstructured.Unstructured, error) {
	planned := o.Key()
	o.ID = d.cluster.Place(o.ID, "") // the scope of a new type was unknown during planning
	live, err := d.cluster.Apply(ctx, o.Body(), metav1.ApplyOptions{FieldManager: d.manager, Force: d.settings.force})
	if err != nil {
		return nil, d.applyError(o.ID, err)
	}
	if terminating(live) {
		return nil, &driver.Error{Op: "apply " + o.String(), Detail: describe(live), Fix: "run again once it is gone"}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.applied[planned] = live
	return live, nil
}
