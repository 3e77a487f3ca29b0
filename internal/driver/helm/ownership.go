package helm

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/helm/helmclient"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
)

// An owner identifies a Unit by the values of the two labels of a revision. The zero value means that no Unit owns the release.
type owner struct{ environment, unit string }

// ownerOf converts a Unit's names to label values.
func ownerOf(environment, unit string) owner {
	return owner{deployers.LabelValue(environment), deployers.LabelValue(unit)}
}

func (w owner) String() string {
	return fmt.Sprintf("Unit %s of environment %s", strings.ReplaceAll(w.unit, "_", "/"), w.environment)
}

func (w owner) labels() map[string]string {
	return map[string]string{deployers.EnvironmentLabel: w.environment, deployers.UnitLabel: w.unit}
}

// owner returns the Unit that last changed the release.
func (h history) owner() owner {
	for _, revision := range h {
		if revision.Labels[deployers.UnitLabel] != "" {
			return owner{revision.Labels[deployers.EnvironmentLabel], revision.Labels[deployers.UnitLabel]}
		}
	}
	return owner{}
}

// An ownerGuard keeps two Units from working on one release.
type ownerGuard struct {
	*liveRelease
	unit driver.Unit
}

// check refuses a release that belongs to another Unit, or that another Unit of the environment declares too.
func (g *ownerGuard) check(ctx context.Context) error {
	current := g.history.owner()
	if current == g.self {
		return nil
	}
	refuse := func(detail, fix string) error {
		return &driver.Error{Op: "deploy " + g.spec.String(), Pointer: "/releaseName", Detail: detail, Fix: fix}
	}
	const moved = "give this Unit a release of its own, or set takeOwnership to true once if the release has moved to it"
	ofOtherEnvironment := current.environment != "" && current.environment != g.self.environment
	if ofOtherEnvironment && len(g.history.live()) > 0 && !g.spec.TakeOwnership {
		return refuse("it belongs to "+current.String(), moved)
	}
	peers, err := g.unitsWithSameRelease(ctx)
	for _, peer := range peers {
		switch {
		case g.sameCluster(peer):
			return refuse("Unit "+peer.Name+" declares it too, and each would undo the other's work",
				"give one of them another releaseName or namespace, or delete one; a release that another Unit declares is not uninstalled")
		case current == ownerOf(g.unit.Environment, peer.Name) && !g.spec.TakeOwnership:
			return refuse("it belongs to "+current.String(), moved)
		}
	}
	return err
}

// unitsWithSameRelease returns the environment's other Units with the same release name and namespace, in any cluster.
func (g *ownerGuard) unitsWithSameRelease(ctx context.Context) ([]driver.Neighbor, error) {
	ownership, err := g.unit.Neighborhood.Ownership(ctx)
	return slices.DeleteFunc(slices.Clone(ownership.Peers), func(peer driver.Neighbor) bool {
		theirs := decodeSpec(peer.Spec)
		// The namespace is "" while it is an unresolved reference, and may then turn out to be ours.
		otherNamespace := theirs.Namespace != g.spec.Namespace && theirs.Namespace != ""
		return peer.Deleting || theirs.ReleaseName != g.spec.ReleaseName || otherNamespace
	}), err
}

// sameCluster reports whether the documents alone show that a peer's release is in this cluster and namespace.
func (g *ownerGuard) sameCluster(peer driver.Neighbor) bool {
	theirs := decodeSpec(peer.Spec)
	if theirs.Cluster.Name() != g.spec.Cluster.Name() || theirs.Namespace != g.spec.Namespace {
		return false
	}
	if g.spec.Cluster.KubeContext != "" && !sameKubeconfig(peer.Spec, g.unit.Spec) {
		return false
	}
	return !cluster.MayChange(g.unit, clusterPointer)
}

// sameKubeconfig reports whether two specs have the same setting of KUBECONFIG.
func sameKubeconfig(first, second *document.Node) bool {
	return document.Equal(first.Path("env", "KUBECONFIG"), second.Path("env", "KUBECONFIG")) &&
		document.Equal(first.Path("secretEnv", "KUBECONFIG"), second.Path("secretEnv", "KUBECONFIG"))
}

// claim labels the newest revision as this Unit's. Upgrades do that themselves, but a rollback copies the labels of its target.
func (s *liveRelease) claim() error {
	stored, err := s.helm.Revisions(helmclient.Query{Release: s.spec.release()})
	revisions := history(stored)
	if err != nil || len(revisions) == 0 || revisions.owner() == s.self {
		return err
	}
	maps.Copy(revisions.last().Labels, s.self.labels())
	return s.helm.Config.Releases.Update(revisions.last())
}

// managedByLabel is the label that Helm requires of the objects of a release, besides its annotations.
const managedByLabel = "app.kubernetes.io/managed-by"

// owns reports whether an object belongs to the release.
func (s spec) owns(live *unstructured.Unstructured) bool {
	release, _ := deployers.ReleaseOf(live)
	return live.GetLabels()[managedByLabel] == "Helm" && release == s.release()
}

// owned returns a copy of a manifest with the label and annotations that mark it as an object of the release.
func (s spec) owned(body *unstructured.Unstructured) *unstructured.Unstructured {
	body = body.DeepCopy()
	addStrings(body, "labels", map[string]string{managedByLabel: "Helm"})
	addStrings(body, "annotations", map[string]string{deployers.NameAnnotation: s.ReleaseName, deployers.NamespaceAnnotation: s.Namespace})
	return body
}

// addStrings adds entries to a map in an object's metadata. A malformed map stays as it is, so that the object is refused.
func addStrings(body *unstructured.Unstructured, field string, added map[string]string) {
	existing, _, err := unstructured.NestedNullCoercingStringMap(body.Object, "metadata", field)
	if err != nil {
		return
	}
	merged := map[string]string{}
	maps.Copy(merged, existing)
	maps.Copy(merged, added)
	_ = unstructured.SetNestedStringMap(body.Object, merged, "metadata", field) // the metadata has just been read
}
