package helm

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	status "helm.sh/helm/v4/pkg/release/common"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// A liveRelease is the Unit's Helm release in its cluster: the Unit's spec, the connection and the stored revisions. The parts of
// an operation, such as the renderer and the deployer, share one.
type liveRelease struct {
	spec spec
	// self is the Unit that works on the release.
	self owner

	// These are set by connect. cluster is nil in a plan without access to it.
	cluster   *cluster.Cluster
	identity  cluster.Identity
	helm      *client
	deployers *deployers.Finder
	history   history
}

// connect identifies the cluster and reads the release's history.
func (s *liveRelease) connect(ctx context.Context, clusters *cluster.Connector, u driver.Unit) error {
	c, err := clusters.Open(u, clusterPointer)
	if err != nil {
		return err
	}
	op := "connect to the cluster " + s.spec.Cluster.Name()
	if s.identity, err = c.Identify(ctx); err != nil {
		return cluster.Error(op, err)
	}
	if s.helm, err = newClient(ctx, c, s.spec.Namespace, u.Log); err != nil {
		return cluster.Error(op, err)
	}
	if s.history, err = s.helm.history(s.spec.ReleaseName); err != nil {
		failure := cluster.Error("read the history of "+s.spec.String(), err)
		if cluster.IsDenied(err) {
			failure.Fix = "allow these credentials to list Secrets in " + s.spec.Namespace + ", where Helm stores its releases"
		}
		return failure
	}
	s.cluster = c
	s.deployers = deployers.New(u, c, s.identity)
	return nil
}

// inOtherCluster reports whether the Unit was last deployed to another cluster.
func (s *liveRelease) inOtherCluster(u driver.Unit) bool {
	return s.cluster != nil && u.Previous.State != "" && !s.identity.Same(cluster.Identity(u.Previous.State))
}

// lacksType reports whether the cluster is known not to serve an object's type in its API version.
func (s *liveRelease) lacksType(id manifest.ID) bool {
	if s.cluster == nil {
		return false
	}
	_, err := s.cluster.Resource(id)
	return meta.IsNoMatchError(err)
}

// clusterScoped are the built-in kinds without a namespace that charts commonly have. A plan without a cluster uses this list,
// because it cannot ask the server.
var clusterScoped = []string{"APIService", "CSIDriver", "ClusterRole", "ClusterRoleBinding", "CustomResourceDefinition", "IngressClass",
	"MutatingWebhookConfiguration", "Namespace", "PersistentVolume", "PriorityClass", "RuntimeClass", "StorageClass",
	"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration"}

// place returns id with the namespace that the object has in the cluster. The default is the release's namespace, and a
// cluster-scoped object has none.
func (s *liveRelease) place(id manifest.ID) manifest.ID {
	if s.cluster != nil {
		return s.cluster.WithNamespace(id, s.spec.Namespace)
	}
	id.Namespace = cmp.Or(id.Namespace, s.spec.Namespace)
	if slices.Contains(clusterScoped, id.Kind) {
		id.Namespace = ""
	}
	return id
}

// attemptEntry returns the journal entry that records the start of work on a revision. checkUnfinished looks for it after an
// interruption.
func (s *liveRelease) attemptEntry(revision int) string {
	return fmt.Sprintf("%s %s/%s %d", s.identity, s.spec.Namespace, s.spec.ReleaseName, revision)
}

// checkUnfinished returns an error if the last revision is unfinished and another program may still be working on it.
//
// If the Unit's journal shows that it began the revision, that run must have died, because two runs of one Unit never overlap. Any
// other revision counts as abandoned after three times the Unit's timeout: Helm may spend one each on the pre hooks, the wait and
// the post hooks.
func (s *liveRelease) checkUnfinished(ctx context.Context, u driver.Unit) error {
	last := s.history.last()
	if !unfinished(last) {
		return nil
	}
	attempted, err := u.AttemptedInventory(ctx)
	if err != nil {
		return err
	}
	abandoned := beginningOf(last).Add(3 * s.spec.timeout())
	if slices.Contains(attempted, s.attemptEntry(last.Version)) || time.Now().After(abandoned) {
		return nil
	}
	return &driver.Error{Op: "change " + s.spec.String(),
		Detail: fmt.Sprintf("its revision %d is %s, and another program may still be working on it", last.Version, last.Info.Status),
		Fix:    "run again when that has finished, or after " + abandoned.UTC().Format(time.RFC3339) + ", when it counts as abandoned"}
}

// failUnfinished records an abandoned revision as failed. Helm refuses every upgrade until then.
func (s *liveRelease) failUnfinished(out *transcript.Transcript) error {
	last := s.history.last()
	if !unfinished(last) {
		return nil
	}
	out.Warn("revision %d was left %s by an interrupted run, and is now recorded as failed", last.Version, last.Info.Status)
	last.SetStatus(status.StatusFailed, interruptedAs+last.Info.Status.String())
	return s.helm.config.Releases.Update(last)
}
