package delivery_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestWaitsBeforePruning(t *testing.T) {
	const waiting = "waitForWorkloads: true"
	running := object("batch/v1", "Job", "j", "spec: {}")
	// afterApply changes the situation before the applied Job is first read. The change must last, because the wait and the rollout's
	// watcher both read the Job, and either can be first.
	afterApply := func(change func(*fixture)) func(*fixture) {
		return func(f *fixture) {
			f.before("apply Job", func() { f.before("get Job", func() { change(f) }) })
		}
	}
	vanishes := afterApply(func(f *fixture) { f.Delete("Job shop/j") })
	denied := func(f *fixture) { f.before("apply Job", func() { f.Fail("get Job", kubetest.ErrDenied) }) }
	stops := func(next, fails string, given func(*fixture)) row {
		return row{settings: waiting, deployed: a, given: given, next: next, plan: "create Job j; destroy ConfigMap a", writes: "apply Job j", fails: fails}
	}
	prunes := func(next, says string, given func(*fixture)) row {
		r := stops(next, "", given)
		r.writes, r.says = "apply Job j; delete ConfigMap a", says
		return r
	}
	runRows(t, map[string]row{
		"a Job that is deleted":     stops(running, "it has failed: it does not exist", vanishes),
		"a Job that deletes itself": prunes(strings.Replace(running, "spec: {", "spec: {ttlSecondsAfterFinished: 0", 1), "counts as complete", vanishes),
		"no right to read it":       stops(running, "read Job j", denied),
		"a Job that completes": prunes(running, "all workloads are ready", afterApply(func(f *fixture) {
			f.Edit("controller", object("batch/v1", "Job", "j", "status: {conditions: [{type: Complete, status: 'True'}]}"))
		})),
	})
}

func TestWaitEntriesBesideWorkloads(t *testing.T) {
	deployment := func(name, replicas string) string {
		return object("apps/v1", "Deployment", name, "spec: {replicas: "+replicas+"}, status: {conditions: [{type: Available, status: 'True'}]}")
	}
	stuck, long := deployment("web", "1"), object("batch/v1", "Job", "long", "spec: {}")
	// beside returns a row that waits for one object, and has a workload that never gets ready.
	beside := func(resource, workload, field, fails string) row {
		address := short(kubetest.Parse(t, workload)[0].String())
		return row{settings: field + ", wait: [{resource: " + resource + ", namespace: shop, condition: Current}]", next: workload,
			given: func(f *fixture) { f.Apply("admin", a+job("done", "Complete")+deployment("idle", "0")) },
			plan:  "create " + address, writes: "apply " + address, fails: fails}
	}
	runRows(t, map[string]row{
		"an entry for a ConfigMap":  beside("configmap/a", stuck, defaultWait, "set waitForWorkloads: false"),
		"for a Job":                 beside("job/done", stuck, defaultWait, "Deployment web to be ready"),
		"for a Deployment":          beside("deployments.apps/idle", stuck, defaultWait, ""),
		"any entry beside a Job":    beside("configmap/a", long, defaultWait, ""),
		"the wait is turned off":    beside("configmap/a", stuck, "waitForWorkloads: false", ""),
		"it is turned on for a Job": beside("deployment/idle", long, "waitForWorkloads: true", "Job long to be ready"),
	})
}

func TestWaitForOnDelete(t *testing.T) {
	agent := func(available string) string {
		return object("apps/v1", "DaemonSet", "agent", "spec: {updateStrategy: {type: OnDelete}}, "+
			"status: {desiredNumberScheduled: 1, currentNumberScheduled: 1, numberAvailable: "+available+"}")
	}
	const created, applied, kept = "create DaemonSet agent", "apply DaemonSet agent", "DaemonSet agent keeps 1 of 1 pod at an earlier revision"
	runRows(t, map[string]row{
		"an outdated pod": {settings: defaultWait, next: agent("1"), plan: created, writes: applied, says: kept},
		"with an entry":   {settings: "wait: [{resource: daemonset/agent, namespace: shop, condition: Current}]", next: agent("1"), plan: created, writes: applied, says: kept},
		"it is down":      {settings: defaultWait, next: agent("0"), plan: created, writes: applied, fails: "the pods of DaemonSet agent did not run within 1s"},
	})
}

// The autoscaler decides the replicas only if it outlasts the release.
func TestPruningOfAnAutoscaler(t *testing.T) {
	web := func(replicas string) string {
		return object("apps/v1", "Deployment", "web", "spec: {replicas: "+replicas+"}")
	}
	autoscaler := func(metadata string) string {
		return object("autoscaling/v2", "HorizontalPodAutoscaler", metadata, "spec: {scaleTargetRef: {kind: Deployment, name: web}}")
	}
	const forgets = "forget HorizontalPodAutoscaler web"
	deployed := web("2") + autoscaler("web")
	runRows(t, map[string]row{
		"it is pruned":    {deployed: deployed, next: web("1"), run: plan, plan: "update Deployment web; destroy HorizontalPodAutoscaler web"},
		"without prune":   {settings: "prune: false", deployed: deployed, next: web("1"), run: plan, plan: forgets},
		"it is protected": {deployed: web("2") + autoscaler("web"+kept), next: web("1"), run: plan, plan: forgets},
		"it is another's": {deployed: web("2"), given: func(f *fixture) { f.Apply("kubectl", autoscaler("web")) }, next: web("1"), run: plan},
	})
}
