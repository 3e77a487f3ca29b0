package rollout

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestPodCauses(t *testing.T) {
	const logs = "; see kubectl logs --namespace shop web --container app"
	for _, c := range []struct{ name, status, want string }{
		{"starting", "containerStatuses: [{name: app, state: {waiting: {reason: ContainerCreating}}}]", ""},
		{"finished init container", "initContainerStatuses: [{name: app, state: {terminated: {exitCode: 0}}}]", ""},
		{"recovered", "containerStatuses: [{name: app, ready: true, lastState: {terminated: {exitCode: 1}}}]", ""},
		{"ready", "containerStatuses: [{name: app, ready: true, state: {running: {}}}]", ""},
		{"not ready", "containerStatuses: [{name: app, state: {running: {}}}]", "Pod shop/web, container app: running, but not ready" + logs},
		{"unfinished init container", "phase: Pending, initContainerStatuses: [{name: app, state: {running: {}}}]",
			"Pod shop/web, container app: still running" + logs},
		{"pull error", `containerStatuses: [{name: app, state: {waiting: {reason: ErrImagePull, message: "no such\ntag"}}}]`,
			"Pod shop/web, container app: ErrImagePull: no such tag"},
		{"unschedulable", "conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: Insufficient cpu}]",
			"Pod shop/web: Unschedulable: Insufficient cpu"},
		{"evicted", "reason: Evicted, message: low on memory", "Pod shop/web: Evicted: low on memory"},
		{"failed init container", "initContainerStatuses: [{name: app, state: {terminated: {exitCode: 2, reason: Error, message: secret}}}]",
			"Pod shop/web, container app: Error, exit code 2" + logs},
		{"between crashes", "containerStatuses: [{name: app, state: {running: {}}, lastState: {terminated: {exitCode: 1, reason: Error}}}]",
			"Pod shop/web, container app: restarted after Error, exit code 1" + logs + " --previous"},
	} {
		var pod corev1.Pod
		if err := yaml.Unmarshal([]byte("{metadata: {namespace: shop, name: web}, status: {"+c.status+"}}"), &pod); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(podCauses(&pod)); got != "["+c.want+"]" {
			t.Errorf("%s: want [%s], got %s", c.name, c.want, got)
		}
	}
}
