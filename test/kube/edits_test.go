package kube

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var (
	coreServices    = schema.GroupVersionResource{Version: "v1", Resource: "services"}
	networkPolicies = schema.GroupVersionResource{Group: "networking.k8s.io", Version: "v1", Resource: "networkpolicies"}
)

// policy is a NetworkPolicy that admits the pods of an application. The server adds a protocol to its port.
func policy(from string) string {
	return doc("apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: web}\n" +
		"spec: {podSelector: {}, ingress: [{ports: [{port: 80}], from: [{podSelector: {matchLabels: {app: " + from + "}}}]}]}")
}

// editPeer replaces the peer of that policy.
func (c *cluster) editPeer(peer string) {
	c.t.Helper()
	c.edit(networkPolicies, "web", `{"spec": {"ingress": [{"ports": [{"port": 80}], "from": [`+peer+`]}]}}`)
}

func TestDriftInAtomicAndEmptyValues(t *testing.T) {
	// The server drops the first two empty values, and keeps the third.
	const pod = "spec: {hostNetwork: false, nodeSelector: {}, automountServiceAccountToken: false, containers"
	manifests := strings.Replace(web("one", "", ""), "spec: {containers", pod, 1) + policy("shop") +
		bare("Service", "name: web") + "spec: {clusterIP: None, selector: {app: web}, ports: [{port: 80}]}\n"
	forEachKind(t, func(_ *testing.T, s *subject) {
		s.deploy(manifests)
		reader := s.asReader()
		s.editPeer(`{"podSelector": {}}`)
		s.editPeer(`{"podSelector": {"matchLabels": {"app": "shop"}}}`) // the editor now owns the deployed value
		reader.verify(0)

		s.edit(coreServices, "web", `{"spec": {"selector": {"debug": "one"}}}`)
		s.editPeer(`{"namespaceSelector": {}, "podSelector": {"matchLabels": {"app": "shop"}}}`)
		s.edit(deployments, "web", `{"spec": {"template": {"spec": {"automountServiceAccountToken": null}}}}`)
		for _, r := range []*repository{s.repository, reader} {
			s.contains(r.verify(1), "3 to update", "-    debug: one", "namespaceSelector: {}", "+      automountServiceAccountToken: false")
		}

		s.converge(0, "--repair-drift")
		live := spec(s.get(coreServices, "web")) + spec(s.get(networkPolicies, "web")) + spec(s.get(deployments, "web"))
		s.contains(live, "selector:map[app:web]", "app:shop", "automountServiceAccountToken:false")
		s.lacks(live, "namespaceSelector")
		reader.verify(0)
	})
}

func TestEditsThatGitHasAdopted(t *testing.T) {
	forEachDriver(t, func(_ *testing.T, s *subject) {
		s.deploy(web("one", "replicas: 2", "") + policy("shop"))
		s.scale("kubectl", 5)
		s.tool("kubectl", "", "set", "env", "deployment/web", "DEBUG=on", "--namespace", s.namespace)
		s.tool("kubectl", "", "set", "resources", "deployment/web", "--limits=cpu=500m", "--namespace", s.namespace)
		s.editPeer(`{"podSelector": {"matchLabels": {"app": "admin"}}}`)
		s.deploy(web("one", "replicas: 5", "env: [{name: DEBUG, value: 'on'}], resources: {limits: {cpu: 0.5}}") + policy("admin"))
		s.wantWeb("one", 5)

		s.set(web("two", "replicas: 6", "resources: {limits: {cpu: 1}}")+policy("other"), noWait)
		s.lacks(s.reviewed(), "belongs to")
		s.wantWeb("two", 6)
		live := spec(s.get(deployments, "web")) + spec(s.get(networkPolicies, "web"))
		s.contains(live, "cpu:1", "app:other")
		s.lacks(live, "DEBUG")
	})
}

func TestRollbackTakesBackManualEdits(t *testing.T) {
	forEachKind(t, func(_ *testing.T, s *subject) {
		s.deploy(web("one", "replicas: 2", ""))
		good := s.desiredRevision()
		s.deploy(web("two", "replicas: 2", ""))
		s.scale("k9s", 9)
		s.tool("kubectl", "", "set", "image", "deployment/web", "web=example.test/web:by-hand", "--namespace", s.namespace)
		s.edit(deployments, "web", `{"metadata": {"labels": {"incident": "open"}}}`)

		preview := s.run(0, "rollback", "--environment", "dev", "--to-desired-revision", good, "--reason", "broken", "--plan")
		s.contains(preview, `takes back: .spec.replicas belongs to "k9s", .spec.template.spec.containers[name="web"].image belongs to "kubectl-set"`)
		s.wantWeb("by-hand", 9)
		s.rollBack(good)
		s.wantWeb("one", 2)
		s.contains(fmt.Sprint(s.get(deployments, "web").GetLabels()), "incident:open")
	})
}

func TestPlanOfAGatedRollbackTakesBackManualEdits(t *testing.T) {
	r := newRepository(t)
	r.shopChart(tagged("app"))
	r.shop("values: {tag: one}")
	r.converge(0)
	good := r.desiredRevision()
	r.shop("values: {tag: two}")
	r.converge(0)
	r.write("deployment/environments/dev/environment.yaml", "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {changeGate: pullRequest}\n")
	r.push()
	r.edit(configMaps, "app", `{"data": {"x": "edited"}}`)

	r.run(0, "rollback", "--environment", "dev", "--to-desired-revision", good, "--reason", "broken", "--candidate-ref", "proposed", "--yes")
	r.contains(r.run(0, "plan", "--environment", "dev", "--candidate", "proposed"), `takes back: .data.x belongs to "kubectl-edit"`)
	gittest.Run(t, r.remote, "update-ref", "refs/heads/gitopsctr/desired/dev", "proposed")
	r.run(0, "converge", "--environment", "dev", "--authored=false", "--yes")
	r.contains(r.value("app", "x"), "one")
}

func TestRollbackKeepsTheFieldsOfAnotherDeployer(t *testing.T) {
	c := newCluster(t)
	last := c.deliver(c.unit(configMap("a", "x: two"), direct, nil))
	c.kubectlApply(configMap("a", "x: theirs"), "--server-side", "--force-conflicts", "--field-manager", "argocd-controller")
	u := c.next(last, configMap("a", "x: one"), direct)
	u.Mode.RolledBack = true
	c.refused(u, `.data.x belongs to "argocd-controller"`)
	c.contains(c.value("a", "x"), "theirs")
}

// The object has not drifted, so only its managed fields show the conflict.
func TestReleaseFindsConflictsBeforeHelmRuns(t *testing.T) {
	r := newRepository(t)
	r.shopChart(tagged("app"))
	r.shop("values: {tag: one}")
	r.converge(0)
	r.kubectlApply(configMap("app", "x: one"), "--server-side", "--field-manager", "argocd-controller")
	r.shop("values: {tag: two}")
	const conflict = `.data.x belongs to "argocd-controller"`
	r.contains(r.asReader().preview(0), "will probably fail", conflict)
	r.contains(r.preview(1), conflict)
	r.contains(r.converge(1), conflict, "forceConflicts")
	r.wantStatuses("deployed")
}
