package helm

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"helm.sh/helm/v4/pkg/kube"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

// The status of a workload needs a list of its pods. Here no list is answered until eight are requested.
func TestWaitReadsEightWorkloadsAtOnce(t *testing.T) {
	t.Parallel()
	const count = 8
	var workloads string
	for i := range count {
		workloads += manifestOf("apps/v1 StatefulSet", fmt.Sprint("namespace: shop, name: db", i), "spec: {replicas: 0, selector: {matchLabels: {a: b}}}")
	}
	w := &world{t: t, Server: kubetest.New(t)}
	w.env = []string{"KUBECONFIG=" + kubeconfigFor(t, w.Server)}
	w.Apply("helm", workloads)
	o, err := w.driver().connect(t.Context(), unitOf(t, "", ""), &redactor{})
	must(t, err)
	objects, err := o.helm.Objects.Build(strings.NewReader(workloads), false)
	must(t, err)

	var requests atomic.Int32
	allRequested, release := context.WithCancel(t.Context())
	defer release()
	w.On("list Pod", func() error {
		if requests.Add(1) == count {
			release()
		}
		<-allRequested.Done()
		return nil
	})
	client := writingClient{Client: o.helm.Objects, deployer: &deployer{waiting: func() {}}}
	waiter := observingWaiter{client: client, strategy: kube.StatusWatcherStrategy}
	err = waiter.call(t.Context(), kube.Waiter.Wait, objects, hosttest.Timeout)
	if got := requests.Load(); err != nil || got < count {
		t.Errorf("want %d requests at once, got %d: %v", count, got, err)
	}
}

func TestWaitForOnDelete(t *testing.T) {
	const briefly, strategy = "wait: true, timeoutSeconds: 1", "updateStrategy: {type: OnDelete}"
	agent := manifestOf("apps/v1 DaemonSet", "name: agent", "spec: {"+strategy+"}\nstatus: {desiredNumberScheduled: 1, currentNumberScheduled: 1, numberAvailable: 1}")
	store := manifestOf("apps/v1 StatefulSet", "name: db", "spec: {replicas: 1, selector: {matchLabels: {a: b}}, "+strategy+"}")
	runScenarios(t, deploying, map[string]scenario{
		"an outdated pod": {chart: agent, fields: "wait: true", want: []string{"WARN    DaemonSet shop/agent keeps 1 of 1 pod", "revisions: deployed."}},
		"no pod":          {chart: store, fields: briefly, want: []string{"error:", "the pods of StatefulSet shop/db did not run", "revisions: failed."}},
	})
}

func TestWaitSkipsACustomResourceThatWasNotReady(t *testing.T) {
	const waits, briefly = "wait: true", "wait: true, timeoutSeconds: 1"
	var (
		skips = []string{"WARN    Database shop/orders (example.test) is not ready", "live: a map[x:two]"}
		fails = []string{"error:", "!WARN"}
	)
	ready := func(status string) func(*world) {
		return edited("operator", database+"status: {conditions: [{type: Ready, status: '"+status+"'}]}")
	}
	running := given(applied("admin", definition("v1")), deployed(aOne+database+"size: 1\n", ""))
	broken := then(running, ready("False"))
	same, resized := aTwo+database+"size: 1\n", aTwo+database+"size: 2\n"
	relabelled := aTwo + manifestOf("example.test/v1 Database", "name: orders, labels: {chart: two}", "size: 1")
	workload := manifestOf("apps/v1 Deployment", "name: web", "spec: {replicas: 1}")
	runScenarios(t, deploying, map[string]scenario{
		"unchanged":                   {given: broken, chart: same, fields: waits, want: skips},
		"with other labels":           {given: broken, chart: relabelled, fields: waits, want: skips},
		"in a rollback":               {given: then(running, deployed(same, ""), deployed(aOne+database+"size: 1\n", ""), ready("False")), chart: same, fields: waits, unit: with(rolledBack), want: skips},
		"ready":                       {given: then(running, ready("True")), chart: same, fields: waits, want: []string{"!WARN"}},
		"without a wait":              {given: broken, chart: same, want: []string{"!WARN"}},
		"nothing to do":               {given: broken, chart: aOne + database + "size: 1\n", fields: waits, want: []string{"!WARN"}},
		"changed":                     {given: broken, chart: resized, fields: briefly, want: fails},
		"changed by a failed upgrade": {given: then(broken, applied("helm", database+"size: 2")), chart: resized, fields: briefly, want: fails},
		"broken by the upgrade":       {given: then(running, afterPreview(ready("False"))), chart: same, fields: briefly, want: fails},
		"being deleted": {given: then(broken, edited("operator", manifestOf("example.test/v1 Database", "name: orders, finalizers: [x]", "")),
			removed("Database shop/orders (example.test)")), chart: same, fields: briefly, want: fails},
		"a built-in workload": {given: given(deployed(aOne+workload, "")), chart: aTwo + workload, fields: briefly, want: fails},
	})
}
