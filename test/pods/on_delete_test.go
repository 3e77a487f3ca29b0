package pods

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

const onDelete = "updateStrategy: {type: OnDelete}"

func store(fields, pod string) string {
	return workload("StatefulSet", "db", onDelete+", "+fields, pod)
}
func agent(pod string) string { return workload("DaemonSet", "agent", onDelete, pod) }

func onDeleteScenarios() map[string]scenario {
	const (
		// sealed is the script of a store that runs, but gets ready only with the help of an operator.
		sealed       = "exec sleep 9999"
		missingImage = "containers: [{name: app, image: 'node.test/missing:1', imagePullPolicy: Never}]"
		partitioned  = "replicas: 2, updateStrategy: {rollingUpdate: {partition: 1}}"
	)
	healthy, crashing := running(serves, probed), running(crashes, probed)
	all := func(pod string) string {
		return store("replicas: 2", pod) + agent(pod) + workload("StatefulSet", "queue", partitioned, pod)
	}
	areReady := func(n *namespace) {
		n.tool("kubectl", "", "wait", "--timeout=5m", "--for=jsonpath={.status.readyReplicas}=2", "statefulset/db", "statefulset/queue")
		n.tool("kubectl", "", "wait", "--timeout=5m", "--for=jsonpath={.status.numberAvailable}=1", "daemonset/agent")
	}
	return map[string]scenario{
		"on-delete-never-starts": {next: store("", missingImage) + agent(missingImage), hangs: true,
			code: 1, want: []string{"did not run within 20s"}, until: `"db-0".*ErrImageNeverPull`},
		"on-delete-sealed": {next: store("replicas: 3", running(sealed, probed)), want: []string{"!WARN"}, until: `"started":true`},
		"on-delete-sealed-after-restart": {next: store("", running(failsUntilTry(2)+sealed, probed)),
			want: []string{"to run for 1m0s without a restart"}, until: `"restartCount":1,"started":true`},
		"on-delete-crashes-slowly": {good: store("replicas: 0", healthy), next: store("replicas: 1", running(failsUntilTry(2)+"sleep 40; "+crashes, probed)),
			policy: "stableSeconds: 30, restarts: 1, logLines: 20", code: 1, want: []string{"> no table invoices", "after 1 restart"}, until: crashedAfter(1)},
		"on-delete-keeps-pods": {good: all(healthy), then: areReady, next: all(running("true; "+serves, probed)),
			want:  []string{"/db keeps 2 of 2 pods at an earlier revision", "/agent keeps 1 of 1 pod", "/queue keeps 1 of 2 pods"},
			until: `"name":"queue".*"readyReplicas":2.*"updatedReplicas":1`},
		"on-delete-old-pods-crash": {bad: store("", crashing) + agent(crashing), next: store("", healthy) + agent(healthy), hangs: true,
			code: 1, want: []string{"db-0: has an earlier revision"}, until: `"observedGeneration":2`},
	}
}

// A release replaces no pod with OnDelete, so its fix needs an operator or a Command.
func TestFixReachesAPodThatCrashes(t *testing.T) {
	t.Parallel()
	forEachKind(t, func(t *testing.T, p *project) {
		answering := func(text string) string {
			return store("", running("echo "+text+" > /tmp/index.html; "+serves, probed))
		}
		wantAnswer := func(text string) {
			p.awaitPod("db-0", "{..command[2]} {..ready}", "echo "+text+" > /tmp/index.html; "+serves+" true")
			p.wantAnswer(text)
		}
		failing := scenario{hangs: true}
		failing.deploy(p, 1, store("", running(crashes, probed)))
		advice := regexp.MustCompile(`kubectl delete pod --namespace \S+ db-0`).FindString(failing.deploy(p, 1, answering("one")))
		if advice == "" {
			t.Fatal("want the command that deletes the pod")
		}
		p.tool("kubectl", "", strings.Fields(advice)[1:]...)
		p.run(0, "converge", "--environment", "dev", "--yes")
		wantAnswer("one")

		p.write("deployment/environments/dev/units/restart.yaml", "apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: restart}\n"+
			"spec: {rerunAfter: [app], env: {KUBECONFIG: '"+hosttest.Kubeconfig(t)+"'}, "+
			"commands: {apply: 'kubectl --context admin --namespace "+p.name+" delete pod db-0'}}\n")
		failing.deploy(p, 0, store("", running(crashes, probed)))
		p.awaitPod("db-0", "{..lastState.terminated.exitCode}", "1")
		expect(t, failing.deploy(p, 0, answering("two")), "were failing before this release")
		wantAnswer("two")
	})
}
