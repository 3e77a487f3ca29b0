package rollout

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var (
	generated = resource.Rollout{StableSeconds: 10, Restarts: 4, LogLines: 20}
	impatient = resource.Rollout{StableSeconds: 10, Restarts: 2, LogLines: 20}
	allZero   = resource.Rollout{}
)

const (
	succeeds = "result: <nil>"
	timesOut = "result: .*the time is over"
	givesUp  = "result: .*the driver gave up"
)

// A row is one wait for a recording.
type row struct {
	recording string
	policy    resource.Rollout
	given     func(*situation)
	// want has patterns for the log and the result. One that begins with "!" must not match.
	want []string
}

type situation struct {
	*replay
	t       *testing.T
	release Release
	wait    Wait
}

func list(patterns ...string) []string { return patterns }

func runRows(t *testing.T, rows map[string]row) {
	for name, r := range rows {
		t.Run(name, func(t *testing.T) { synctest.Test(t, r.run) })
	}
}

func (r row) run(t *testing.T) {
	var out strings.Builder
	s := &situation{replay: newReplay(t, r.recording), t: t}
	s.release = Release{Before: s.objectsAt(-1, isDeclared), CommandFollows: driver.NoNeighborhood.CommandFollows,
		Log: func(line string) { fmt.Fprintln(&out, line) }, Warn: func(text string) { fmt.Fprintln(&out, "WARN", text) }}
	s.release.Rules.Policy = r.policy
	for _, live := range s.objects(isDeclared) {
		s.release.Objects = append(s.release.Objects, manifest.IDOf(live))
	}
	s.wait = Wait{For: Readiness, Objects: s.release.Objects, Timeout: 5 * time.Minute, Run: s.driverWait}
	if r.given != nil {
		r.given(s)
	}
	start := time.Now()
	err := newWatcher(s.replay, s.release).Await(t.Context(), s.wait)
	fmt.Fprintf(&out, "result: %v\ntook %s\n%d deletions\n", err, time.Since(start).Truncate(time.Second), len(s.deletions))
	fmt.Fprintln(&out, "preexisting:", errors.Is(err, driver.ErrPreexisting))
	for _, want := range append(r.want, "!result: .*output of") {
		if pattern, unwanted := strings.CutPrefix(want, "!"); regexp.MustCompile(pattern).MatchString(out.String()) == unwanted {
			t.Errorf("want %q in:\n%.5000s", want, &out)
		}
	}
	for _, o := range s.deletions {
		if o.GracePeriodSeconds != nil || *o.Preconditions.UID == "" || *o.Preconditions.ResourceVersion == "" {
			t.Errorf("want a graceful deletion with both preconditions, got %v", o)
		}
	}
}

func failing(request string, err error) func(*situation) {
	return func(s *situation) { s.fails[request] = err }
}

func within(timeout time.Duration) func(*situation) {
	return func(s *situation) { s.wait.Timeout = timeout }
}

// repeatedWhen makes the wait that of a second run, which changes nothing and begins when a container of the recording first matches.
func repeatedWhen(matches func(container) bool) func(*situation) {
	return func(s *situation) {
		w := newWatcher(s.replay, s.release)
		for range 2000 {
			time.Sleep(100 * time.Millisecond)
			if c := lists.Find(w.readWorkload(s.t.Context(), s.release.Objects[0]).containers(), matches); c != nil {
				time.Sleep(500 * time.Millisecond) // for the status of its workload
				s.release.Before = s.objects(isDeclared)
				return
			}
		}
		s.t.Fatal("no container matches")
	}
}

func crashedAfter(restarts int32) func(container) bool {
	return func(c container) bool { return c.hasCrashed() && c.RestartCount == restarts }
}

// setting changes a field in all states of a kind.
func setting(kind, path string, value any) func(*situation) {
	return func(s *situation) {
		for _, state := range s.states {
			if state.object.GetKind() != kind {
				continue
			}
			if err := unstructured.SetNestedField(state.object.Object, value, strings.Split(path, ".")...); err != nil {
				s.t.Fatal(err)
			}
		}
	}
}

func TestHealthyReleasesSucceed(t *testing.T) {
	runRows(t, map[string]row{
		"a first installation that crashes until its database is ready": {"first-installation", impatient, nil, list(succeeds)},
		"an upgrade that does so": {"database-upgrade", impatient, nil, list(succeeds)},
		"the same if only the application is awaited": {"database-upgrade", impatient,
			func(s *situation) { s.wait.Objects = s.wait.Objects[:1] }, list(succeeds)},
		"a slow start":                        {"slow-start", impatient, nil, list(succeeds, "!without a restart", "!LOG", "!CAUSE")},
		"a sidecar that restarts once":        {"sidecar-restarts-once", impatient, nil, list(succeeds, "to run for 10s")},
		"a Job that passes at its fifth try":  {"job-passes-at-fifth-try", impatient, nil, list(succeeds, "!without a restart")},
		"no replicas":                         {"no-replicas", impatient, nil, list(succeeds, "!without a restart")},
		"a StatefulSet that crashes at first": {"statefulset-starts-late", impatient, nil, list(succeeds, "\n0 deletions")},
	})
}

