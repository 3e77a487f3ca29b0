package rollout

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var (
	podType        = schema.GroupVersionResource{Version: "v1", Resource: "pods"}
	eventType      = schema.GroupVersionResource{Version: "v1", Resource: "events"}
	replicaSetType = schema.GroupVersionResource{Group: "apps", Version: "v1", Resource: "replicasets"}
)

// maxPods is the number of a workload's pods that are described.
const maxPods = 3

// A reader finds the pods and Events of workloads.
type reader struct{ cluster *cluster.Cluster }

// isDone reports whether a workload is known to need no explanation. kstatus alone would count a running Job and a failed Pod.
func isDone(live *unstructured.Unstructured) bool {
	switch live.GetKind() {
	case "Job":
		return manifest.String(live, "status", "completionTime") != ""
	case "Pod":
		return isHealthy(as[corev1.Pod](live.Object))
	}
	result, err := status.Compute(live)
	return err == nil && result.Status == status.CurrentStatus
}

// causesOf returns the problems of a workload's pods, or the reason why it cannot create any. The error is that of listing the pods.
func (r reader) causesOf(ctx context.Context, workload *unstructured.Unstructured) ([]cause, error) {
	if workload.GetKind() == "Pod" {
		return r.causesOfPods(ctx, []unstructured.Unstructured{*workload}), nil
	}
	owner := r.podOwner(ctx, workload)
	pods, err := r.selectedBy(ctx, owner, podType)
	causes := append(r.causesOfPods(ctx, pods), blockingPods(workload, pods)...)
	if slices.ContainsFunc(causes, func(c cause) bool { return !c.provisional }) {
		return causes, nil
	}
	refusals := slices.DeleteFunc(r.warnings(ctx, owner), func(e corev1.Event) bool { return e.Reason != "FailedCreate" })
	return append(causes, eventCauses(manifest.IDOf(owner).String(), refusals)...), err
}

// causesOfPods describes the pods that are not healthy. Of those with the same reasons, it describes only the first.
func (r reader) causesOfPods(ctx context.Context, pods []unstructured.Unstructured) (causes []cause) {
	seen := map[string]bool{}
	for i := range pods {
		pod := as[corev1.Pod](pods[i].Object)
		found := podCauses(pod)
		reasons := reasonsOf(found)
		if isHealthy(pod) || seen[reasons] || len(seen) == maxPods {
			continue
		}
		seen[reasons] = true
		causes = slices.Concat(causes, found, eventCauses(podName(pod), r.warnings(ctx, &pods[i])))
	}
	return causes
}

// podOwner returns the current ReplicaSet of a Deployment, so that the pods of an earlier release are not blamed. If there is none
// or it cannot be read, podOwner returns the workload itself.
func (r reader) podOwner(ctx context.Context, workload *unstructured.Unstructured) *unstructured.Unstructured {
	const revision = "deployment.kubernetes.io/revision"
	if workload.GetKind() != "Deployment" {
		return workload
	}
	sets, _ := r.selectedBy(ctx, workload, replicaSetType) // the Deployment's own selector finds its pods too
	for _, set := range sets {
		if metav1.IsControlledBy(&set, workload) && set.GetAnnotations()[revision] == workload.GetAnnotations()[revision] {
			return &set
		}
	}
	return workload
}

// selectedBy lists the objects of a type that match a workload's selector.
func (r reader) selectedBy(ctx context.Context, workload *unstructured.Unstructured, kind schema.GroupVersionResource) ([]unstructured.Unstructured, error) {
	fields, _, _ := unstructured.NestedMap(workload.Object, "spec", "selector")
	if workload.GetKind() == "ReplicationController" {
		fields = map[string]any{"matchLabels": fields}
	}
	selector, err := metav1.LabelSelectorAsSelector(as[metav1.LabelSelector](fields))
	if err != nil {
		return nil, err
	}
	list, err := r.cluster.Dynamic.Resource(kind).Namespace(workload.GetNamespace()).List(ctx, metav1.ListOptions{LabelSelector: selector.String()})
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

// warnings returns an object's warning Events, or none if they cannot be read.
func (r reader) warnings(ctx context.Context, object metav1.Object) []corev1.Event {
	options := metav1.ListOptions{FieldSelector: "type=Warning,involvedObject.uid=" + string(object.GetUID())}
	list, err := r.cluster.Dynamic.Resource(eventType).Namespace(object.GetNamespace()).List(ctx, options)
	if err != nil {
		return nil
	}
	return as[corev1.EventList](list.UnstructuredContent()).Items
}

// as converts a part of a live object to its type.
func as[T any](fields map[string]any) *T {
	typed := new(T)
	_ = runtime.DefaultUnstructuredConverter.FromUnstructured(fields, typed) // the server has validated it
	return typed
}
