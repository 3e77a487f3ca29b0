package delivery

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// Teardown follows the Unit's deletion policy and returns the number of deleted objects.
func (d *Delivery) Teardown(ctx context.Context) (deleted int, err error) {
	switch d.spec.Delivery.DeletionPolicy.Or(d.options.DeleteByDefault) {
	case resource.OrphanResources:
		d.out.Log("the objects stay, since delivery.deletionPolicy is orphan")
		return 0, nil
	case resource.DeleteManually:
		return 0, driver.ErrUnsupported
	}
	set, err := d.planTeardown(ctx)
	if err != nil {
		return 0, err
	}
	if waiting := d.peers.unrendered(ctx); len(waiting) > 0 && slices.ContainsFunc(set.removals, deletes) {
		return 0, fmt.Errorf("%w until Unit %s is rendered, which may take over its objects", driver.ErrPostponed, abridge(namesOf(waiting)))
	}
	if err := d.uninstall(ctx, set); err != nil {
		return 0, err
	}
	return diff.Count(set.changes()).Destroy, nil
}

// PlanTeardown previews Teardown. Without a deletion policy it shows the deletions, because the job that runs the teardown
// may enable them although the job that plans does not.
func (d *Delivery) PlanTeardown(ctx context.Context) (driver.Plan, error) {
	if policy := d.spec.Delivery.DeletionPolicy.Or(true); policy != resource.DeleteResources {
		changes := diff.Manifests(d.payload.objects, nil)
		for i := range changes {
			changes[i].Action = diff.Forget
			changes[i].Notes = []string{"it stays, since delivery.deletionPolicy is " + string(policy)}
		}
		return d.propose(ctx, changes)
	}
	if d.spec.External() {
		return d.planTeardownOffline(ctx)
	}
	if d.spec.Delivery.DeletionPolicy.Or(d.options.DeleteByDefault) != resource.DeleteResources {
		d.out.Warn("the Unit has no delivery.deletionPolicy, so its deletion waits unless the run sets GITOPSCTR_DELETE_OBJECTS=true")
	}
	set, err := d.planTeardown(ctx)
	if err != nil {
		if ctx.Err() != nil || errors.As(err, new(*rejectedError)) {
			return driver.Plan{}, err
		}
		d.out.Warn("the cluster was not asked, so this lists the manifests only: %v", err)
		return d.planTeardownOffline(ctx)
	}
	return d.propose(ctx, set.changes())
}

// planTeardownOffline plans the removal of the payload's manifests without a cluster.
func (d *Delivery) planTeardownOffline(ctx context.Context) (driver.Plan, error) {
	d.spec.Delivery.Prune = true
	return d.compareManifests(ctx, d.unit.Payload, nil)
}

// planTeardown computes the changeSet of a Teardown.
func (d *Delivery) planTeardown(ctx context.Context) (*changeSet, error) {
	if err := d.connect(ctx); err != nil {
		return nil, err
	}
	if d.history.elsewhere {
		return nil, &rejectedError{error: &driver.Error{Op: "delete the objects", Pointer: "/delivery/kubeContext",
			Detail:   "context " + d.spec.Delivery.ClusterName() + " points at a different cluster than the last delivery",
			Remedies: remedy.ForUnit(remedy.ConfirmTeardown),
			Fix:      "run with the kubeconfig of that cluster, unless it is gone"}}
	}
	deployed := d.history.digest != "" || d.history.markers[hooksStarted]
	// Add the payload's objects to the history. An older gitopsctr may have created them in a failed run, of which it kept no record.
	for _, o := range d.payload.all() {
		d.history.remember(record{id: o.ID})
	}
	d.spec.Delivery.Prune = true
	removals, err := d.pruner.planRemovals(ctx, d.history.owned, false)
	if err != nil {
		return nil, err
	}
	d.warnAboutIdleHeirs(ctx, removals)
	set := &changeSet{removals: removals}
	continued := d.peerContinuesRelease(ctx)
	if !deployed || continued {
		return set, d.planLosses(ctx, set)
	}
	if !d.history.markers[preDeleteDone] {
		set.preHooks = d.runnable(ctx, d.planHooks(manifest.PreDelete))
	}
	set.postHooks = d.runnable(ctx, d.planHooks(manifest.PostDelete))
	return set, d.planLosses(ctx, set)
}

