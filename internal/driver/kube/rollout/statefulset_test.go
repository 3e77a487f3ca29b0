package rollout

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestBlocksUpdate(t *testing.T) {
	for _, c := range []struct {
		name, set, pod string // the differences from the first case
		want           bool
	}{
		{name: "a broken old pod", want: true},
		{name: "a ready old pod", pod: "status: {conditions: [{type: Ready, status: 'True'}]}"},
		{name: "a broken new pod", pod: "metadata: {labels: {controller-revision-hash: new}}"},
		{name: "a pod that is being replaced", pod: "metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}"},
		{name: "a pod of another workload", pod: "metadata: {name: db-backup-1}"},
		{name: "parallel pod management", set: "spec: {podManagementPolicy: Parallel}"},
		{name: "an outdated status", set: "metadata: {generation: 1}"},
		{name: "below the partition", set: "spec: {updateStrategy: {rollingUpdate: {partition: 2}}}"},
		{name: "at the partition", set: "spec: {updateStrategy: {rollingUpdate: {partition: 1}}}", want: true},
	} {
		set := merged[appsv1.StatefulSet](t, "{metadata: {name: db}, status: {updateRevision: new}}", c.set)
		pod := merged[corev1.Pod](t, "metadata: {name: db-1, labels: {controller-revision-hash: old}}", c.pod)
		if got := blocksUpdate(set, pod); got != c.want {
			t.Errorf("%s: want %t, got %t", c.name, c.want, got)
		}
	}
}

func merged[T any](t *testing.T, texts ...string) *T {
	t.Helper()
	object := new(T)
	for _, text := range texts {
		if err := yaml.Unmarshal([]byte(text), object); err != nil {
			t.Fatal(err)
		}
	}
	return object
}
