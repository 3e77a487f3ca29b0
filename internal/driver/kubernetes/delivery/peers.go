package delivery

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/config"
)

// peers finds out which objects the environment's other Units need. When in doubt, it assumes that a Unit uses this cluster and
// any namespace, which can only prevent deletions.
type peers struct {
	// unit, spec and manager describe the Unit that asks. cluster is nil in an offline plan.
	unit     driver.Unit
	spec     *config.Spec
	manager  string
	options  Options
	cluster  *cluster.Cluster
	identity cluster.Identity

	ownership driver.Ownership
	all       []*peer

	mu        sync.Mutex
	locations map[string]location // by kubeconfig context
}

// A peer is another Unit of the environment, with its decoded spec and the IDs of the objects that it declares.
type peer struct {
	driver.Peer
	spec    config.Spec
	manager string
	// purging is set if the Unit is marked for deletion and will delete its objects.
	purging bool
	ids     []manifest.ID
	objects func() (manifest.Objects, error)
}

// A location says whether a Unit delivers to this cluster, and to which default namespace ("" if unknown).
type location struct {
	here      bool
	namespace string
}

// load reads the current desired state.
func (ps *peers) load(ctx context.Context) (err error) {
	ps.all = nil
	ps.locations = map[string]location{}
	if ps.unit.Ownership != nil {
		if ps.ownership, err = ps.unit.Ownership(ctx); err != nil {
			return err
		}
	}
	for _, unit := range ps.ownership.Peers {
		p := &peer{Peer: unit, spec: config.Decode(unit.Spec), manager: fieldManager(ps.unit.Environment, unit.Name)}
		p.purging = p.Deleting && !p.spec.External() && p.spec.Delivery.DeletionPolicy.Or(ps.options.DeleteByDefault) == resource.DeleteResources
		p.ids = p.spec.Materialization.Metadata.Inventory
		if err := manifest.CheckInventory(p.ids); err != nil {
			return fmt.Errorf("Unit %s: %w", unit.Name, err)
		}
		p.objects = sync.OnceValues(func() (manifest.Objects, error) {
			files, err := unit.Payload()
			if err != nil {
				return nil, err
			}
			return manifest.Read(files)
		})
		ps.all = append(ps.all, p)
	}
	return nil
}

// declaring returns the Units that need an object.
func (ps *peers) declaring(ctx context.Context, key manifest.Key) []*peer {
	return slices.DeleteFunc(slices.Clone(ps.all), func(p *peer) bool { return p.purging || !ps.declares(ctx, p, key) })
}

func (ps *peers) declares(ctx context.Context, p *peer, key manifest.Key) bool {
	return slices.ContainsFunc(p.ids, func(id manifest.ID) bool {
		return id.Name == key.Name && id.Key().GroupKind == key.GroupKind && ps.mayBeIn(ctx, p, id, key.Namespace)
	})
}

// mayBeIn reports whether a peer's object may be in this cluster and namespace. The namespace "" matches all.
func (ps *peers) mayBeIn(ctx context.Context, p *peer, id manifest.ID, namespace string) bool {
	if namespace != "" && id.Namespace != "" && id.Namespace != namespace {
		return false
	}
	at := ps.locate(ctx, p)
	return at.here && (namespace == "" || cmp.Or(id.Namespace, at.namespace, namespace) == namespace)
}

// inside returns the Units that need objects in a Namespace, or of the type that a CRD defines.
func (ps *peers) inside(ctx context.Context, container *unstructured.Unstructured) []*peer {
	return slices.DeleteFunc(slices.Clone(ps.all), func(p *peer) bool {
		if p.purging && !p.hasDeleteHooks() {
			return true
		}
		return !slices.ContainsFunc(p.ids, func(id manifest.ID) bool { return ps.mayContain(ctx, container, p, id) })
	})
}

