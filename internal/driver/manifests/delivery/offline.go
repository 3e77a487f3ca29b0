package delivery

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/loss"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/stale"
)

// PlanOffline compares the payload with the published one, without contacting a cluster.
func (d *Delivery) PlanOffline(ctx context.Context) (driver.Plan, error) {
	return d.offline().compareWithPublished(ctx, findings{})
}

// compareWithPublished is PlanOffline with the findings of a plan that has failed.
func (d *destination) compareWithPublished(ctx context.Context, found findings) (driver.Plan, error) {
	if previous := previousDelivery(ctx, d.unit); previous.ClusterName() != "" && !d.spec.External() {
		if previous.Namespace != d.spec.Delivery.Namespace {
			d.out.Warn("delivery.namespace changes, so objects without a namespace may be created again and the old ones pruned")
		}
		if previous.ClusterName() != d.spec.Delivery.ClusterName() {
			field := "delivery.kubeContext"
			if d.spec.Delivery.Cluster != nil {
				field = "delivery.cluster"
			}
			d.out.Warn("%s changes, so all objects may be created in another cluster", field)
		}
	}
	return d.compareManifests(ctx, d.unit.Published, d.unit.Payload, found)
}

// compareManifests plans the change from one payload to another without a cluster. Either payload may be nil.
func (d *destination) compareManifests(ctx context.Context, before, after map[string][]byte, found findings) (driver.Plan, error) {
	d = &destination{Delivery: d.Delivery, peers: d.newPeers(nil, ""), cluster: d.cluster, history: d.history} // locate no peer online
	if err := d.peers.load(ctx); err != nil {
		return driver.Plan{}, err
	}
	old, err := d.deployable(before)
	if err != nil {
		return driver.Plan{}, err
	}
	next, err := d.deployable(after)
	if err != nil {
		return driver.Plan{}, err
	}
	if d.history != nil { // the cluster has listed its types, but refused a later request
		next = append(next, d.missingNamespaces(ctx, next)...)
		d.asApplied(old, cmp.Or(previousDelivery(ctx, d.unit).Namespace, d.spec.Delivery.Namespace))
		d.asApplied(next, d.spec.Delivery.Namespace)
	}
	d.warnAboutSkipped(next)
	old = slices.DeleteFunc(old, d.skips)
	declared := idsOf(next)
	maps.Copy(declared, d.payload.declared)
	d.payload.declared = declared
	changes := d.withoutExcluded(diff.Manifests(old, next), next)
	for i, c := range changes {
		guardedCRD := c.IsCRD() && (d.spec.Helm() || d.unit.Mode.RolledBack)
		switch {
		case d.spec.External(): // the other controller's rules apply
			if d.survivesExternalPruning(c) {
				changes[i].Action, changes[i].Notes = diff.Forget, []string{"it stays, since it has a marker against pruning"}
			}
		case c.Action == diff.Update && guardedCRD:
			changes[i].Notes = []string{"skipped if it would downgrade the live definition"}
		case c.Action == diff.Update && d.spec.Delivery.Recreate:
			changes[i].Notes = []string{"replaced instead if a changed field is immutable"}
		case c.Action == diff.Destroy:
			v := d.pruner().judgeDeclarations(ctx, c.ID, c.Before, d.spec.Delivery.Prune)
			if slices.ContainsFunc(old, func(o manifest.Object) bool { return o.ID == c.ID && d.payload.outlivesRelease(o) }) {
				v = keep("Helm does not delete it either")
			}
			r := removal{Change: c}
			r.decide(v)
			changes[i] = r.Change
		}
	}
	if !d.spec.External() {
		changes = loss.WithoutCluster(ctx, changes)
	}
	d.out.WarnAll(stale.Warnings(d.unit, next, changes)...)
	return d.propose(ctx, changes, found)
}

// survivesExternalPruning reports whether the other controller keeps an object that leaves the manifests of a release. Which controller
// that is, is known only with an observer.
func (d *Delivery) survivesExternalPruning(c diff.Change) bool {
	if c.Action != diff.Destroy || d.unit.DeletionGeneration != 0 {
		return false
	}
	return manifest.ArgoCDKeeps(c.Before) || (d.spec.Delivery.Observer == nil && manifest.FluxKeeps(c.Before))
}

// asApplied gives objects the namespaces and the form in which a deployment applies them, so that a review can compare the two.
func (d *destination) asApplied(objects manifest.Objects, namespace string) {
	for i := range objects {
		o := &objects[i]
		o.ID = d.cluster.WithNamespace(o.ID, cmp.Or(namespace, d.cluster.Namespace))
		o.Content = o.Body()
	}
}

// deployable returns the objects and hooks that a release of a payload creates.
func (d *Delivery) deployable(files map[string][]byte) (manifest.Objects, error) {
	all, err := manifest.Read(files)
	regular, hooks := split(d.spec, all)
	return append(regular, hooks.In(manifest.PreInstall, manifest.PostInstall, manifest.PreUpgrade, manifest.PostUpgrade)...), err
}