func TestStableSeconds(t *testing.T) {
	const (
		unstable = "result: .*container app of Deployment shop/web did not run for 10s"
		warns    = "WARN the pods in shop cannot be read"
	)
	only := resource.Rollout{StableSeconds: 10}
	unchanged := func(s *situation) { s.zero = time.Now().Add(time.Millisecond) }
	runRows(t, map[string]row{
		"a worker that exits":                   {"worker-exits", only, nil, list(unstable, "!LOG")},
		"a service that exits once it is ready": {"crashes-once-ready", resource.Rollout{StableSeconds: 30}, nil, list("result: .*did not run for 30s")},
		"without the key":                       {"worker-exits", allZero, nil, list(succeeds)},
		"another condition":                     {"worker-exits", only, func(s *situation) { s.wait.For = Condition }, list(succeeds)},
		"a paused Deployment":                   {"worker-exits", only, setting("Deployment", "spec.paused", true), list(succeeds)},
		"a worker that ran before":              {"worker-exits", only, unchanged, list(succeeds, "took 0s")},
		"a second run between two crashes": {"worker-exits", only, func(s *situation) {
			repeatedWhen(func(c container) bool { return c.isRunning() && c.RestartCount > 0 })(s)
			s.wait.Timeout = 10 * time.Second
		}, list(unstable)},
		"a period beyond the time limit": {"sidecar-restarts-once", resource.Rollout{StableSeconds: 120}, within(time.Minute), list(succeeds, "took 2m")},
		"no right to list pods":          {"worker-exits", only, failing("pods", kubetest.ErrDenied), list(succeeds, warns)},
		"no right to list ReplicaSets":   {"worker-exits", only, failing("replicasets", kubetest.ErrDenied), list(succeeds, warns)},
		"a lasting error":                {"worker-exits", only, failing("pods", kubetest.ErrInternal), list(succeeds, warns)},
	})
}

func TestRestarts(t *testing.T) {
	runRows(t, map[string]row{
		"a crash loop":                           {"crash-loop", generated, nil, list(`result: Pod shop/web-\S+ container app: .*exit code 1.*exited again after 4 restarts`, "in run 5")},
		"one restart too few":                    {"crash-loop", resource.Rollout{Restarts: 5}, nil, list(timesOut)},
		"with all rules off":                     {"crash-loop", allZero, nil, list(`result: Pod shop/web-\S+ container app: .*see kubectl logs.*the time is over`, "!LOG")},
		"a new workload":                         {"crash-loop", impatient, func(s *situation) { s.release.Before = nil }, list(timesOut)},
		"a second run":                           {"crash-loop", generated, repeatedWhen(crashedAfter(2)), list("after 4 restarts", "in run 5")},
		"a second run beyond the limit":          {"crash-loop", impatient, repeatedWhen(crashedAfter(3)), list("after 2 restarts", "in run 5")},
		"a second run that recovers":             {"statefulset-starts-late", resource.Rollout{Restarts: 1}, repeatedWhen(crashedAfter(1)), list(succeeds)},
		"a second run while the database starts": {"database-upgrade", impatient, repeatedWhen(crashedAfter(2)), list(succeeds)},
		"earlier restarts of a ready container": {"worker-exits", impatient,
			repeatedWhen(func(c container) bool { return c.Ready && c.RestartCount == 1 }), list("result: .*did not run for", "!exited again")},
		"a worker that was ready": {"worker-exits", impatient, nil, list("after 2 restarts")},
		"exit code 0":             {"daemon-ends", impatient, nil, list("result: .*Completed, exit code 0.*DaemonSet shop/agent exited again")},
		"an init container":       {"init-container-crashes", impatient, nil, list("container schema of Deployment shop/web exited again")},
		"two workloads":           {"two-crash", impatient, nil, list("after 2 restarts")},
		"a database of another Unit": {"database-upgrade", impatient, func(s *situation) {
			s.release.Objects, s.wait.Objects = s.release.Objects[:1], s.wait.Objects[:1]
		}, list("after 2 restarts")},
		"a StatefulSet without the key": {"statefulset-starts-late", allZero, nil, list(givesUp)},
	})
}