// peerContinuesRelease reports whether another Unit deploys the same chart release to this cluster, as after a rename. The release
// then lives on, so its delete hooks must not run.
func (d *Delivery) peerContinuesRelease(ctx context.Context) bool {
	if !d.spec.Helm() {
		return false
	}
	ours := d.spec.Materialize
	return slices.ContainsFunc(d.peers.all, func(p *peer) bool {
		theirs := p.spec.Materialize
		sameRelease := theirs.ReleaseName == ours.ReleaseName && theirs.Namespace == ours.Namespace
		return !p.Deleting && sameRelease && d.peers.locate(ctx, p).here
	})
}

// runnable drops the hooks whose Namespace is gone, as it is when a teardown was interrupted at its end.
func (d *Delivery) runnable(ctx context.Context, hooks []hookRun) []hookRun {
	return slices.DeleteFunc(hooks, func(h hookRun) bool {
		err := d.cluster.ValidateNew(ctx, h.object.Body(), false)
		gone := cluster.IsNamespaceMissing(err) || apierrors.HasStatusCause(err, "NamespaceTerminating")
		if gone {
			d.out.Warn("the %s hook %s is skipped, since its Namespace is deleted", h.phase, h.ID)
		}
		return gone
	})
}

// uninstall executes the changeSet of a Teardown.
func (d *Delivery) uninstall(ctx context.Context, set *changeSet) error {
	const step = "delete the objects"
	if err := d.begin(ctx, step, set); err != nil {
		return err
	}
	if err := d.hookRunner.runHooks(ctx, set.preHooks); err != nil {
		return err
	}
	// Record that the hooks are done. A run that resumes the teardown could not repeat them once the objects that they use are gone.
	if len(set.preHooks) > 0 {
		done := driver.Change{Step: step, Planned: diff.Count(set.changes()), Inventory: []string{d.history.attemptEntry(string(preDeleteDone))}}
		if err := d.unit.BeginChange(ctx, done); err != nil {
			return err
		}
	}
	custom, regular, last := d.deletionOrder(set.removals)
	for _, batch := range [][]*removal{custom, regular} {
		if err := d.pruner.removeAndWait(ctx, batch); err != nil {
			return err
		}
	}
	if err := d.hookRunner.runHooks(ctx, set.postHooks); err != nil {
		return err
	}
	for _, h := range slices.Concat(set.preHooks, set.postHooks) { // also delete the objects that the delete hooks have created
		if !d.payload.outlivesRelease(h.object) && !slices.ContainsFunc(last, func(r *removal) bool { return r.Key() == h.Key() }) {
			last = append(last, &removal{Change: diff.Change{ID: h.ID, Before: d.applier.applied[h.Key()]}, decision: pruneDecision{action: diff.Destroy}})
		}
	}
	return d.pruner.removeAndWait(ctx, last)
}

// deletionOrder divides the removals of a teardown into three batches. Custom resources go first, while the operator that handles
// their finalizers still runs. Namespaces, CRDs and the objects of hooks go last, because post-delete hooks may need them.
func (d *Delivery) deletionOrder(removals []*removal) (custom, regular, last []*removal) {
	for _, r := range removals {
		group := r.Key().Group
		isSameObject := func(hook manifest.Object) bool { return hook.Key() == r.Key() }
		definesGroup := func(o manifest.Object) bool { return o.IsCRD() && manifest.DefinedKind(o.Content).Group == group }
		switch {
		case r.Cascades() || slices.ContainsFunc(d.payload.hooks, isSameObject):
			last = append(last, r)
		case slices.ContainsFunc(d.payload.objects, definesGroup):
			custom = append(custom, r)
		default:
			regular = append(regular, r)
		}
	}
	return custom, regular, last
}
