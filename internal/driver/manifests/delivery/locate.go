package delivery

import (
	"cmp"
	"context"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
)

// A location says whether a Unit delivers to this cluster, and to which default namespace ("" if unknown).
type location struct {
	here      bool
	namespace string
}

// locate finds out whether a peer delivers to this cluster, and to which default namespace.
func (ps *peers) locate(ctx context.Context, p *peer) location {
	at := location{here: true}
	if p.spec.Kubeconfig() == ps.spec.Kubeconfig() {
		at = ps.locateContext(ctx, p.spec.Delivery.KubeContext)
	}
	// Without access to the Unit's context, its last delivery shows which cluster it uses.
	deliveredDirectly := p.Location != "" && !p.spec.External()
	if at.namespace == "" && deliveredDirectly && ps.cluster != nil {
		at.here = ps.identity.Same(cluster.Identity(p.Location))
	}
	at.namespace = cmp.Or(p.spec.Delivery.Namespace, at.namespace)
	return at
}

// hasDeliveredHere reports whether a peer's last delivery is known to have gone to this cluster.
func (ps *peers) hasDeliveredHere(p *peer) bool {
	return p.Location != "" && !p.spec.External() && ps.identity.Same(cluster.Identity(p.Location))
}

// identifyTimeout bounds the request that identifies another context's cluster.
const identifyTimeout = 15 * time.Second

// locateContext finds out whether a kubeconfig context points at this cluster. It caches the answers that need a request.
func (ps *peers) locateContext(ctx context.Context, name string) location {
	switch {
	case name == "":
		return location{here: true}
	case ps.cluster == nil: // offline, another context counts as another cluster, so the plan may show too many deletions
		return location{here: name == ps.spec.Delivery.KubeContext}
	case name == ps.spec.Delivery.KubeContext:
		return location{here: true, namespace: ps.cluster.Namespace}
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if at, known := ps.locations[name]; known {
		return at
	}
	ps.locations[name] = ps.identifyContext(ctx, name)
	return ps.locations[name]
}

// identifyContext asks a context's cluster for its identity. If that fails, it assumes that the cluster is this one.
func (ps *peers) identifyContext(ctx context.Context, name string) location {
	other, err := ps.options.Clusters.Connect(name, "")
	if err != nil {
		return location{here: true}
	}
	ctx, cancel := context.WithTimeout(ctx, identifyTimeout)
	defer cancel()
	identity, err := other.Identify(ctx)
	if err != nil {
		return location{here: true}
	}
	return location{here: identity.Same(ps.identity), namespace: other.Namespace}
}
