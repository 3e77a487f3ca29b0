package delivery_test

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

func TestWaitsBeforePruning(t *testing.T) {
	const waiting = "waitForWorkloads: true"
	running := object("batch/v1", "Job", "j", "spec: {}")
	// afterApply changes the situation when the wait first reads the Job.
	afterApply := func(do func(*fixture) error) func(*fixture) {
		return func(f *fixture) {
			f.before("apply Job", func() { f.On("get Job", once(func() error { return do(f) })) })
		}
	}
	vanishes := afterApply(func(f *fixture) error {
		f.Delete("Job shop/j")
		return nil
	})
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
		"no right to read it":       stops(running, "read Job j", afterApply(func(*fixture) error { return kubetest.ErrDenied })),
		"a Job that completes": prunes(running, "all workloads are ready", afterApply(func(f *fixture) error {
			f.Edit("controller", object("batch/v1", "Job", "j", "status: {conditions: [{type: Complete, status: 'True'}]}"))
			return nil
		})),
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
