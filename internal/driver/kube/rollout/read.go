package rollout

import (
	"cmp"
	"context"
	"slices"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// parallelReads is the number of workloads that are read at once.
const parallelReads = 4

// read returns the workloads among some objects, in their order.
func (w *Watcher) read(ctx context.Context, objects []manifest.ID) []workload {
	ids := slices.DeleteFunc(slices.Clone(objects), func(id manifest.ID) bool { return !id.IsWorkload() })
	all := make([]workload, len(ids))
	var group errgroup.Group
	group.SetLimit(parallelReads)
	for i, id := range ids {
		group.Go(func() error {
			all[i] = w.readWorkload(ctx, id)
			return nil
		})
	}
	_ = group.Wait() // each workload has its own error
	for i, of := range all {
		w.oldFailures.update(of)
		all[i] = w.withExemptions(of)
	}
	return all
}

func (w *Watcher) readWorkload(ctx context.Context, id manifest.ID) workload {
	live, err := w.server.Get(ctx, id)
	found := workload{id: id, live: live, owner: live, before: w.before[id.Key()], err: err}
	switch {
	case live == nil, id.IsJob() && found.isDone():
		return found
	case id.Kind == "Pod":
		found.pods = []*corev1.Pod{as[corev1.Pod](live.Object)}
		return found
	case id.Kind == "Deployment":
		found.owner, found.err = currentReplicaSet(ctx, w.server, live)
	}
	pods, err := selectedBy(ctx, w.server, live, podType)
	found.err = cmp.Or(err, found.err)
	for _, pod := range pods {
		found.pods = append(found.pods, as[corev1.Pod](pod.Object))
	}
	return found
}

// currentReplicaSet returns the ReplicaSet of a Deployment's newest revision, so that the pods of an earlier release are not blamed. If there
// is none or it cannot be read, it returns the Deployment.
func currentReplicaSet(ctx context.Context, s server, deployment *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	const revision = "deployment.kubernetes.io/revision"
	sets, err := selectedBy(ctx, s, deployment, replicaSetType)
	for _, set := range sets {
		if metav1.IsControlledBy(&set, deployment) && set.GetAnnotations()[revision] == deployment.GetAnnotations()[revision] {
			return &set, nil
		}
	}
	return deployment, err
}

// selectedBy lists the objects of a type that match a workload's selector.
func selectedBy(ctx context.Context, s server, owner *unstructured.Unstructured, kind schema.GroupVersionResource) ([]unstructured.Unstructured, error) {
	fields, _, _ := unstructured.NestedMap(owner.Object, "spec", "selector")
	if owner.GetKind() == "ReplicationController" {
		fields = map[string]any{"matchLabels": fields}
	}
	selector, err := metav1.LabelSelectorAsSelector(as[metav1.LabelSelector](fields))
	if err != nil {
		return nil, err
	}
	list, err := s.list(ctx, kind, owner.GetNamespace(), metav1.ListOptions{LabelSelector: selector.String()})
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

// warnings returns an object's warning Events, or none if they cannot be read.
func warnings(ctx context.Context, s server, object metav1.Object) []corev1.Event {
	options := metav1.ListOptions{FieldSelector: "type=Warning,involvedObject.uid=" + string(object.GetUID())}
	list, err := s.list(ctx, eventType, object.GetNamespace(), options)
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
