package pods

import (
	"cmp"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A scenario is a release and the ones before it.
type scenario struct {
	// good succeeds and then bad fails, if they are set. next is the release under test.
	good, bad, next string
	// then, if set, precedes next.
	then func(*namespace)
	// hangs shortens the time limit of the releases that fail.
	hangs bool
	// policy is that of a new Environment by default.
	policy string
	code   int
	want   []string
	// until is a pattern for the state with which a recording ends.
	until string
}

func scenarios() map[string]scenario {
	const (
		// A busy kubelet can take ten seconds to report an exit.
		impatient = "stableSeconds: 30, restarts: 2, logLines: 20"
		recreate  = "strategy: {type: Recreate}"
		lastLine  = "> no table invoices"
	)
	healthy, crashing := running(serves, probed), running(crashes, probed)
	db := func(fields, pod string) string { return workload("StatefulSet", "db", fields, pod) }
	// The database becomes ready only after the fifth start of the application.
	slowDatabase := web("", running("echo >> /shared/tries; [ -e /shared/up ] || exit 1; "+serves, probed)) +
		db("", running("until [ `cat /shared/tries | wc -l` -ge 5 ]; do sleep 2; done; sleep 5; touch /shared/up; "+serves, probed))
	runsUnready := func(n *namespace) { n.awaitPod("db-0", "{..command[2]} {.status.phase}", "sleep 9999 Running") }
	const converts, bareStrategy = "touch /shared/converting; exec sleep 9999", "replicas: 2, updateStrategy: {type: RollingUpdate}"
	needsSpace := running("[ ! -e /shared/full ] || exit 1; ("+serves+") & until [ -e /shared/full ]; do sleep 1; done; exit 1", probed)
	fillDisk := func(n *namespace) {
		check(n.t, os.WriteFile(n.shared("full"), nil, 0o644))
		n.awaitPod("db-0", "{..waiting.reason}", "CrashLoopBackOff")
		n.awaitPod("db-1", "{..waiting.reason}", "CrashLoopBackOff")
	}
	return map[string]scenario{
		"first-installation": {next: slowDatabase, until: rolledOut(1)},
		"database-upgrade":   {good: web("", healthy) + db("", healthy), next: slowDatabase, until: rolledOut(2)},
		"slow-start":         {good: web("", healthy), next: web("", running("sleep 30; "+serves, probed)), until: rolledOut(2)},
		"sidecar-restarts-once": {good: web("", healthy), want: []string{"to run for 10s without a restart"}, until: `"ready":true,"restartCount":1`,
			next: web("", healthy+", initContainers: ["+container("proxy", "sleep 5; "+failsUntilTry(2)+"exec sleep 9999", "restartPolicy: Always")+"]")},
		"job-passes-at-fifth-try": {good: web("", healthy), next: web("", healthy) + job("", "OnFailure", failsUntilTry(5)), policy: impatient, until: "completionTime"},
		"no-replicas":             {good: web("", healthy), next: web("replicas: 0", running(crashes, "")), until: rolledOut(2)},
		"statefulset-starts-late": {next: db("", running(failsUntilTry(3)+serves, probed)), until: `"readyReplicas":1`},

		"crash-loop": {good: web("", healthy), next: web("", crashing), code: 1, want: []string{lastLine, "after 4 restarts"}, until: crashedAfter(4)},
		"worker-exits": {good: web("", running(serves, "")), next: web("", running("sleep 2; "+crashes, "")), policy: impatient,
			code: 1, want: []string{lastLine, "after 2 restarts"}, until: crashedAfter(2)},
		"crashes-once-ready": {good: web("", healthy), next: web("", running("("+serves+") & sleep 8; "+crashes, probed)), policy: impatient,
			code: 1, want: []string{lastLine, "after 2 restarts"}, until: crashedAfter(2)},
		"daemon-ends": {good: workload("DaemonSet", "agent", "", healthy), next: workload("DaemonSet", "agent", "", running("sleep 2", "")), policy: impatient,
			code: 1, want: []string{"Completed, exit code 0", "after 2 restarts"}, until: crashedAfter(2)},
		"init-container-crashes": {good: web("", healthy), next: web("", healthy+", initContainers: ["+container("schema", crashes, "")+"]"), policy: impatient,
			code: 1, want: []string{lastLine, "container schema of Deployment"}, until: crashedAfter(2)},
		"two-crash": {good: web("", healthy) + db("", healthy), next: web("", crashing) + db("", crashing), policy: impatient,
			code: 1, want: []string{lastLine, "after 2 restarts"}, until: crashedAfter(3)},
		"job-fails":           {next: job("backoffLimit: 0", "Never", crashes), code: 1, want: []string{lastLine}, until: `"type":"Failed"`},
		"job-deletes-its-pod": {next: job("backoffLimit: 2", "OnFailure", crashes), code: 1, want: []string{lastLine}, until: `"type":"Failed"`},

		"late-rollback": {good: web(recreate, healthy), bad: web(recreate+", progressDeadlineSeconds: 10", crashing), next: web(recreate, healthy), until: rolledOut(3)},
		"statefulset-crashes": {good: db("replicas: 2", healthy), bad: db("replicas: 2", crashing), next: db("replicas: 2", healthy), policy: impatient,
			want: []string{"db-1, a broken pod of an earlier revision", "!db-0, a broken pod"}, until: `"observedGeneration":3`},
		"statefulset-never-ready": {good: db("", healthy), bad: db("", running("exec sleep 9999", probed)), then: runsUnready, next: db("", healthy), hangs: true,
			want: []string{"db-0, a broken pod of an earlier revision"}, until: `"observedGeneration":3`},
		"database-converts": {good: db("", healthy), bad: db("", running(converts, probed)), then: runsUnready, next: db("", healthy), hangs: true,
			code: 1, want: []string{"kubectl delete pod", "!a broken pod"}, until: `"observedGeneration":3`},
		"statefulset-without-partition": {good: db(bareStrategy, needsSpace), then: fillDisk, next: db(bareStrategy, healthy),
			want: []string{"db-0, a broken pod", "db-1, a broken pod"}, until: `"observedGeneration":2`},
	}
}

func TestRollouts(t *testing.T) {
	t.Parallel()
	all := scenarios()
	maps.Copy(all, onDeleteScenarios())
	for name, s := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if *recordings != "" {
				record(newNamespace(t), name, s)
				return
			}
			forEachKind(t, s.run)
		})
	}
}

