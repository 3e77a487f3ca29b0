package rollout

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file has the rules for outdated pods: those that a release leaves at an earlier revision, because of OnDelete or a partition.

// isOutdated reports whether only its deletion would give a pod the workload's newest revision.
func (w workload) isOutdated(pod *corev1.Pod) bool {
	return IsOnDelete(w.live) && w.isActive(pod) && !w.isCurrent(pod)
}

// exemptions finds the outdated pods that were failing before the release, and that a later Command may replace. If they failed the
// release, that Command would not run, and no fix or rollback would ever reach them.
type exemptions struct {
	// commandFollows may be nil. See driver.RolloutRules.
	commandFollows func() bool
	// wasFailing has the state of each outdated pod at its first reading.
	wasFailing map[types.UID]bool
}

// update records the outdated pods that are read for the first time.
func (e exemptions) update(w workload) {
	for _, pod := range w.pods {
		if _, wasRead := e.wasFailing[pod.UID]; wasRead || !w.isOutdated(pod) {
			continue
		}
		// Without a probe, a container is ready between its crashes.
		hasRestarted := slices.ContainsFunc(containersOf(pod), func(c container) bool { return c.RestartCount > 0 })
		e.wasFailing[pod.UID] = hasRestarted || w.isFailing(pod)
	}
}

// separate returns the workload with the exempt pods removed from its pods.
func (e exemptions) separate(w workload) workload {
	var judged []*corev1.Pod
	for _, pod := range w.pods {
		mayBeReplaced := e.wasFailing[pod.UID] && w.isOutdated(pod) && e.commandFollows != nil && e.commandFollows()
		if mayBeReplaced {
			w.exempt = append(w.exempt, pod)
		} else {
			judged = append(judged, pod)
		}
	}
	w.pods = judged
	return w
}

// outdatedCauses returns a cause for each failing pod that the release cannot replace.
func outdatedCauses(w workload) (causes []cause) {
	const remedy = "with the update strategy OnDelete it gets this release only when you delete it, with kubectl delete pod --namespace %s %s"
	for _, pod := range w.pods {
		if !w.isOutdated(pod) || !w.isFailing(pod) {
			continue
		}
		mayBeStarting := len(slices.DeleteFunc(podCauses(pod), isProvisional)) == 0
		causes = append(causes, cause{subject: podName(pod), reason: "has an earlier revision", detail: fmt.Sprintf(remedy, pod.Namespace, pod.Name),
			provisional: mayBeStarting})
	}
	return causes[:min(len(causes), maxPods)]
}

// outdatedWarnings says what a successful release has not changed in a workload.
func outdatedWarnings(w workload) (warnings []string) {
	if w.live == nil || !hasUpdateStrategy(w.id) {
		return nil
	}
	all, updated := min(statusCount(w.live, "replicas"), replicasOf(w.live)), statusCount(w.live, "updatedReplicas")
	if w.id.Kind == "DaemonSet" {
		all, updated = statusCount(w.live, "currentNumberScheduled"), statusCount(w.live, "updatedNumberScheduled")
	}
	kept := fmt.Sprintf("%s keeps %d of %s at an earlier revision", w.id, all-updated, wording.Count(int(all), "pod"))
	switch partition, _ := manifest.ValueAt(w.live.Object, "/spec/updateStrategy/rollingUpdate/partition").(int64); {
	case updated >= all:
	case IsOnDelete(w.live):
		warnings = append(warnings, kept+"; with the update strategy OnDelete, a pod gets this release when it is deleted")
	case partition > 0:
		warnings = append(warnings, fmt.Sprintf("%s; a pod below the partition %d gets this release when you lower that", kept, partition))
	}
	var failing []string
	for _, pod := range w.exempt {
		if w.isFailing(pod) {
			failing = append(failing, pod.Name)
		}
	}
	if len(failing) == 0 {
		return warnings
	}
	return append(warnings, fmt.Sprintf("%s has pods that were failing before this release, and that a Command after this Unit may replace: %s",
		w.id, wording.Some(failing, maxPods)))
}
