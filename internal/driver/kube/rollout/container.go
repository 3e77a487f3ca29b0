package rollout

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// A container is the status of a container or init container, with the facts from its spec.
type container struct {
	corev1.ContainerStatus
	pod *corev1.Pod
	// keepsRunning is false for the containers of Jobs, and for init containers other than sidecars.
	keepsRunning bool
	// writesData is set if the container can write to a volume that outlasts its pod.
	writesData bool
}

// A containerID identifies a container across its restarts.
type containerID struct {
	pod  types.UID
	name string
}

// A runID identifies one run of a container.
type runID struct {
	containerID
	restarts int32
}

// containersOf returns the containers for which a kubelet has reported a status.
func containersOf(pods ...*corev1.Pod) (all []container) {
	for _, pod := range pods {
		specs := map[string]corev1.Container{}
		for _, spec := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
			specs[spec.Name] = spec
		}
		for i, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			spec := specs[status.Name]
			restartsAlways := i >= len(pod.Status.InitContainerStatuses)
			if spec.RestartPolicy != nil {
				restartsAlways = *spec.RestartPolicy == corev1.ContainerRestartPolicyAlways
			}
			all = append(all, container{ContainerStatus: status, pod: pod, keepsRunning: restartsAlways && !runsToCompletion(pod),
				writesData: writesData(pod, spec)})
		}
	}
	return all
}

func (c container) id() containerID { return containerID{c.pod.UID, c.Name} }
func (c container) run() runID      { return runID{c.id(), c.RestartCount} }
func (c container) subject() string { return podName(c.pod) + ", container " + c.Name }
func (c container) isRunning() bool { return c.State.Running != nil }

// hasCompleted reports whether the container was meant to end, and has done so successfully.
func (c container) hasCompleted() bool {
	return !c.keepsRunning && c.State.Terminated != nil && c.State.Terminated.ExitCode == 0
}

// hasCrashed reports whether the container has exited without completing, and has not started again.
func (c container) hasCrashed() bool {
	hasExited := c.State.Terminated != nil || c.LastTerminationState.Terminated != nil
	return hasExited && !c.isRunning() && !c.hasCompleted()
}

// isFailing reports whether the container has crashed, and has not become ready since.
func (c container) isFailing() bool {
	return c.hasCrashed() || (c.isUnfinished() && c.LastTerminationState.Terminated != nil)
}

// isUnfinished reports whether a running container has yet to become ready or to complete.
func (c container) isUnfinished() bool { return c.isRunning() && (!c.Ready || !c.keepsRunning) }

// cannotStart reports whether the container waits because of an error, such as a missing image.
func (c container) cannotStart() bool {
	waiting := c.State.Waiting
	return waiting != nil && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing"
}

// writesData reports whether a container can write to a volume that outlasts its pod, such as a claim or a host path.
func writesData(pod *corev1.Pod, c corev1.Container) bool {
	writable := map[string]bool{}
	for _, mount := range c.VolumeMounts {
		if !mount.ReadOnly {
			writable[mount.Name] = true
		}
	}
	for _, device := range c.VolumeDevices {
		writable[device.Name] = true
	}
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return writable[v.Name] && keepsWrites(v) })
}

// keepsWrites reports whether a volume accepts writes and outlasts its pod. A type that is not listed, such as nfs, is assumed to.
func keepsWrites(v corev1.Volume) bool {
	switch {
	case v.EmptyDir != nil, v.Ephemeral != nil:
		return false
	case v.ConfigMap != nil, v.Secret != nil, v.Projected != nil, v.DownwardAPI != nil, v.Image != nil:
		return false
	case v.PersistentVolumeClaim != nil:
		return !v.PersistentVolumeClaim.ReadOnly
	}
	return true
}
