package managed

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"
)

// This file keeps a deployment from undoing the work of an autoscaler. If a manifest says "replicas: 2" and an autoscaler has
// scaled the workload to 10, the next deployment must leave it at 10.

var replicasPath = fieldpath.MakePathOrDie("spec", "replicas")

// resolveReplicas decides a conflict with manager over spec.replicas.
//
// An autoscaled workload cedes the field, unless the manifest or a user has set zero replicas: that switches a
// HorizontalPodAutoscaler off on purpose. If an autoscaler owns the field and it is not ceded, the Unit reclaims it. Any other
// conflict is for the user to decide.
func (r *ConflictResolver) resolveReplicas(ctx context.Context, body, live *unstructured.Unstructured, manager string) resolution {
	byAutoscaler := manager == "kube-controller-manager" || strings.HasPrefix(manager, "keda")
	wanted, _ := replicas(body)
	running, _ := replicas(live)
	targets := r.autoscalers.targetsIn(ctx, live.GetNamespace())
	// If the autoscalers could not be listed, the manager's name is the only sign that there is one.
	autoscaled := targets.has(live) || (targets.partial && byAutoscaler)
	stoppedByUser := running <= 0 && !byAutoscaler
	switch {
	case autoscaled && wanted > 0 && !stoppedByUser:
		return cede
	case byAutoscaler:
		return reclaim
	}
	return disputed
}

// keepReplicas copies the live replica count of an autoscaled workload into body, so that the apply does not change the count.
//
// This covers the time until the autoscaler first scales the workload. The deployer is then still the only owner of
// spec.replicas, so the server reports no conflict on which the field could be ceded. For example, a commit that adds an
// autoscaler and removes "replicas: 5" from the manifest would otherwise reset the workload to one replica.
func (r *ConflictResolver) keepReplicas(ctx context.Context, body, live *unstructured.Unstructured, t Takeover) {
	running, _ := replicas(live)
	if running == 0 || scaledBefore(live) {
		return
	}
	wanted, declared := replicas(body)
	setsOtherCount := declared && wanted != 0 && wanted != running // zero replicas are always applied
	resetsToDefault := !declared && t.Owned(live).Has(replicasPath)
	changesCount := setsOtherCount || resetsToDefault
	if changesCount && r.autoscalers.targetsIn(ctx, live.GetNamespace()).has(live) {
		_ = unstructured.SetNestedField(body.Object, running, "spec", "replicas") // the server reports a malformed spec
	}
}

// scaledByKubectl returns the field spec.replicas if a first delivery takes it from kubectl scale: body declares it, and it is not
// left to an autoscaler.
func (r *ConflictResolver) scaledByKubectl(ctx context.Context, body, live *unstructured.Unstructured) []fieldpath.Path {
	_, declared := replicas(body)
	for _, e := range live.GetManagedFields() {
		byKubectl := e.Subresource == "scale" && isKubectl(e.Manager)
		if declared && byKubectl && r.resolveReplicas(ctx, body, live, e.Manager) != cede {
			return []fieldpath.Path{replicasPath}
		}
	}
	return nil
}

// scaledBefore reports whether a workload's replicas were set through its scale subresource, which autoscalers use.
func scaledBefore(live *unstructured.Unstructured) bool {
	return slices.ContainsFunc(live.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Subresource == "scale" && FieldsOf(e).Has(replicasPath)
	})
}

func replicas(o *unstructured.Unstructured) (count int64, found bool) {
	count, found, _ = unstructured.NestedInt64(o.Object, "spec", "replicas")
	return count, found
}
