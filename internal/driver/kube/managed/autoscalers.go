package managed

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var replicasPath = fieldpath.MakePathOrDie("spec", "replicas")

// autoscalerTypes are the kinds of autoscalers. Each names its workload in spec.scaleTargetRef.
var autoscalerTypes = []manifest.ID{
	{APIVersion: "autoscaling/v2", Kind: "HorizontalPodAutoscaler"},
	{APIVersion: "keda.sh/v1alpha1", Kind: "ScaledObject"},
}

// autoscalers finds the workloads that will have an autoscaler after the deployment, and caches them by namespace.
type autoscalers struct {
	cluster  *cluster.Cluster
	declared manifest.Objects
	prunes   func(context.Context, *unstructured.Unstructured) bool

	mu         sync.Mutex
	namespaces map[string]*scaleTargets
}

// scaleTargets are the autoscaled workloads of one namespace.
type scaleTargets struct {
	workloads map[scaleTarget]bool
	// partial is set if the cluster's autoscalers could not be listed.
	partial bool
}

type scaleTarget struct{ kind, name string }

// rule decides a conflict over spec.replicas. A scaled workload cedes the field to its autoscaler, unless the manifest or a user
// sets zero replicas: that switches a HorizontalPodAutoscaler off on purpose.
func (a *autoscalers) rule(ctx context.Context, body, live *unstructured.Unstructured, manager string) ruling {
	byAutoscaler := manager == "kube-controller-manager" || strings.HasPrefix(manager, "keda")
	wanted, _ := replicas(body)
	running, _ := replicas(live)
	targets := a.in(ctx, live.GetNamespace())
	scaled := targets.has(live) || (targets.partial && byAutoscaler)
	stoppedByUser := running <= 0 && !byAutoscaler
	switch {
	case scaled && wanted > 0 && !stoppedByUser:
		return cede
	case byAutoscaler:
		return reclaim
	}
	return disputed
}

// KeepReplicas copies the live replica count of an autoscaled workload into its manifest. That is needed until the autoscaler
// first changes the count. Before then no other manager owns the field, so the apply would change or reset it without a conflict.
func (a *Arbiter) KeepReplicas(ctx context.Context, body, live *unstructured.Unstructured, t Takeover) {
	running, _ := replicas(live)
	wanted, declared := replicas(body)
	scaledBefore := slices.ContainsFunc(live.GetManagedFields(), func(e metav1.ManagedFieldsEntry) bool {
		return e.Subresource == "scale" && FieldsOf(e).Has(replicasPath)
	})
	switch {
	case running == 0, scaledBefore, declared && (wanted == 0 || wanted == running):
	case !declared && !t.Owned(live).Has(replicasPath):
	case a.autoscalers.in(ctx, live.GetNamespace()).has(live):
		_ = unstructured.SetNestedField(body.Object, running, "spec", "replicas") // the server reports a malformed spec
	}
}

func replicas(o *unstructured.Unstructured) (count int64, found bool) {
	count, found, _ = unstructured.NestedInt64(o.Object, "spec", "replicas")
	return count, found
}

// in returns the autoscaled workloads of a namespace. It counts the Unit's own autoscalers, and the live ones that the deployment
// does not prune.
func (a *autoscalers) in(ctx context.Context, namespace string) *scaleTargets {
	a.mu.Lock()
	defer a.mu.Unlock()
	if known := a.namespaces[namespace]; known != nil {
		return known
	}
	targets := &scaleTargets{workloads: map[scaleTarget]bool{}}
	for _, id := range autoscalerTypes {
		id.Namespace = namespace
		for _, o := range a.declared {
			if o.Key().GroupKind == id.Key().GroupKind && o.Namespace == namespace {
				targets.add(o.Content)
			}
		}
		live, err := a.list(ctx, id)
		if err != nil && !meta.IsNoMatchError(err) {
			targets.partial = true
		}
		for i := range live {
			if a.stays(ctx, &live[i]) {
				targets.add(&live[i])
			}
		}
	}
	a.namespaces[namespace] = targets
	return targets
}

func (a *autoscalers) list(ctx context.Context, collection manifest.ID) ([]unstructured.Unstructured, error) {
	resource, err := a.cluster.Resource(collection)
	if err != nil {
		return nil, err
	}
	list, err := resource.List(ctx, metav1.ListOptions{})
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

// stays reports whether the release leaves a live autoscaler as it is.
func (a *autoscalers) stays(ctx context.Context, live *unstructured.Unstructured) bool {
	key := manifest.IDOf(live).Key()
	declared := slices.ContainsFunc(a.declared, func(o manifest.Object) bool { return o.Key() == key })
	owner := metav1.GetControllerOf(live)
	createdByKEDA := owner != nil && owner.Kind == "ScaledObject" // the ScaledObject counts instead
	return !declared && !a.prunes(ctx, live) && !createdByKEDA
}

func (t *scaleTargets) add(autoscaler *unstructured.Unstructured) {
	field := func(name string) string { return manifest.String(autoscaler, "spec", "scaleTargetRef", name) }
	t.workloads[scaleTarget{cmp.Or(field("kind"), "Deployment"), field("name")}] = true
}

func (t *scaleTargets) has(workload *unstructured.Unstructured) bool {
	return t.workloads[scaleTarget{workload.GetKind(), workload.GetName()}]
}
