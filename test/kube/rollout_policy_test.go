package kube

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// TestRolloutPolicy shows that the policy reaches both drivers. The package rollout tests its rules, and test/pods runs them with a kubelet.
func TestRolloutPolicy(t *testing.T) {
	t.Parallel()
	const line = "no table invoices"
	statefulSet := func(tag string) string { return strings.Replace(web(tag, "", ""), "Deployment", "StatefulSet", 1) }
	for _, kind := range []string{manifestsKind, releaseKind} {
		t.Run(kind, func(t *testing.T) {
			s := &subject{repository: newRepository(t), kind: kind}
			s.ownProcess = true
			s.write("deployment/environments/dev/environment.yaml", "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\n"+
				"spec: {changeGate: none, policy: {rollout: {stableSeconds: 1, restarts: 4, logLines: 20}}}\n")
			withLogs := []string{"KUBECONFIG=" + s.servingLogs(line)}
			fail := func(variables ...string) string {
				return s.runWith(slices.Concat(withLogs, variables), 1,
					"converge", "--environment", "dev", "--authored", "--partition", "all", "--source-revision", "HEAD", "--yes")
			}
			s.runNode()
			s.deploy(statefulSet("broken")) // a Unit that does not wait is not watched
			s.shell("kubectl -n NS wait statefulset/web --for 'jsonpath={.status.replicas}=1' --timeout 5m && kubectl -n NS patch pod/web-0 --subresource status " +
				"-p 'status: {phase: Running, containerStatuses: [{name: web, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}}]}'")

			s.set(statefulSet("broken")+configMap("more", ""), shortWait)
			s.push()
			out := fail()
			s.contains(out, "LOG     > "+line)
			s.contains(failureOf(out), ": StatefulSet NS/web was not ready before this deployment", // directly after the operation
				"Pod NS/web-0, container web: CrashLoopBackOff")
			s.hides(failureOf(out)+s.everythingInGit()+fail("CI_PROJECT_VISIBILITY=public"), line)

			s.set(statefulSet("fix"), setting{manifests: "waitForWorkloads: true"})
			s.contains(s.converge(0), "deleted Pod NS/web-0")
			s.contains(spec(s.get(pods, "web-0")), "web:fix")
		})
	}
}

// servingLogs returns a kubeconfig with which every container has this log.
func (c *cluster) servingLogs(text string) string {
	return c.behind(func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/log") {
				_, _ = io.WriteString(w, text)
				return
			}
			next.ServeHTTP(w, r)
		})
	})
}
