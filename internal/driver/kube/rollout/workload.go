package rollout

import (
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A workload is one reading of a Deployment, StatefulSet, Job or similar object, with its pods.
type workload struct {
	id manifest.ID
	// live is nil if the object does not exist or could not be read. before is nil if it did not exist before the release.
	live, before *unstructured.Unstructured
	// owner is live, or the current ReplicaSet of a Deployment. pods are those of all revisions.
	owner *unstructured.Unstructured
	pods  []*corev1.Pod
	// exempt are further pods, which are not judged. See Watcher.withExemptions.
	exempt []*corev1.Pod
	// err is set if the reading is incomplete.
	err error
}

func (w workload) isDone() bool {
	if IsOnDelete(w.live) {
		return w.podsRun()
	}
	return isDone(w.live)
}

// isDone reports whether a workload is known to be ready or complete. kstatus alone would count a running Job and a failed Pod.
func isDone(live *unstructured.Unstructured) bool {
	switch {
	case live == nil:
		return false
	case live.GetKind() == "Job":
		return manifest.String(live, "status", "completionTime") != ""
	case live.GetKind() == "Pod":
		return isHealthy(as[corev1.Pod](live.Object))
	case IsOnDelete(live):
		return hasCurrentStatus(live) && missingPods(live) <= 0
	}
	return HasStatus(live, status.CurrentStatus)
}

// HasStatus reports whether kstatus gives an object a status. live may be nil.
func HasStatus(live *unstructured.Unstructured, want status.Status) bool {
	if live == nil {
		return false
	}
	result, err := status.Compute(live)
	return err == nil && result.Status == want
}

// HasFailed reports whether an object has failed for good, so that further waiting is pointless. live may be nil.
func HasFailed(live *unstructured.Unstructured) bool {
	if live != nil && manifest.IDOf(live).Is("", "Pod") { // an unschedulable or restarting Pod may still succeed
		return manifest.String(live, "status", "phase") == string(corev1.PodFailed)
	}
	return HasStatus(live, status.FailedStatus)
}

// hasFailed reports whether Kubernetes has given up on the workload of this release.
func (w workload) hasFailed() bool { return HasFailed(w.live) && !w.inheritsFailure() }

// inheritsFailure reports whether a Deployment still has the exceeded progress deadline of an earlier spec. Its controller keeps that
// condition until the new spec has made progress.
func (w workload) inheritsFailure() bool {
	if w.live == nil || w.before == nil || w.isUnchanged() {
		return false
	}
	return isPastDeadline(w.live) && reflect.DeepEqual(exceededDeadline(w.live), exceededDeadline(w.before))
}

func isPastDeadline(live *unstructured.Unstructured) bool { return exceededDeadline(live) != nil }

// exceededDeadline returns the condition of a Deployment that has made no progress in time, or nil.
func exceededDeadline(live *unstructured.Unstructured) any {
	conditions, _ := manifest.ValueAt(live.Object, "/status/conditions").([]any)
	for _, condition := range conditions {
		if manifest.ValueAt(condition, "/reason") == "ProgressDeadlineExceeded" {
			return condition
		}
	}
	return nil
}

// isUnchanged reports whether the release has left the spec of a live workload as it was.
func (w workload) isUnchanged() bool {
	return w.before != nil && w.before.GetUID() == w.live.GetUID() && reflect.DeepEqual(w.before.Object["spec"], w.live.Object["spec"])
}

// staysUnready reports whether a workload was not ready before the release, is unchanged, and is still not ready.
func (w workload) staysUnready() bool {
	if w.live == nil || !w.isUnchanged() {
		return false
	}
	return !isDone(w.before) && !w.isDone()
}

// IsSuspended reports whether a Deployment is paused or a Job is suspended. Neither makes progress.
func IsSuspended(live *unstructured.Unstructured) bool {
	return manifest.ValueAt(live.Object, "/spec/paused") == true || manifest.ValueAt(live.Object, "/spec/suspend") == true
}

// keepsRunning reports whether the workload rolls out pods that are not meant to end. The policy judges only those.
func (w workload) keepsRunning() bool {
	if w.live == nil || w.id.IsJob() || IsSuspended(w.live) {
		return false
	}
	return w.id.Kind != "Pod" || !slices.ContainsFunc(w.pods, runsToCompletion)
}

// isObserved reports whether the controller has seen the spec of a live workload. Until then, its revision is that of the earlier release.
func (w workload) isObserved() bool {
	observed, found, _ := unstructured.NestedInt64(w.live.Object, "status", "observedGeneration")
	return !found || observed >= w.live.GetGeneration()
}

// isActive reports whether a pod belongs to the owner of an observed workload, and has not been evicted or deleted.
func (w workload) isActive(pod *corev1.Pod) bool {
	isGone := pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
	return !isGone && w.isObserved() && metav1.IsControlledBy(pod, w.owner)
}

// isCurrent reports whether a pod is active and belongs to the workload's newest revision. All pods of a Job count.
func (w workload) isCurrent(pod *corev1.Pod) bool {
	switch {
	case w.id.Kind == "Pod", w.id.IsJob():
		return true
	case !w.isActive(pod):
		return false
	case w.id.Kind == "StatefulSet":
		return pod.Labels[appsv1.StatefulSetRevisionLabel] == manifest.String(w.live, "status", "updateRevision")
	case w.id.Kind == "DaemonSet": // its status names no revision
		return pod.Labels["pod-template-generation"] == w.live.GetAnnotations()["deprecated.daemonset.template.generation"]
	}
	return true
}

// podsOfOwner returns the pods without those of a Deployment's other ReplicaSets.
func (w workload) podsOfOwner() []*corev1.Pod {
	if w.owner == w.live {
		return w.pods
	}
	return slices.DeleteFunc(slices.Clone(w.pods), func(pod *corev1.Pod) bool { return !metav1.IsControlledBy(pod, w.owner) })
}

// containers returns those of the current and the outdated pods, beginning with the newest pod.
func (w workload) containers() []container {
	pods := slices.DeleteFunc(slices.Clone(w.pods), func(pod *corev1.Pod) bool { return !w.isCurrent(pod) && !w.isOutdated(pod) })
	slices.SortStableFunc(pods, func(a, b *corev1.Pod) int { return b.CreationTimestamp.Compare(a.CreationTimestamp.Time) })
	return containersOf(pods...)
}
