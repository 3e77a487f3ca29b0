package pods

import (
	"strings"
	"testing"
)

// With the strategy Recreate, the crashing release takes the old pod down. The StatefulSet does not replace its crashed pod by itself.
func TestCrashingReleaseIsUndone(t *testing.T) {
	t.Parallel()
	for name, of := range map[string]func(pod string) string{
		"Deployment":  func(pod string) string { return web("strategy: {type: Recreate}", pod) },
		"StatefulSet": func(pod string) string { return workload("StatefulSet", "db", "", pod) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, releaseKind)
			p.settings = "rollbackOnFailure: true"
			p.environment("dev", p.namespace, "policy: {rollout: {stableSeconds: 0, restarts: 1, logLines: 0}}")
			good := of(running("echo one > /tmp/index.html; "+serves, probed))
			p.deploy(0, good)

			out := p.deploy(1, of(running(crashes, probed)))
			p.wantAnswer("one")
			_, failure, _ := strings.Cut(out, "helm upgrade: ")
			expect(t, failure, "exit code 1", "rolled back to revision 1", "policy.rollout.logLines", "!kubectl logs")
			expect(t, p.run(0, "status", "--environment", "dev"), "the previous release runs again")

			p.deploy(0, good)
			p.run(0, "verify", "--environment", "dev")
			expect(t, p.tool("helm", "", "status", "app"), "STATUS: deployed", "REVISION: 3")
		})
	}
}