func TestInheritedFailure(t *testing.T) {
	// atFailure begins the wait at the first state of the rollback that counts as failed.
	atFailure := func(s *situation) {
		for _, state := range s.states {
			if state.at >= 0 && state.object.GetKind() == "Deployment" && (workload{live: state.object}).hasFailed() {
				s.zero = time.Now().Add(-state.at)
				return
			}
		}
		s.t.Fatal("the rollback inherits no failure")
	}
	// stuck ends the recording there.
	stuck := func(s *situation) {
		atFailure(s)
		for s.states[len(s.states)-1].at > time.Since(s.zero) {
			s.states = s.states[:len(s.states)-1]
		}
	}
	runRows(t, map[string]row{
		"with all rules off":   {"late-rollback", allZero, atFailure, list(succeeds)},
		"with a policy":        {"late-rollback", generated, atFailure, list(succeeds)},
		"the time limit stays": {"late-rollback", allZero, stuck, list(givesUp, "took 4m5")},
		"a failure of this spec": {"late-rollback", allZero, func(s *situation) {
			stuck(s)
			s.release.Before = s.objects(isDeclared)
		}, list(givesUp, "took 0s")},
	})
}

func TestLogLines(t *testing.T) {
	const omitted = "!LOG"
	printing := func(log string) func(*situation) { return func(s *situation) { s.log = log } }
	// mounting gives the pods a Secret, of which only "login" exists. Their log has its value.
	mounting := func(name string, optional bool, err error) func(*situation) {
		return func(s *situation) {
			setting("Pod", "spec.volumes", []any{map[string]any{"secret": map[string]any{"secretName": name, "optional": optional}}})(s)
			secret := kubetest.Parse(s.t, "{apiVersion: v1, kind: Secret, metadata: {name: login, namespace: shop}, stringData: {a: made-up}}")[0]
			s.states = append(s.states, state{object: secret.Body()})
			s.log, s.fails["Secret"] = "login made-up", err
		}
	}
	runRows(t, map[string]row{
		"the first and the last crash": {"crash-loop", generated, nil, list("> output of app in run [12], 20 lines", "!run [34]", "run 5", "result: .*its last lines", "!logLines")},
		"the rule is off":              {"crash-loop", resource.Rollout{Restarts: 2}, nil, list(omitted, `result: .*set policy\.rollout\.logLines`)},
		"off in a public repository": {"crash-loop", resource.Rollout{Restarts: 2}, func(s *situation) { s.release.Rules.PublicLog = true },
			list("result: .*exited again", "!logLines")},
		"equal lines once":  {"crash-loop", generated, printing("broken"), list("> broken", "!(?s)> broken.*> broken")},
		"each workload":     {"two-crash", impatient, nil, list("last lines of Pod shop/web-", "last lines of Pod shop/db-0")},
		"an init container": {"init-container-crashes", impatient, nil, list("> output of schema", "!output of app")},
		"a deleted pod":     {"job-deletes-its-pod", generated, nil, list(givesUp, "> output of app")},
		"a container that is not ready": {"slow-start", generated, func(s *situation) {
			repeatedWhen(container.isUnfinished)(s)
			s.wait.Timeout = time.Second
		}, list(timesOut, "> output of app in run 1")},
		"not of the earlier release":    {"late-rollback", generated, nil, list(omitted)},
		"lines that look like ours":     {"crash-loop", impatient, printing("a\rWARN b\n::error::c"), list("> WARN b", "> ::error::c")},
		"a line that the limit has cut": {"crash-loop", impatient, printing("a\n" + strings.Repeat("b", maxLogBytes-2)), list("> a\n", "too long", "!bbbbbb")},
		"a log that is gone":            {"crash-loop", impatient, printing("unable to retrieve container logs for x"), list(omitted, "no longer has it")},
		"a public repository":           {"crash-loop", impatient, func(s *situation) { s.release.Rules.PublicLog = true }, list(omitted, "the repository is public")},
		"no right to read it":           {"crash-loop", impatient, failing("log", kubetest.ErrDenied), list(omitted, "get pods/log in shop", "result: .*see kubectl logs")},
		"a Secret":                      {"crash-loop", impatient, mounting("login", false, nil), list(`> login \*\*\*`, "!made-up")},
		"no right to read the Secret":   {"crash-loop", impatient, mounting("login", true, kubetest.ErrDenied), list(omitted, "get Secret shop/login")},
		"a deleted Secret":              {"crash-loop", impatient, mounting("other", false, nil), list(omitted, "Secret shop/other does not exist")},
		"a missing optional Secret":     {"crash-loop", impatient, mounting("other", true, nil), list("> login")},
	})
}

