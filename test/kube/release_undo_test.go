package kube

import (
	"strings"
	"testing"
)

// The failed upgrade changes a release from Helm 3 to server-side apply, and adds a claim.
func TestFailedUpgradeIsUndone(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: helm3Kind}
	s.runNode()
	undoing := setting{release: "rollbackOnFailure: true, wait: false"}
	good := dns("") + web("one", "", "")
	s.set(good, undoing)
	s.converge(0)

	claim := bare("PersistentVolumeClaim", "name: data") + "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n"
	s.set(dns(udpPort)+web("two", "", "args: [new]")+configMap("a", "")+claim+job("migrate", "broken", hook("post-upgrade", 0, ""), ""), undoing)
	s.contains(s.converge(1), switchesMethod, "Job/NS/migrate", "rolled back to revision 2", "PersistentVolumeClaim NS/data stays")
	s.wantStatuses("superseded superseded failed deployed")
	s.wantPorts(1)
	s.wantWeb("one", 1)
	s.lacks(spec(s.get(deployments, "web")), "new")
	s.wantOnly(claims, "data")
	s.wantOnly(jobs, "migrate")
	if _, found := s.uids(configMaps)["a"]; found {
		t.Error("want the new ConfigMap deleted")
	}
	s.contains(strings.Join(strings.Fields(s.run(0, "status", "--environment", "dev")), " "), "the previous release runs again")

	s.set(good, undoing)
	s.converge(0)
	s.wantStatuses("superseded superseded failed deployed")
	s.verify(0)
}