func (s scenario) run(t *testing.T, p *project) {
	if s.good != "" {
		s.deploy(p, 0, s.good)
	}
	if s.bad != "" {
		s.deploy(p, 1, s.bad)
	}
	if s.then != nil {
		s.then(p.namespace)
	}
	expect(t, s.deploy(p, s.code, s.next), s.want...)
	if s.code == 0 {
		p.run(0, "verify", "--environment", "dev")
	}
	expect(t, gittest.Run(t, p.remote, "log", "--all", "--patch"), "!> no table")
	if p.kind == releaseKind {
		expect(t, p.tool("helm", "", "status", "app"), []string{"STATUS: deployed", "STATUS: failed"}[s.code], "!no table")
	}
}

func (s scenario) deploy(p *project, code int, manifests string) string {
	p.settings = ""
	if s.hangs && code != 0 {
		p.settings = "timeoutSeconds: 20"
	}
	p.environment("dev", p.namespace, "policy: {rollout: {"+cmp.Or(s.policy, generated)+"}}")
	return p.deploy(code, manifests)
}

func TestFailedJob(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, p *project) {
		const policy, earlier = "policy: {rollout: {" + generated + "}}", "failed in an earlier run"
		migration := job("backoffLimit: 0", "Never", "echo connecting; "+failsUntilTry(2))
		p.environment("dev", p.namespace, policy)
		expect(t, p.deploy(1, migration), "> connecting", "!"+earlier)
		expect(t, p.run(1, "converge", "--environment", "dev", "--yes"), earlier)
		if p.kind == manifestsKind {
			p.settings = "recreate: true"
			p.environment("dev", p.namespace, policy)
			p.deploy(0, migration)
			expect(t, p.tool("kubectl", "", "get", "job", "migrate"), "Complete")
		}
	})
}

func TestFailedHookIsReplacedAsAdvised(t *testing.T) {
	t.Parallel()
	const advice = "add before-hook-creation"
	hook := func(policy, script string) string {
		annotations := "annotations: {helm.sh/hook: 'pre-install,pre-upgrade', helm.sh/hook-delete-policy: '" + policy + "'}"
		return strings.Replace(job("backoffLimit: 0", "Never", script), "name: migrate", "name: migrate, "+annotations, 1)
	}
	p := newProject(t, releaseKind)
	p.environment("dev", p.namespace, "")
	expect(t, p.deploy(1, hook("hook-succeeded", crashes)), advice, "!earlier run")
	expect(t, p.run(1, "converge", "--environment", "dev", "--yes"), advice, "failed in an earlier run")
	expect(t, p.deploy(1, hook("hook-succeeded", "true")), advice, "!immutable")
	expect(t, p.deploy(0, hook("hook-succeeded,before-hook-creation", "true")), "!"+advice)
}

func TestLogHidesTheSecretsOfItsPod(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, p *project) {
		p.tool("kubectl", "", "create", "secret", "generic", "login", "--from-literal=PASSWORD=made-up-password")
		p.environment("dev", p.namespace, "policy: {rollout: {restarts: 1, logLines: 2}}")
		p.deploy(0, web("replicas: 0", running(serves, probed)))
		out := p.deploy(1, web("replicas: 1", running("seq 3; echo login $PASSWORD; exit 1", probed+", envFrom: [{secretRef: {name: login}}]")))
		expect(t, out, "!LOG     > 2", "LOG     > 3", "LOG     > login ***", "!made-up-password")
	})
}
