package managed

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// autoscalerTypes are the kinds of autoscalers. Each names its workload in spec.scaleTargetRef.
var autoscalerTypes = []manifest.ID{
	{APIVersion: "autoscaling/v2", Kind: "HorizontalPodAutoscaler"},
	{APIVersion: "keda.sh/v1alpha1", Kind: "ScaledObject"},
}

// autoscalers finds out which workloads will have an autoscaler once the deployment is complete. The ConflictResolver leaves the replica
// counts of those workloads alone (replicas.go). It is safe for concurrent use.
type autoscalers struct {
	cluster *cluster.Cluster
	// declared are the objects that the deployment applies. They may include autoscalers that do not exist yet.
	declared manifest.Objects
	// prunes reports whether the deployment deletes a live object that it does not declare.
	prunes func(context.Context, *unstructured.Unstructured) bool

	mu sync.Mutex
	// namespaces caches the results of targetsIn.
	namespaces map[string]*scaleTargets
}

// scaleTargets are the autoscaled workloads of one namespace.
type scaleTargets struct {
	workloads map[scaleTarget]bool
	// partial is set if the cluster's autoscalers could not be listed.
	partial bool
}

// A scaleTarget is the workload that an autoscaler names.
type scaleTarget struct{ kind, name string }

// targetsIn returns the workloads of a namespace that will be autoscaled. They are the targets of the autoscalers that the
// deployment declares, and of the other autoscalers that remain in the cluster.
func (a *autoscalers) targetsIn(ctx context.Context, namespace string) *scaleTargets {
	a.mu.Lock()
	defer a.mu.Unlock()
	if known := a.namespaces[namespace]; known != nil {
		return known
	}
	targets := &scaleTargets{workloads: map[scaleTarget]bool{}}
	for _, collection := range autoscalerTypes {
		collection.Namespace = namespace
		for _, o := range a.declared {
			if o.Key().GroupKind == collection.Key().GroupKind && o.Namespace == namespace {
				targets.add(o.Content)
			}
		}
		live, err := a.list(ctx, collection)
		if err != nil && !meta.IsNoMatchError(err) { // a cluster without KEDA lacks the type ScaledObject
			targets.partial = true
		}
		for i := range live {
			if a.remains(ctx, &live[i]) {
				targets.add(&live[i])
			}
		}
	}
	a.namespaces[namespace] = targets
	return targets
}

// list returns the live objects that have the type and the namespace of collection.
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

// remains reports whether a live autoscaler will still scale its present target after the deployment. Three kinds do not count:
//
//   - One that the deployment declares. Its new manifest counts instead, and may name another target.
//   - One that the deployment deletes.
//   - One that KEDA has created for a ScaledObject. The ScaledObject counts instead.
func (a *autoscalers) remains(ctx context.Context, live *unstructured.Unstructured) bool {
	key := manifest.IDOf(live).Key()
	declared := slices.ContainsFunc(a.declared, func(o manifest.Object) bool { return o.Key() == key })
	owner := metav1.GetControllerOf(live)
	createdByKEDA := owner != nil && owner.Kind == "ScaledObject"
	return !declared && !a.prunes(ctx, live) && !createdByKEDA
}

// add records the workload that an autoscaler names. A ScaledObject may omit the kind, which then is Deployment.
func (t *scaleTargets) add(autoscaler *unstructured.Unstructured) {
	field := func(name string) string { return manifest.String(autoscaler, "spec", "scaleTargetRef", name) }
	t.workloads[scaleTarget{cmp.Or(field("kind"), "Deployment"), field("name")}] = true
}

func (t *scaleTargets) has(workload *unstructured.Unstructured) bool {
	return t.workloads[scaleTarget{workload.GetKind(), workload.GetName()}]
}
