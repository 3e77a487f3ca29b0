package rollout

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestMayBeConvertingData(t *testing.T) {
	const claim, mounted, unready = "persistentVolumeClaim: {}", "volumeMounts: [{name: data}]", "state: {running: {}}"
	for _, c := range []struct {
		name, volume, container, status string
		want                            bool
	}{
		{"a claim", claim, mounted, unready, true},
		{"a host path", "hostPath: {}", mounted, unready, true},
		{"a network share", "nfs: {}", mounted, unready, true},
		{"a block device", claim, "volumeDevices: [{name: data}]", unready, true},
		{"a ready container", claim, mounted, unready + ", ready: true", false},
		{"a crashed container", claim, mounted, "state: {terminated: {exitCode: 1}}", false},
		{"a claim of another container", claim, "", unready, false},
		{"a read-only mount", claim, "volumeMounts: [{name: data, readOnly: true}]", unready, false},
		{"a read-only claim", "persistentVolumeClaim: {readOnly: true}", mounted, unready, false},
		{"a scratch directory", "emptyDir: {}", mounted, unready, false},
		{"settings", "configMap: {}", mounted, unready, false},
	} {
		pod := merged[corev1.Pod](t, "spec: {volumes: [{name: data, "+c.volume+"}], containers: [{name: db, "+c.container+"}]}",
			"status: {containerStatuses: [{name: db, "+c.status+"}]}")
		if got := mayBeConvertingData(pod); got != c.want {
			t.Errorf("%s: want %t, got %t", c.name, c.want, got)
		}
	}
}
