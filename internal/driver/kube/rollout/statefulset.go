package rollout

import (
	"fmt"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// blockingPods returns a cause for each pod that must be deleted before a StatefulSet can be updated. Only a rolling update has any.
func blockingPods(w workload) (causes []cause) {
	if w.id.Kind != "StatefulSet" || IsOnDelete(w.live) {
		return nil
	}
	const remedy = "a StatefulSet does not replace an old pod that is not ready, so delete it with kubectl delete pod --namespace %s %s"
	set := as[appsv1.StatefulSet](w.live.Object)
	for _, pod := range w.pods {
		if blocksUpdate(set, pod) {
			causes = append(causes, cause{subject: podName(pod), reason: "blocks the update", detail: fmt.Sprintf(remedy, pod.Namespace, pod.Name)})
		}
	}
	return causes[:min(len(causes), maxPods)]
}

// blocksUpdate reports whether a StatefulSet waits for a broken pod of an earlier revision. With ordered pod management, its
// controller replaces no pod until all are ready, so it never deploys the fix for that pod.
func blocksUpdate(set *appsv1.StatefulSet, pod *corev1.Pod) bool {
	observed := set.Status.ObservedGeneration == set.Generation
	outdated := observed && pod.Labels[appsv1.StatefulSetRevisionLabel] != set.Status.UpdateRevision
	stuck := !isHealthy(pod) && pod.DeletionTimestamp == nil
	return isOrdered(set) && outdated && stuck && isUpdated(set, pod)
}

// isUpdated reports whether a pod belongs to the StatefulSet, and its partition lets the pod get the new revision.
func isUpdated(set *appsv1.StatefulSet, pod *corev1.Pod) bool {
	ordinal, err := strconv.Atoi(strings.TrimPrefix(pod.Name, set.Name+"-"))
	if err != nil {
		return false
	}
	rolling := set.Spec.UpdateStrategy.RollingUpdate
	return rolling == nil || rolling.Partition == nil || ordinal >= firstOrdinal(set)+int(*rolling.Partition)
}

func isOrdered(set *appsv1.StatefulSet) bool {
	return set.Spec.PodManagementPolicy != appsv1.ParallelPodManagement
}

// replicaName returns the name of a StatefulSet's pod, by its position from 0.
func replicaName(set *appsv1.StatefulSet, index int) string {
	return fmt.Sprintf("%s-%d", set.Name, firstOrdinal(set)+index)
}

func firstOrdinal(set *appsv1.StatefulSet) int {
	if set.Spec.Ordinals == nil {
		return 0
	}
	return int(set.Spec.Ordinals.Start)
}