// mayContain reports whether deleting a Namespace or CRD may delete one of a peer's objects.
func (ps *peers) mayContain(ctx context.Context, container *unstructured.Unstructured, p *peer, id manifest.ID) bool {
	if manifest.IDOf(container).IsCRD() {
		return id.Key().GroupKind == manifest.DefinedKind(container) && ps.locate(ctx, p).here
	}
	namespaced := id.Namespace != "" // the scope of a type is unknown offline
	if ps.cluster != nil {
		namespaced = ps.cluster.WithNamespace(id, container.GetName()).Namespace != ""
	}
	return namespaced && ps.mayBeIn(ctx, p, id, container.GetName())
}

// unrendered returns the Units that still wait to be rendered, and to which an object may therefore have moved. Only Units of the
// same Stack count, or other direct Units for a direct Unit: one stuck preview must not stop the pruning of all others.
func (ps *peers) unrendered(ctx context.Context) []*peer {
	stack := path.Dir(ps.unit.QualifiedName)
	return slices.DeleteFunc(slices.Clone(ps.all), func(p *peer) bool {
		waitingSibling := p.Waiting && !p.Deleting && path.Dir(p.Name) == stack
		return !waitingSibling || !ps.locate(ctx, p).here
	})
}

// unpredictable reports whether the same change includes Units whose effect on the cluster is unknown.
func (ps *peers) unpredictable() bool {
	return len(ps.ownership.Pending) > 0 || slices.ContainsFunc(ps.all, func(p *peer) bool { return p.Waiting })
}

// gaveUp reports whether a field manager is a Unit of this environment that no longer delivers an object.
func (ps *peers) gaveUp(ctx context.Context, manager string, key manifest.Key) bool {
	p := ps.byManager(manager)
	return ps.retired(manager) || (p != nil && !ps.declares(ctx, p, key))
}

// retired reports whether a field manager is a Unit of this environment that is deleted or marked for deletion.
func (ps *peers) retired(manager string) bool {
	if p := ps.byManager(manager); p != nil {
		return p.Deleting
	}
	name, ours := strings.CutPrefix(manager, fieldManager(ps.unit.Environment, ""))
	return ours && ps.ownership.Deleted != nil && ps.ownership.Deleted(name)
}

func (ps *peers) byManager(manager string) *peer {
	if i := slices.IndexFunc(ps.all, func(p *peer) bool { return p.manager == manager }); i >= 0 {
		return ps.all[i]
	}
	return nil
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

// hasDeleteHooks reports whether the Unit has delete hooks, for which its teardown may still need its Namespace and CRDs. An
// unreadable payload counts as having some.
func (p *peer) hasDeleteHooks() bool {
	objects, err := p.objects()
	_, hooks := split(&p.spec, objects)
	return err != nil || len(hooks.In(manifest.PreDelete, manifest.PostDelete)) > 0
}

// definition returns the Unit's CustomResourceDefinition for a type.
func (p *peer) definition(kind schema.GroupKind) (manifest.Object, bool) {
	if p.Deleting || !slices.ContainsFunc(p.ids, manifest.ID.IsCRD) {
		return manifest.Object{}, false
	}
	objects, _ := p.objects() // an unreadable payload fails that Unit's own plan
	for _, o := range objects {
		if o.IsCRD() && manifest.DefinedKind(o.Content) == kind {
			return o, true
		}
	}
	return manifest.Object{}, false
}

func namesOf(units []*peer) []string {
	names := make([]string, len(units))
	for i, p := range units {
		names[i] = p.Name
	}
	return names
}

// foreignUnit returns the field manager of a Unit that may want an object although no peer declares it: a Unit of another
// environment or repository, or one that orphaned the object.
func (ps *peers) foreignUnit(o metav1.Object, except ...string) string {
	for _, manager := range managed.Appliers(o) {
		if manager == ps.manager || !strings.HasPrefix(manager, managed.UnitPrefix) || slices.Contains(except, manager) {
			continue
		}
		if p := ps.byManager(manager); p == nil || (!p.purging && !p.spec.Delivery.Prune) {
			return manager
		}
	}
	return ""
}
