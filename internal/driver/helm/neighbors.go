package helm

import (
	"slices"
	"strings"
	"sync"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/helm/helmclient"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Login implements driver.Adopter.
func (*Driver) Login(spec *document.Node) *document.Node {
	return cluster.OwnLogin(spec, clusterPointer)
}

// release returns the name of the Unit's release.
func (s spec) release() deployers.Release {
	return deployers.Release{Namespace: s.Namespace, Name: s.ReleaseName}
}

// otherRelease returns the release that an object's annotations name. found is false if they name none, or the Unit's own.
func (s spec) otherRelease(live *unstructured.Unstructured) (other deployers.Release, found bool) {
	other, found = deployers.ReleaseOf(live)
	return other, found && other != s.release()
}

// newOwner describes the release or KubernetesManifests Unit that has taken an object over, or returns "".
func (s spec) newOwner(live *unstructured.Unstructured) string {
	if other, found := s.otherRelease(live); found {
		return other.String()
	}
	if s.owns(live) {
		return ""
	}
	for _, manager := range managed.Appliers(live) {
		if strings.HasPrefix(manager, managed.UnitPrefix) {
			return manager
		}
	}
	return ""
}

// neighbors finds out whether other releases contain an object. It reads and caches Helm's release records, because an object's
// annotations name only the release that wrote it last. It is safe for concurrent use.
type neighbors struct {
	*liveRelease

	mu      sync.Mutex
	queries map[helmclient.Query]history
}

// stillHas reports whether a release has an object in its deployed revision or in a later one. A release whose records these
// credentials cannot read is assumed to have it.
func (n *neighbors) stillHas(other deployers.Release, id manifest.ID) (bool, error) {
	revisions, err := n.revisions(helmclient.Query{Release: other})
	if cluster.IsDenied(err) {
		return true, nil
	}
	return slices.ContainsFunc(revisions.live(), func(r *release.Release) bool { return n.has(r, id) }), err
}

// heir returns another release of the namespace that needs an object which this release would delete, or nil. Normally only the
// deployed revisions of other releases count. If rolledBack is set, all their revisions count: the rollback may undo the object's
// move from that release, which needs the object again once it is rolled back too.
func (n *neighbors) heir(id manifest.ID, rolledBack bool) (*deployers.Release, error) {
	query := helmclient.Query{Release: deployers.Release{Namespace: n.spec.Namespace}}
	if !rolledBack {
		query.Status = status.StatusDeployed
	}
	revisions, err := n.revisions(query)
	for _, revision := range revisions {
		if revision.Name != n.spec.ReleaseName && n.has(revision, id) {
			return &deployers.Release{Namespace: revision.Namespace, Name: revision.Name}, nil
		}
	}
	return nil, err
}

// revisions returns the revisions that match a query, from the cache if possible.
func (n *neighbors) revisions(query helmclient.Query) (history, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if revisions, known := n.queries[query]; known {
		return revisions, nil
	}
	revisions, err := n.helm.Revisions(query)
	if err != nil {
		return nil, cluster.Error("read the releases in "+query.Namespace, err)
	}
	n.queries[query] = revisions
	return revisions, nil
}

// has reports whether a revision's manifest contains an object.
func (n *neighbors) has(revision *release.Release, id manifest.ID) bool {
	if !strings.Contains(revision.Manifest, id.Name) { // saves parsing most revisions
		return false
	}
	objects, _ := n.parser.parse(revision.Manifest) // a damaged revision fails its own Unit
	return slices.ContainsFunc(objects, func(obj manifest.Object) bool {
		return n.cluster.WithNamespace(obj.ID, revision.Namespace).Key() == id.Key()
	})
}
