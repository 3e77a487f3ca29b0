package rollout

import (
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A replacer deletes the broken pods that keep a StatefulSet from deploying their fix. It is the only part of this package that writes.
type replacer struct {
	server server
	out    *printer
	// tried has the names of the pods that were deleted, or may not be. A controller may create a pod with the old revision again, and
	// deleting that one would not help either.
	tried map[string]bool
}

// unblock deletes at most one pod of a workload, and reports whether it has done so or is about to.
func (r *replacer) unblock(ctx context.Context, w workload) bool {
	pod := nextToReplace(w)
	if pod == nil || r.tried[podName(pod)] || !r.mayDelete(ctx, w, pod) {
		return false
	}
	if r.setPartition(ctx, w) {
		return true
	}
	unchanged := &metav1.Preconditions{UID: &pod.UID, ResourceVersion: &pod.ResourceVersion}
	switch err := r.server.deletePod(ctx, pod, metav1.DeleteOptions{Preconditions: unchanged}); {
	case err == nil:
		r.tried[podName(pod)] = true
		r.out.log(fmt.Sprintf("NOTE    deleted %s, a broken pod of an earlier revision that blocked the update of %s", podName(pod), w.id))
		return true
	case apierrors.IsConflict(err), apierrors.IsNotFound(err): // the next reading decides again
	case cluster.IsDenied(err):
		r.tried[podName(pod)] = true
		r.out.log(fmt.Sprintf("NOTE    replacing %s needs the permission to delete Pods in %s", podName(pod), pod.Namespace))
	default:
		r.out.once(fmt.Sprintf("NOTE    could not delete %s: %v", podName(pod), err))
	}
	return false
}

// setPartition gives a StatefulSet without rollingUpdate the partition 0. Its controller would otherwise create a deleted pod with the
// old revision again. It reports whether the deletion must wait for a later reading, in which the controller has seen the field.
func (r *replacer) setPartition(ctx context.Context, w workload) bool {
	if manifest.ValueAt(w.live.Object, "/spec/updateStrategy/rollingUpdate") != nil {
		return false
	}
	const patch = `{"metadata": {"resourceVersion": %q}, "spec": {"updateStrategy": {"rollingUpdate": {"partition": 0}}}}`
	switch err := r.server.Patch(ctx, w.id, fmt.Appendf(nil, patch, w.live.GetResourceVersion())); {
	case err == nil:
		r.out.once(fmt.Sprintf("NOTE    set rollingUpdate.partition to 0 in %s, so that a deleted pod gets the new revision", w.id))
	case !apierrors.IsConflict(err): // the deletion alone helps if the pod is above those of the current revision
		r.out.once(fmt.Sprintf("NOTE    could not set rollingUpdate.partition in %s: %v", w.id, err))
		return false
	}
	return true
}

// nextToReplace returns the blocking pod that the controller would create again at once, or nil. There is none while a pod is terminating
// or one of the new revision is not ready, so pods are replaced one at a time, and a bad revision does not spread.
func nextToReplace(w workload) *corev1.Pod {
	if w.live == nil || w.id.Kind != "StatefulSet" {
		return nil
	}
	set := as[appsv1.StatefulSet](w.live.Object)
	if set.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType || set.Spec.Replicas == nil {
		return nil
	}
	byName := map[string]*corev1.Pod{}
	for _, pod := range w.pods {
		if !metav1.IsControlledBy(pod, set) {
			continue
		}
		if pod.DeletionTimestamp != nil || (w.isCurrent(pod) && !isHealthy(pod)) {
			return nil
		}
		byName[pod.Name] = pod
	}
	for i := range int(*set.Spec.Replicas) {
		switch pod := byName[replicaName(set, i)]; {
		case pod != nil && blocksUpdate(set, pod):
			return pod
		case pod == nil, !isHealthy(pod):
			return nil
		}
	}
	return nil
}

// mayDelete reports whether a blocking pod has no work to lose. The current revision is the last one that was completely rolled out, so a
// pod of another one belongs to a failed release.
func (r *replacer) mayDelete(ctx context.Context, w workload, pod *corev1.Pod) bool {
	isOfFailedRelease := pod.Labels[appsv1.StatefulSetRevisionLabel] != manifest.String(w.live, "status", "currentRevision")
	if isOfFailedRelease {
		return !mayBeConvertingData(pod)
	}
	return r.isBroken(ctx, pod)
}

// mayBeConvertingData reports whether a pod looks like a database that upgrades its files before it gets ready.
func mayBeConvertingData(pod *corev1.Pod) bool {
	return slices.ContainsFunc(containersOf(pod), func(c container) bool { return c.isUnfinished() && c.writesData })
}

// isBroken reports whether a pod crashes, cannot start or cannot be scheduled. A container that runs without being ready may be a database
// in recovery, so its pod is not broken.
func (r *replacer) isBroken(ctx context.Context, pod *corev1.Pod) bool {
	containers := containersOf(pod)
	if slices.ContainsFunc(containers, container.isUnfinished) {
		return false
	}
	isUnschedulable := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Reason == corev1.PodReasonUnschedulable })
	if isUnschedulable || slices.ContainsFunc(containers, container.hasCrashed) || slices.ContainsFunc(containers, container.cannotStart) {
		return true
	}
	// Only an Event shows that the ConfigMap or Secret of a volume is missing.
	return pod.Status.Phase == corev1.PodPending &&
		slices.ContainsFunc(warnings(ctx, r.server, pod), func(e corev1.Event) bool { return e.Reason == "FailedMount" })
}
