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

// oldFailures says of each outdated pod whether it was failing before the release. Its first reading shows that, because the release has
// not changed it.
type oldFailures map[types.UID]bool

func (f oldFailures) update(w workload) {
	for _, pod := range w.pods {
		if _, wasRead := f[pod.UID]; wasRead || !w.isOutdated(pod) {
			continue
		}
		// Without a probe, a container is ready between its crashes.
		hasRestarted := slices.ContainsFunc(containersOf(pod), func(c container) bool { return c.RestartCount > 0 })
		f[pod.UID] = hasRestarted || w.isFailing(pod)
	}
}

// exempt returns the workload with those pods moved from its pods to its exempt ones.
func (f oldFailures) exempt(w workload) workload {
	var judged []*corev1.Pod
	w.exempt = slices.Clone(w.exempt)
	for _, pod := range w.pods {
		if f[pod.UID] && w.isOutdated(pod) {
			w.exempt = append(w.exempt, pod)
		} else {
			judged = append(judged, pod)
		}
	}
	w.pods = judged
	return w
}

// explain reports whether a workload fails the wait only because of those pods. verdict may be nil.
func (f oldFailures) explain(w workload, verdict *PolicyError) bool {
	if verdict != nil && verdict.workload == w.id && verdict.culprit != nil {
		return f[verdict.culprit.pod.UID]
	}
	return !w.isDone() && f.exempt(w).isDone()
}

// withExemptions returns a workload whose old failures are exempt if a later Command may replace them. If they failed the release, that
// Command would not run, and no fix or rollback would ever reach them.
func (w *Watcher) withExemptions(of workload) workload {
	lenient := w.oldFailures.exempt(of)
	if len(lenient.exempt) == 0 || !w.release.CommandFollows() {
		return of
	}
	return lenient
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
