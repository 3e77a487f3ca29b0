package rollout

import (
	"cmp"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestNextToReplace(t *testing.T) {
	const (
		broken      = ""
		ready       = "status: {conditions: [{type: Ready, status: 'True'}]}\n"
		updated     = "metadata: {labels: {controller-revision-hash: new}}"
		terminating = "metadata: {deletionTimestamp: '2026-01-01T00:00:00Z'}"
		foreign     = "metadata: {ownerReferences: []}"
	)
	for _, c := range []struct {
		name, spec string
		pods       []string
		want       string
	}{
		{"the last pod", "", list(ready, broken), "db-1"},
		{"the first of two", "", list(broken, broken), "db-0"},
		{"while the first terminates", "", list(terminating, broken), ""},
		{"while a later one terminates", "", list(broken, ready+terminating), ""},
		{"while the first is missing", "", list(foreign, broken), ""},
		{"while the first starts", "", list(updated, broken), ""},
		{"after the first is ready", "", list(ready+updated, broken), "db-1"},
		{"while the new revision is broken too", "", list(broken, updated), ""},
		{"a pod of another owner", "", list(ready, foreign), ""},
		{"beyond the replicas", "", list(ready, ready, broken), ""},
		{"OnDelete", "updateStrategy: {type: OnDelete}", list(ready, broken), ""},
		{"below the partition", "updateStrategy: {rollingUpdate: {partition: 1}}", list(broken, broken), ""},
		{"at the partition", "updateStrategy: {rollingUpdate: {partition: 1}}", list(ready, broken), "db-1"},
		{"another first ordinal", "ordinals: {start: 1}", list(foreign, broken), "db-1"},
		{"below its partition", "ordinals: {start: 1}, updateStrategy: {rollingUpdate: {partition: 1}}", list(foreign, broken), ""},
	} {
		set := kubetest.Parse(t, "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db, uid: a}, status: {updateRevision: new}, spec: {replicas: 2, "+c.spec+"}}")[0]
		w := workload{id: set.ID, live: set.Content, owner: set.Content}
		for i, fields := range c.pods {
			w.pods = append(w.pods, merged[corev1.Pod](t, fmt.Sprintf("metadata: {name: db-%d, ownerReferences: [{uid: a, controller: true}]}", i), fields))
		}
		if got := cmp.Or(nextToReplace(w), &corev1.Pod{}).Name; got != c.want {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}

func TestIsBroken(t *testing.T) {
	const (
		crashed  = "{state: {terminated: {exitCode: 1}}}"
		creating = "phase: Pending, containerStatuses: [{state: {waiting: {reason: ContainerCreating}}}]"
	)
	for _, c := range []struct {
		name, status, event string
		want                bool
	}{
		{"crashed", "containerStatuses: [" + crashed + "]", "", true},
		{"beside a ready container", "containerStatuses: [" + crashed + ", {ready: true, state: {running: {}}}]", "", true},
		{"beside a recovering container", "containerStatuses: [" + crashed + ", {state: {running: {}}}]", "", false},
		{"recovering from a crash", "containerStatuses: [{state: {running: {}}, lastState: {terminated: {exitCode: 1}}}]", "", false},
		{"a running init container", "phase: Pending, initContainerStatuses: [{state: {running: {}}}]", "FailedMount", false},
		{"a completed init container", "initContainerStatuses: [{state: {terminated: {exitCode: 0}}}]", "", false},
		{"a missing image", "containerStatuses: [{state: {waiting: {reason: ImagePullBackOff}}}]", "", true},
		{"unschedulable", "conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable}]", "", true},
		{"starting", creating, "", false},
		{"a missing volume", creating, "FailedMount", true},
		{"on a lost node", "containerStatuses: [{ready: true, state: {running: {}}}]", "NodeNotReady", false},
	} {
		event := kubetest.Parse(t, "{apiVersion: v1, kind: Event, metadata: {name: a}, reason: '"+c.event+"'}")[0]
		r := replacer{server: &replay{states: []state{{object: event.Content}}}}
		if got := r.isBroken(t.Context(), merged[corev1.Pod](t, "status: {"+c.status+"}")); got != c.want {
			t.Errorf("%s: want %t, got %t", c.name, c.want, got)
		}
	}
}
