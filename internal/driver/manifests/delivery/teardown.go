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

const teardownStep = "delete the objects"

// Teardown follows the Unit's deletion policy and returns the number of deleted objects.
func (d *Delivery) Teardown(ctx context.Context) (deleted int, err error) {
	switch d.spec.Delivery.DeletionPolicy.Or(d.options.DeleteByDefault) {
	case resource.OrphanResources:
		d.out.Log("the objects stay, since delivery.deletionPolicy is orphan")
		return 0, nil
	case resource.DeleteManually:
		return 0, driver.ErrUnsupported
	}
	to, set, err := d.planTeardown(ctx)
	if err != nil {
		return 0, err
	}
	if waiting := to.peers.unrendered(ctx); len(waiting) > 0 && slices.ContainsFunc(set.removals, deletes) {
		return 0, fmt.Errorf("%w until Unit %s is rendered, which may take over its objects", driver.ErrPostponed, abridge(namesOf(waiting)))
	}
	run, err := to.begin(ctx, teardownStep, set)
	if err != nil {
		return 0, err
	}
	if err := run.uninstall(ctx, set); err != nil {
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
		return d.offline().propose(ctx, changes, findings{})
	}
	if d.spec.External() {
		return d.withPruning().offline().compareManifests(ctx, d.unit.Payload, nil, findings{})
	}
	if d.spec.Delivery.DeletionPolicy.Or(d.options.DeleteByDefault) != resource.DeleteResources {
		d.out.Warn("the Unit has no delivery.deletionPolicy, so its deletion waits unless the run sets GITOPSCTR_DELETE_OBJECTS=true")
	}
	to, set, err := d.planTeardown(ctx)
	if err != nil {
		if ctx.Err() != nil || errors.As(err, new(*rejectedError)) {
			return driver.Plan{}, err
		}
		d.out.Warn("the cluster was not asked, so this lists the manifests only: %v", err)
		return to.compareManifests(ctx, d.unit.Payload, nil, findings{})
	}
	return to.propose(ctx, set.changes(), findings{})
}

// withPruning returns the delivery with delivery.prune set, because that setting does not limit a teardown.
func (d *Delivery) withPruning() *Delivery {
	next, spec := *d, *d.spec
	spec.Delivery.Prune = true
	next.spec = &spec
	return &next
}

// planTeardown connects and plans a teardown. It returns the destination also with an error, for the fallback of a plan.
func (d *Delivery) planTeardown(ctx context.Context) (*destination, *changeSet, error) {
	to, err := d.withPruning().connect(ctx)
	if err != nil {
		return to, nil, err
	}
	if to.history.elsewhere {
		return to, nil, &rejectedError{error: &driver.Error{Op: teardownStep, Pointer: "/delivery/kubeContext",
			Detail:   "context " + d.spec.Delivery.ClusterName() + " points at a different cluster than the last delivery",
			Remedies: remedy.ForUnit(remedy.ConfirmTeardown),
			Fix:      "run with the kubeconfig of that cluster, unless it is gone"}}
	}
	// Add the payload's objects to the history. An older gitopsctr may have created them in a failed run, of which it kept no record.
	for _, o := range to.payload.all() {
		to.history.remember(record{id: o.ID})
	}
	set, err := to.newPlanner(ctx, forApply, to.payload.objects).teardownChanges(ctx)
	return to, set, err
}

// teardownChanges returns the changeSet of a teardown.
func (pl *planner) teardownChanges(ctx context.Context) (*changeSet, error) {
	removals, err := pl.pruner().planRemovals(ctx, pl.history.owned, false)
	if err != nil {
		return nil, err
	}
	pl.warnAboutIdleHeirs(ctx, removals)
	set := &changeSet{removals: removals, previewer: pl.previewer}
	deployed := pl.history.digest != "" || pl.history.markers[hooksStarted]
	if pl.peerContinuesRelease(ctx) || !deployed {
		return set, pl.planLosses(ctx, set)
	}
	if !pl.history.markers[preDeleteDone] {
		set.preHooks = pl.runnable(ctx, pl.planHooks(set, manifest.PreDelete))
	}
	set.postHooks = pl.runnable(ctx, pl.planHooks(set, manifest.PostDelete))
	return set, pl.planLosses(ctx, set)
}

// peerContinuesRelease reports whether another Unit deploys the same chart release to this cluster, as after a rename. The release
// then lives on, so its delete hooks must not run.
func (pl *planner) peerContinuesRelease(ctx context.Context) bool {
	if !pl.spec.Helm() {
		return false
	}
	ours := pl.spec.Materialize
	return slices.ContainsFunc(pl.peers.all, func(p *peer) bool {
		theirs := p.spec.Materialize
		sameRelease := theirs.ReleaseName == ours.ReleaseName && theirs.Namespace == ours.Namespace
		return !p.Deleting && sameRelease && pl.peers.locate(ctx, p).here
	})
}

// runnable drops the hooks whose Namespace is gone, as it is when a teardown was interrupted at its end.
func (pl *planner) runnable(ctx context.Context, hooks []hookRun) []hookRun {
	return slices.DeleteFunc(hooks, func(h hookRun) bool {
		err := pl.cluster.ValidateNew(ctx, h.object.Body(), false)
		gone := cluster.IsNamespaceMissing(err) || apierrors.HasStatusCause(err, "NamespaceTerminating")
		if gone {
			pl.out.Warn("the %s hook %s is skipped, since its Namespace is deleted", h.phase, h.ID)
		}
		return gone
	})
}

// uninstall executes the changeSet of a Teardown.
func (d *deployer) uninstall(ctx context.Context, set *changeSet) error {
	if err := d.applier.runHooks(ctx, set.preHooks); err != nil {
		return err
	}
	// Record that the hooks are done. A run that resumes the teardown could not repeat them once the objects that they use are gone.
	if len(set.preHooks) > 0 {
		done := driver.Change{Step: teardownStep, Planned: diff.Count(set.changes()), Inventory: []string{d.history.attemptEntry(string(preDeleteDone))}}
		if err := d.unit.BeginChange(ctx, done); err != nil {
			return err
		}
	}
	custom, regular, last := d.deletionOrder(set.removals)
	for _, batch := range [][]*removal{custom, regular} {
		if err := d.removeAndWait(ctx, batch); err != nil {
			return err
		}
	}
	if err := d.applier.runHooks(ctx, set.postHooks); err != nil {
		return err
	}
	for _, h := range slices.Concat(set.preHooks, set.postHooks) { // also delete the objects that the delete hooks have created
		if !d.payload.outlivesRelease(h.object) && !slices.ContainsFunc(last, func(r *removal) bool { return r.Key() == h.Key() }) {
			last = append(last, &removal{Change: diff.Change{ID: h.ID, Before: d.applier.applied[h.Key()]}, decision: pruneDecision{action: diff.Destroy}})
		}
	}
	return d.removeAndWait(ctx, last)
}

// deletionOrder divides the removals of a teardown into three batches. Custom resources go first, while the operator that handles
// their finalizers still runs. Namespaces, CRDs and the objects of hooks go last, because post-delete hooks may need them.
func (d *deployer) deletionOrder(removals []*removal) (custom, regular, last []*removal) {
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