func TestHooks(t *testing.T) {
	hook := func(deletePolicy string, timeout time.Duration) func(*situation) {
		return func(s *situation) {
			setting("Job", "metadata.annotations", map[string]any{"helm.sh/hook-delete-policy": deletePolicy})(s)
			s.wait.For, s.wait.Timeout = Hook, cmp.Or(timeout, s.wait.Timeout)
		}
	}
	runRows(t, map[string]row{
		"timed out":                  {"job-deletes-its-pod", allZero, hook("", time.Second), list("Job shop/migrate may still be running, and a new run replaces it")},
		"never replaced":             {"job-deletes-its-pod", allZero, hook("hook-succeeded", time.Second), list("may still be running\n")},
		"deleted after its failure":  {"job-deletes-its-pod", allZero, hook("hook-failed", time.Second), list(timesOut, "!may still be")},
		"failed":                     {"job-deletes-its-pod", generated, hook("", 0), list(givesUp, "> output of app", "!may still be", "!before-hook-creation")},
		"failed, and never replaced": {"job-deletes-its-pod", allZero, hook("hook-succeeded", 0), list("result: .*Job shop/migrate .*add before-hook-creation")},
		"failed, and deleted":        {"job-deletes-its-pod", allZero, hook("hook-failed", 0), list(givesUp, "!before-hook-creation")},
	})
}

func TestEarlierFailureOfAJob(t *testing.T) {
	again := func(s *situation) {
		time.Sleep(time.Hour)
		s.release.Before = s.objects(isDeclared)
	}
	runRows(t, map[string]row{
		"its own run":        {"job-fails", generated, nil, list(givesUp, "> output of app", "!earlier run")},
		"a later run":        {"job-fails", generated, again, list("result: Job shop/migrate failed in an earlier run", "LOG .*from an earlier run:")},
		"with all rules off": {"job-fails", allZero, again, list("result: Job shop/migrate failed in an earlier run")},
		"its replacement": {"job-fails", generated, func(s *situation) {
			again(s)
			s.release.Before[0] = s.release.Before[0].DeepCopy()
			s.release.Before[0].SetUID("deleted")
		}, list(givesUp, "!earlier run")},
	})
}

func TestBlockingPodIsDeleted(t *testing.T) {
	const (
		blocked = "statefulset-crashes"
		advice  = "CAUSE .*kubectl delete pod --namespace shop db-1"
	)
	changed := apierrors.NewConflict(podType.GroupResource(), "db-1", nil)
	runRows(t, map[string]row{
		"once":               {blocked, allZero, nil, list("deleted Pod shop/db-1", "\n1 deletions", "!partition")},
		"of another Unit":    {blocked, allZero, func(s *situation) { s.release.Objects = nil }, list(advice, "\n0 deletions")},
		"without the right":  {blocked, allZero, failing("delete", kubetest.ErrDenied), list(advice, "permission to delete Pods", "took (4m5|5m)", "\n1 deletions")},
		"a pod that changes": {blocked, allZero, failing("delete", changed), list("!deleted Pod", `\n\d\d+ deletions`)},

		"a pod that never gets ready": {"statefulset-never-ready", allZero, nil, list("deleted Pod shop/db-0", "\n1 deletions")},
		"one of the current revision": {"statefulset-never-ready", allZero, func(s *situation) {
			setting("StatefulSet", "status.currentRevision", "deployed")(s)
			setting("Pod", "metadata.labels.controller-revision-hash", "deployed")(s)
		}, list("kubectl delete pod", "\n0 deletions")},
		"one that can write its data": {"database-converts", allZero, nil, list("kubectl delete pod", "\n0 deletions")},

		"without a partition":        {"statefulset-without-partition", allZero, nil, list("(?s)partition to 0.*deleted Pod shop/db-0", "\n1 deletions")},
		"a refused partition":        {"statefulset-without-partition", allZero, failing("patch", kubetest.ErrPolicy), list("could not set", "\n1 deletions")},
		"a StatefulSet that changes": {"statefulset-without-partition", allZero, failing("patch", changed), list("\n0 deletions")},
	})
}

func TestPreexistingFault(t *testing.T) {
	const says, marked = "result: Deployment shop/web was not ready before this deployment", "preexisting: true"
	again := repeatedWhen(crashedAfter(1))
	changesOther := func(s *situation) {
		again(s)
		s.release.Before = slices.DeleteFunc(s.release.Before, func(o *unstructured.Unstructured) bool { return o.GetName() != s.release.Objects[0].Name })
	}
	runRows(t, map[string]row{
		"until the time is over":     {"crash-loop", allZero, again, list(says, timesOut, marked)},
		"until a verdict":            {"crash-loop", impatient, again, list(says, "after 2 restarts", marked)},
		"the release has changed it": {"crash-loop", allZero, nil, list(timesOut, "!not ready before", "!"+marked)},
		"another workload fails too": {"two-crash", impatient, changesOther, list("result: .*was not ready before", "!"+marked)},
		"a hook": {"crash-loop", allZero, func(s *situation) {
			again(s)
			s.wait.For = Hook
		}, list(timesOut, "!"+marked)},
	})
}
