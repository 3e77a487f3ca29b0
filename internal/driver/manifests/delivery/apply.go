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
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/judge"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An applier writes objects and hooks to the cluster, as the Unit for which its previewer has planned them.
type applier struct {
	*previewer
	waiter  *waiter
	changed func(driver.ResourceChange)

	mu      sync.Mutex
	applied map[manifest.Key]*unstructured.Unstructured // the latest known state of the declared objects and hooks
}

// A stage is a group of objects that must exist before the next group is applied. Deletion uses the reverse order.
type stage int

const (
	namespaces stage = iota
	definitions
	roles // the server refuses a binding to a missing role, unless the account may bind any role
	ordinary
	interceptors // webhooks and API services, whose backends are ordinary objects
	stages       // the number of stages
)

func stageOf(id manifest.ID) stage {
	switch group := id.GVK().Group; {
	case id.IsNamespace():
		return namespaces
	case id.IsCRD():
		return definitions
	case id.Is("rbac.authorization.k8s.io", "Role"), id.Is("rbac.authorization.k8s.io", "ClusterRole"):
		return roles
	case group == "admissionregistration.k8s.io", group == "apiregistration.k8s.io":
		return interceptors
	}
	return ordinary
}

// applyAll executes writes stage by stage. The writes of one stage run concurrently. After the CRDs, it waits until their types are
// served, and then validates the new objects that could not be validated without them.
func (a *applier) applyAll(ctx context.Context, writes []*write) error {
	pending := slices.DeleteFunc((&changeSet{writes: writes}).changes(), func(c diff.Change) bool { return c.IsCRD() })
	for current := range stages {
		if current == roles {
			if err := cluster.Each(ctx, writes, func(w *write) error { return a.checkLate(ctx, w, pending) }); err != nil {
				return err
			}
		}
		batch := slices.DeleteFunc(slices.Clone(writes), func(w *write) bool { return stageOf(w.ID) != current })
		err := cluster.Each(ctx, batch, func(w *write) error {
			if current == definitions && a.spec.Helm() {
				return a.writeDefinition(ctx, w)
			}
			return a.write(ctx, w)
		})
		if err != nil {
			return err
		}
		if current != definitions {
			continue
		}
		for _, w := range batch {
			if err := a.waiter.awaitType(ctx, w.ID); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkLate repeats the failed dry run of a new object, now that its Namespace and CRD exist and the pre hooks have run. An
// invalid or forbidden object then stops the release before any role or ordinary object is changed. pending are the changes of its batch,
// without the CRDs.
func (a *applier) checkLate(ctx context.Context, w *write, pending []diff.Change) error {
	if w.dryRunErr == nil || w.live != nil || stageOf(w.ID) < roles {
		return nil
	}
	o := w.object
	o.ID = a.cluster.WithNamespace(o.ID, "")
	return schemaReload.Do(ctx, func() error {
		_, err := a.resolver.DryRun(ctx, a.manager, o.Body(), nil, managed.Takeover{})
		refusal := a.judge.Decide(ctx, judge.Write{ID: o.ID, Body: o.Body(), Err: err}, pending, judge.Stays).Refusal
		switch {
		case refusal == nil, cluster.IsDenied(err):
			return nil // it succeeded, or failed for a reason that the real apply will report if it persists
		case w.redefined:
			return retry.Transient(refusal)
		}
		return refusal
	})
}

// terminationGrace is how long a release waits for a declared object that something else is deleting.
const terminationGrace = 30 * time.Second

// schemaReload is the retry policy for an object whose CRD was just changed. The server goes on validating against the previous
// schema for a moment.
var schemaReload = retry.Policy{Attempts: 7, Delay: 100 * time.Millisecond, MaxDelay: 2 * time.Second}

// write executes one planned write, and logs it if it changes the object.
func (a *applier) write(ctx context.Context, w *write) error {
	if err := a.prepareLive(ctx, w); err != nil {
		return err
	}
	err := schemaReload.Do(ctx, func() error {
		_, err := a.apply(ctx, w.object, w.force)
		if w.redefined && (cluster.IsInvalid(err) || apierrors.IsNotFound(err)) {
			return retry.Transient(err)
		}
		return err
	})
	if err != nil {
		return err
	}
	if w.Action != diff.None {
		a.out.Log("applied %s", w.ID)
		a.changed(w.Resource())
	}
	return nil
}

// prepareLive gets the live object ready for the apply. It deletes an object that is to be replaced, waits for a terminating one
// to disappear, or takes over fields.
func (a *applier) prepareLive(ctx context.Context, w *write) error {
	switch {
	case w.Action == diff.Replace:
		if err := a.cluster.Delete(ctx, w.live, replacePropagation(w.ID)); err != nil {
			return err
		}
		return a.waiter.awaitGone(ctx, w.live, a.waiter.timeout)
	case w.live != nil && terminating(w.live):
		return a.waiter.awaitGone(ctx, w.live, min(a.waiter.timeout, terminationGrace))
	case w.takeover.Needed():
		if err := w.takeover.Execute(ctx, a.cluster, w.ID); err != nil {
			return cluster.Error("take over the fields of "+w.String(), err)
		}
	}
	return nil
}

// replacePropagation returns the propagation policy for deleting an object that is replaced. The dependents of a StatefulSet can
// include volume claims, so they are orphaned and the new StatefulSet adopts them.
func replacePropagation(id manifest.ID) metav1.DeletionPropagation {
	if id.Is("apps", "StatefulSet") {
		return metav1.DeletePropagationOrphan
	}
	return metav1.DeletePropagationBackground
}

// apply sends one manifest and remembers the result. force overrides conflicts whatever the Unit's settings are.
func (a *applier) apply(ctx context.Context, o manifest.Object, force bool) (*unstructured.Unstructured, error) {
	planned := o.Key()
	// Planning took a type that did not exist yet for namespaced. Remove the namespace if the type has turned out to have none.
	o.ID = a.cluster.WithNamespace(o.ID, "")
	result, err := a.resolver.Apply(ctx, o.Body(), metav1.ApplyOptions{FieldManager: a.manager, Force: force || a.spec.Delivery.ForceConflicts})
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
