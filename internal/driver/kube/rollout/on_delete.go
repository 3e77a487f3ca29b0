package rollout

import (
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file judges the StatefulSets and DaemonSets with the update strategy OnDelete. A release replaces none of their pods, so the pods
// count whatever their revision. kstatus cannot judge them: it accepts such a StatefulSet without any pod, and waits for ever for the
// update of a DaemonSet.

// recoveryTime is how long a restarted container must run if it does not get ready. A crash loop also runs for moments.
const recoveryTime = time.Minute

// IsOnDelete reports whether a workload updates a pod only when that is deleted. The Watcher judges such a workload, so a driver's wait
// for Readiness must not. live may be nil.
func IsOnDelete(live *unstructured.Unstructured) bool {
	return live != nil && hasUpdateStrategy(manifest.IDOf(live)) && manifest.String(live, "spec", "updateStrategy", "type") == "OnDelete"
}

func hasUpdateStrategy(id manifest.ID) bool { return id.Is("apps", "StatefulSet", "DaemonSet") }

// missingPods returns the number of ready pods that a StatefulSet or DaemonSet lacks, by its status.
func missingPods(live *unstructured.Unstructured) int64 {
	if live.GetKind() == "DaemonSet" {
		return statusCount(live, "desiredNumberScheduled") - statusCount(live, "numberAvailable")
	}
	return replicasOf(live) - statusCount(live, "readyReplicas")
}

func statusCount(live *unstructured.Unstructured, field string) int64 {
	count, _, _ := unstructured.NestedInt64(live.Object, "status", field)
	return count
}

func replicasOf(live *unstructured.Unstructured) int64 {
	count, _, _ := unstructured.NestedInt64(live.Object, "spec", "replicas") // the server fills in its default
	return count
}

// hasCurrentStatus reports whether the controller of a StatefulSet or DaemonSet has written a status for its present spec.
func hasCurrentStatus(live *unstructured.Unstructured) bool {
	return statusCount(live, "observedGeneration") >= live.GetGeneration()
}

// podsRun is isDone for a workload with OnDelete. The pods of a DaemonSet must be available. Those of a StatefulSet only have to run,
// because a store may get ready only once an operator has initialized or unsealed it.
func (w workload) podsRun() bool {
	switch {
	case !hasCurrentStatus(w.live):
		return false
	case w.id.Kind == "DaemonSet":
		return missingPods(w.live) <= int64(len(slices.DeleteFunc(slices.Clone(w.exempt), isHealthy)))
	case w.err != nil:
		return missingPods(w.live) <= 0
	}
	isDown := func(pod *corev1.Pod) bool { return w.isActive(pod) && !isRunning(pod) }
	return w.hasCreatedPods() && !slices.ContainsFunc(w.pods, isDown)
}

// hasCreatedPods reports whether a StatefulSet has all the pods that its controller can create. With ordered pod management, it creates
// none after one that is not ready.
func (w workload) hasCreatedPods() bool {
	set := as[appsv1.StatefulSet](w.live.Object)
	byName := map[string]*corev1.Pod{}
	for _, pod := range slices.Concat(w.pods, w.exempt) {
		byName[pod.Name] = pod
	}
	for i := range int(replicasOf(w.live)) {
		switch pod := byName[replicaName(set, i)]; {
		case pod == nil, !w.isActive(pod):
			return false
		case isOrdered(set) && !isHealthy(pod):
			return true
		}
	}
	return true
}

// isRunning reports whether all containers of a pod run or have completed.
func isRunning(pod *corev1.Pod) bool {
	isDown := func(c container) bool { return !c.isRunning() && !c.hasCompleted() }
	return pod.Status.Phase == corev1.PodRunning && !slices.ContainsFunc(containersOf(pod), isDown)
}

// isFailing reports whether a pod of a workload with OnDelete keeps it from running, or may be in a crash loop.
func (w workload) isFailing(pod *corev1.Pod) bool {
	if w.id.Kind == "DaemonSet" {
		return !isHealthy(pod)
	}
	return !isRunning(pod) || slices.ContainsFunc(containersOf(pod), container.isFailing)
}

// mayBeInCrashLoop reports whether a workload with OnDelete has a container that has not become ready since its restart.
func (w workload) mayBeInCrashLoop() bool {
	return IsOnDelete(w.live) && slices.ContainsFunc(w.containers(), container.isFailing)
}

// onDeleteVerdict returns nil if the pods of a workload with OnDelete run, or if the workload is known to have another strategy.
func (w *watch) onDeleteVerdict(of workload) *PolicyError {
	switch {
	case of.live == nil && hasUpdateStrategy(of.id): // it is gone or could not be read, and the driver may not have waited for it
	case !IsOnDelete(of.live), of.id.Kind == "StatefulSet" && w.isUnreadable(of):
		return nil
	case of.isDone():
		return w.uptimes.recoveryVerdict(of)
	}
	return &PolicyError{workload: of.id, text: fmt.Sprintf("the pods of %s did not run within %s", of.id, w.wait.Timeout)}
}

// recoveryVerdict returns nil unless a restarted container is not ready, and has run for less than recoveryTime.
func (u uptimes) recoveryVerdict(w workload) *PolicyError {
	for _, c := range w.containers() {
		if c.isFailing() && !u.hasRunFor(c, recoveryTime) {
			return &PolicyError{workload: w.id, culprit: &c, period: recoveryTime,
				text: fmt.Sprintf("container %s of %s has restarted, and has neither become ready nor run for %s", c.Name, w.id, recoveryTime)}
		}
	}
	return nil
}
