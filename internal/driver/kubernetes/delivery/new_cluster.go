package delivery

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/generated"
)

// open returns the Unit's cluster without contacting it.
func (d *Delivery) open() (*cluster.Cluster, error) {
	if d.spec.Delivery.Cluster != nil {
		return d.options.Clusters.Open(d.unit, config.ClusterPointer)
	}
	return d.options.Clusters.Connect(d.spec.Delivery.KubeContext, "/delivery/kubeContext")
}

// clusterMayChange reports whether another Unit of a plan may create or replace the cluster.
func (d *Delivery) clusterMayChange() bool { return cluster.MayChange(d.unit, config.ClusterPointer) }

// forNewCluster adapts the resources of a review for a Unit with delivery.cluster, whose cluster may not exist when it is planned.
// Without a server, the defaults of new objects are unknown. So the first delivery to a cluster is reviewed by its manifests as
// they are written. A plan lists those too if the cluster may be replaced.
func (d *Delivery) forNewCluster(resources []changeset.Resource) ([]changeset.Resource, error) {
	if d.spec.Delivery.Cluster == nil || d.unit.DeletionGeneration != 0 {
		return resources, nil
	}
	firstDelivery := d.unit.Previous == nil || (d.history != nil && d.history.digest == "")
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
