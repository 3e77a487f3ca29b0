package rollout

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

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
