// Package loss finds the data that a deployment deletes although no manifest is removed: an object that the delete policy of a hook
// removes, the claims of a StatefulSet that is scaled down, and the claims in a deleted Namespace. The Helm and Kubernetes drivers add
// these to their plans, so that the policy sees them. It only reads.
//
// A nil Cluster stands for a plan without access to it.
package loss

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// WithClaims returns the deletion or replacement of a Namespace with the claims in it as its contents, or with a note that they could
// not be listed. It does the same for a StatefulSet that takes its claims with it, and returns any other change as it is.
func WithClaims(ctx context.Context, c *cluster.Cluster, change diff.Change) diff.Change {
	if deletesClaims(change) {
		change.Contents = claimsOfStatefulSet(ctx, c, change)
	}
	if !change.IsNamespace() || !change.Action.Destructive() {
		return change
	}
	claims, listed := claimsIn(ctx, c, change.Name)
	if !listed {
		change.Notes = append(slices.Clone(change.Notes), "its claims could not be listed")
	}
	change.Contents = slices.Compact(slices.Sorted(slices.Values(append(claims, change.Contents...))))
	return change
}

// claimsIn returns the addresses of the claims in a namespace. A failed request is no error, because the permission is optional and
// the Namespace counts as holding data anyway.
func claimsIn(ctx context.Context, c *cluster.Cluster, namespace string) (addresses []string, listed bool) {
	if c == nil {
		return nil, false
	}
	claims, err := c.Resource(claimID(namespace, ""))
	if err != nil {
		return nil, false
	}
	list, err := claims.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, false
	}
	for _, claim := range list.Items {
		if claim.GetDeletionTimestamp() == nil {
			addresses = append(addresses, claimID(namespace, claim.GetName()).String())
		}
	}
	return addresses, true
}

// WithoutCluster completes the changes between two sets of manifests with the losses that the manifests alone show.
func WithoutCluster(ctx context.Context, changes []diff.Change) (completed []diff.Change) {
	for _, change := range changes {
		completed = append(completed, WithClaims(ctx, nil, change))
		completed = append(completed, ByScaling(ctx, nil, change)...)
	}
	return completed
}

func claimID(namespace, name string) manifest.ID {
	return manifest.ID{APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: namespace, Name: name}
}
