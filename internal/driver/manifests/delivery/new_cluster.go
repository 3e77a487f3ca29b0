package delivery

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/generated"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// open returns the Unit's cluster without contacting it.
func (d *Delivery) open() (*cluster.Cluster, error) {
	if d.spec.Delivery.Cluster != nil {
		return d.options.Clusters.Open(d.unit, unitspec.ClusterPointer)
	}
	return d.options.Clusters.Connect(d.spec.Delivery.KubeContext, "/delivery/kubeContext")
}

// clusterMayChange reports whether another Unit of a plan may create or replace the cluster.
func (d *Delivery) clusterMayChange() bool { return cluster.MayChange(d.unit, unitspec.ClusterPointer) }

// forNewCluster adapts the resources of a review so that a plan made before the cluster exists matches the first delivery to it.
// That concerns Units with delivery.cluster, whose address may be an output of another Unit.
//
// A review normally compares the results of dry runs, which such a plan cannot send. So for a first delivery, the creations are
// replaced with the manifests as they are written, in the plan and in the apply. If another Unit may replace an existing cluster,
// the plan lists those manifests in addition to its changes, so that the apply may do either.
func (d *destination) forNewCluster(resources []changeset.Resource) ([]changeset.Resource, error) {
	if d.spec.Delivery.Cluster == nil || d.unit.DeletionGeneration != 0 { // a teardown creates nothing
		return resources, nil
	}
	firstDelivery := d.unit.Previous.Result == nil || (d.history != nil && d.history.digest == "")
	if !firstDelivery && !d.clusterMayChange() {
		return resources, nil
	}
	if firstDelivery {
		resources = slices.DeleteFunc(resources, func(r changeset.Resource) bool { return r.Action == changeset.Create })
	}
	objects, err := d.deployable(d.unit.Payload)
	if err != nil {
		return nil, err
	}
	changes := make([]diff.Change, len(objects))
	marked := make([]*diff.Change, len(objects))
	for i, o := range objects {
		c := diff.Between(o.ID, nil, o.Body())
		if fields := d.payload.generated[o.Location]; len(fields) > 0 {
			c.After = generated.Mask(o, fields, nil, c.After)
			c.Name = c.After.GetName()
		}
		changes[i], marked[i] = c, &changes[i]
	}
	diff.MarkUnknown(marked, d.placeholders())
	written, err := diff.Proposal(changes)
	return append(resources, written.Resources...), err
}
