// Package deployers finds out who else deploys an object: another Unit of the environment, or a Helm release. The Helm and Kubernetes
// drivers ask it before they delete an object or take one over. It only reads.
package deployers

import (
	"sync"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
)

// A Finder answers for one Unit in one cluster, and caches Helm's records. It is safe for concurrent use.
type Finder struct {
	unit     driver.Unit
	cluster  *cluster.Cluster
	identity cluster.Identity

	mu      sync.Mutex
	records map[string]func() ([]*release.Release, error) // by namespace and selector
}

// New returns the Finder of one operation.
func New(u driver.Unit, c *cluster.Cluster, identity cluster.Identity) *Finder {
	return &Finder{unit: u, cluster: c, identity: identity, records: map[string]func() ([]*release.Release, error){}}
}

// Neighbors returns the other Units that deploy Kubernetes objects.
func (f *Finder) Neighbors() []driver.Neighbor {
	all, _ := f.unit.Neighborhood.Neighbors()
	return all
}
