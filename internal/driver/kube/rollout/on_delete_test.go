package rollout

import (
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// ofKind limits the wait to the workloads of a kind.
func ofKind(kind string) func(*situation) {
	return func(s *situation) {
		s.wait.Objects = slices.DeleteFunc(slices.Clone(s.wait.Objects), func(id manifest.ID) bool { return id.Kind != kind })
	}
}

func both(first, second func(*situation)) func(*situation) {
	return func(s *situation) {
		first(s)
		second(s)
	}
}

func commandFollows(follows bool) func(*situation) {
	return func(s *situation) { s.release.CommandFollows = func() bool { return follows } }
}

func TestOnDelete(t *testing.T) {
	const (
		never, sealed = "on-delete-never-starts", "on-delete-sealed"
		setIsDown     = "result: .*the pods of StatefulSet shop/db did not run within"
		agentIsDown   = "result: .*the pods of DaemonSet shop/agent did not run within"
	)
	sets, daemons, unreadable := ofKind("StatefulSet"), ofKind("DaemonSet"), failing("pods", kubetest.ErrDenied)
	runRows(t, map[string]row{
		"a StatefulSet that never starts": {never, generated, sets, list(setIsDown, "result: .*ErrImageNeverPull", "took 5m", "preexisting: false")},
		"with all rules off":              {never, allZero, sets, list(setIsDown)},
		"a DaemonSet that never starts":   {never, allZero, daemons, list(agentIsDown)},
		"a new pod before a Command":      {never, allZero, both(sets, commandFollows(true)), list(setIsDown)},
		"a second run": {never, allZero, both(sets, func(s *situation) {
			time.Sleep(time.Minute)
			s.release.Before = s.objects(isDeclared)
		}), list(setIsDown, "preexisting: true")},

		"a StatefulSet whose pods may not be listed": {never, allZero, both(sets, unreadable), list(succeeds, "WARN the pods in shop cannot be read")},
		"a DaemonSet needs only its status":          {never, allZero, both(daemons, unreadable), list(agentIsDown)},
		"a workload that cannot be read":             {never, allZero, both(daemons, failing("DaemonSet", kubetest.ErrInternal)), list(agentIsDown)},

		"a sealed store":                 {sealed, generated, nil, list(succeeds, `took \d+s`, "!WARN", "!CAUSE")},
		"it lacks parallel pods":         {sealed, allZero, setting("StatefulSet", "spec.podManagementPolicy", "Parallel"), list(setIsDown)},
		"no replicas":                    {sealed, allZero, setting("StatefulSet", "spec.replicas", int64(0)), list(succeeds, "!WARN")},
		"a sealed store that restarted":  {"on-delete-sealed-after-restart", generated, nil, list(succeeds, "took 1m", "CAUSE .*restarted after Error, exit code 1")},
		"its minute ends after the time": {"on-delete-sealed-after-restart", generated, within(30 * time.Second), list(succeeds, "took 1m")},
		"a slow crash loop":              {"on-delete-crashes-slowly", generated, nil, list(setIsDown, "> output of app")},
		"its restarts count":             {"on-delete-crashes-slowly", resource.Rollout{StableSeconds: 10, Restarts: 1}, nil, list("result: .*exited again after 1 restart")},
	})
}

func TestOutdatedPods(t *testing.T) {
	const (
		kept, crashing = "on-delete-keeps-pods", "on-delete-old-pods-crash"
		noDeletion     = "\n0 deletions"
	)
	runRows(t, map[string]row{
		"healthy ones are counted": {kept, generated, commandFollows(true), list(succeeds, noDeletion, "!failing",
			"WARN StatefulSet shop/db keeps 2 of 2 pods at an earlier revision.*OnDelete",
			"WARN DaemonSet shop/agent keeps 1 of 1 pod at an earlier revision.*OnDelete",
			"WARN StatefulSet shop/queue keeps 1 of 2 pods at an earlier revision.*partition 1")},
		"with all rules off":  {kept, allZero, nil, list(succeeds, "db keeps 2 of 2", "agent keeps 1 of 1", "queue keeps 1 of 2")},
		"not of another Unit": {kept, allZero, func(s *situation) { s.release.Objects = nil }, list(succeeds, "!WARN")},

		"those of a StatefulSet crash": {crashing, generated, both(ofKind("StatefulSet"), commandFollows(false)),
			list("result: .*exit code 1.*kubectl delete pod --namespace shop db-0", "> output of app", "!blocks the update", "preexisting: true", noDeletion)},
		"those of a DaemonSet crash": {crashing, allZero, ofKind("DaemonSet"), list("result: .*kubectl delete pod --namespace shop agent-", "preexisting: true", noDeletion)},
		"a Command may replace them": {crashing, generated, commandFollows(true), list(succeeds, `took \ds`, noDeletion,
			"WARN StatefulSet shop/db has pods that were failing.*: db-0", "WARN DaemonSet shop/agent has pods that were failing")},
		"one fails only after the release": {kept, generated, both(commandFollows(true), func(s *situation) {
			pod := s.objectsAt(-1, func(o *unstructured.Unstructured) bool { return o.GetName() == "db-0" })[0].DeepCopy()
			pod.Object["status"] = map[string]any{"phase": "Pending"}
			s.states = append(s.states, state{at: time.Since(s.zero) + 5*time.Second, object: pod})
		}), list("result: .*the pods of StatefulSet shop/db did not run", "preexisting: false")},
	})
}
