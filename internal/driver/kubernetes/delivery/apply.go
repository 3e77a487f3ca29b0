package delivery

import (
	"context"
	"slices"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/config"
)

// An applier writes objects to the cluster.
type applier struct {
	cluster *cluster.Cluster
	spec    *config.Spec
	manager string
	arbiter *managed.Arbiter
	waiter  *waiter
	out     *transcript

	mu      sync.Mutex
	applied map[manifest.Key]*unstructured.Unstructured // the latest known state of the declared objects and hooks
}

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

func (a *applier) applyAll(ctx context.Context, writes []*write, v *previewer) error {
	for s := range stages {
		if s == ordinary {
			if err := cluster.Each(ctx, writes, func(w *write) error { return a.checkLate(ctx, w) }); err != nil {
				return err
			}
		}
		batch := slices.DeleteFunc(slices.Clone(writes), func(w *write) bool { return stageOf(w.ID) != s })
		err := cluster.Each(ctx, batch, func(w *write) error {
			if s == definitions && a.spec.Helm() {
				return a.writeDefinition(ctx, w, v)
			}
			return a.write(ctx, w)
		})
		if err != nil {
			return err
		}
		if s != definitions {
			continue
		}
		for _, w := range batch {
			if err := a.cluster.AwaitType(ctx, w.ID, a.waiter.timeout); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkLate repeats the dry run of a new object now that its Namespace and CRD exist and the pre hooks have run.
func (a *applier) checkLate(ctx context.Context, w *write) error {
	if w.dryRunErr == nil || w.live != nil || stageOf(w.ID) < ordinary {
		return nil
	}
	o := w.object
	o.ID = a.cluster.Place(o.ID, "")
	return schemaReload.Do(ctx, func() error {
		_, err := a.cluster.Apply(ctx, o.Body(), metav1.ApplyOptions{FieldManager: a.manager, Force: true, DryRun: dryRun})
		switch {
		case !cluster.IsInvalid(err) && !cluster.IsMissingPrerequisite(err):
			return nil // the real request decides
		case w.redefined:
			return retry.Transient(applyError(a.spec, o.ID, err))
		}
		return applyError(a.spec, o.ID, err)
	})
}

// terminationGrace is how long a release waits for a declared object that something else is deleting.
const terminationGrace = 30 * time.Second

// schemaReload covers the moment in which the server still validates against the previous version of a CRD.
var schemaReload = retry.Policy{Attempts: 7, Delay: 100 * time.Millisecond, MaxDelay: 2 * time.Second}

func (a *applier) write(ctx context.Context, w *write) (err error) {
	switch {
	case w.Action == diff.Replace:
		if err = a.cluster.Delete(ctx, w.live, replacePropagation(w)); err == nil {
			err = a.waiter.awaitGone(ctx, w.live, a.waiter.timeout)
		}
	case w.live != nil && terminating(w.live):
		err = a.waiter.awaitGone(ctx, w.live, min(a.waiter.timeout, terminationGrace))
	case w.takeover.Needed():
		if err = w.takeover.Execute(ctx, a.cluster, w.ID); err != nil {
			err = cluster.Error("take over the fields of "+w.String(), err)
		}
	}
	if err != nil {
		return err
	}
	err = schemaReload.Do(ctx, func() error {
		_, err := a.apply(ctx, w.object, w.force)
		if w.redefined && (cluster.IsInvalid(err) || apierrors.IsNotFound(err)) {
			return retry.Transient(err)
		}
		return err
	})
	if err == nil && w.Action != diff.None {
		a.out.log("applied %s", w.ID)
		a.out.changed(w.Resource())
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

// apply sends one manifest and remembers the result. force overrides conflicts whatever the Unit's settings are.
func (a *applier) apply(ctx context.Context, o manifest.Object, force bool) (*unstructured.Unstructured, error) {
	planned := o.Key()
	o.ID = a.cluster.Place(o.ID, "") // the scope of a new type was unknown during planning
	result, err := a.arbiter.Apply(ctx, o.Body(), metav1.ApplyOptions{FieldManager: a.manager, Force: force || a.spec.Delivery.ForceConflicts})
	if err != nil {
		return nil, applyError(a.spec, o.ID, err)
	}
	live := result.Object
	if terminating(live) {
		return nil, &driver.Error{Op: "apply " + o.String(), Detail: describe(live), Fix: "run again once it is gone"}
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.applied[planned] = live
	return live, nil
}
