package kube

import (
	"strings"
	"testing"
)

func service(ports string) string {
	return bare("Service", "name: web, namespace: NS") + "spec: {clusterIP: None, ports: [" + ports + "]}\n"
}

const httpProbe = "livenessProbe: {httpGet: {path: /health, port: 80}}"

// editPortAndProbe makes two edits that cannot be merged with the manifests, and adds a port and a variable that can.
func (c *cluster) editPortAndProbe() {
	c.t.Helper()
	c.edit(coreServices, "web", `{"spec": {"ports": [{"name": "debug", "port": 6060}, {"name": "http", "port": 8080}]}}`)
	c.tool("kubectl", "", "patch", "deployment", "web", "--namespace", c.namespace, "--field-manager", "kubectl-edit", "--type", "json", "--patch",
		`[{"op": "replace", "path": "/spec/template/spec/containers/0/livenessProbe", "value": {"tcpSocket": {"port": 80}}},
		  {"op": "add", "path": "/spec/template/spec/containers/0/env", "value": [{"name": "DEBUG", "value": "on"}]}]`)
}

func TestEditsThatCannotBeMerged(t *testing.T) {
	manifests := func(tag string) string {
		return service("{name: http, port: 80}") + web(tag, "", httpProbe) + configMap("a", "x: one")
	}
	forEachKind(t, func(_ *testing.T, s *subject) {
		wantRepaired := func(tag string) {
			s.t.Helper()
			live := spec(s.get(coreServices, "web")) + spec(s.get(deployments, "web"))
			s.contains(live, "name:http port:80 ", "port:6060", "httpGet", "DEBUG", "web:"+tag)
			s.lacks(live, "8080", "tcpSocket")
		}
		s.deploy(manifests("one"))
		good := s.desiredRevision()
		s.editPortAndProbe()
		s.edit(configMaps, "a", `{"data": {"x": "edited"}}`)
		drift := s.verify(1)
		s.contains(drift, "3 to update", "-    port: 8080", "-          tcpSocket:", "-  x: edited")
		s.lacks(drift, "correct the", "failed")
		s.run(0, repairAction...)
		wantRepaired("one")

		s.deploy(manifests("two"))
		s.editPortAndProbe()
		if s.kind != helm3Kind { // a client-side apply has no conflicts
			s.set(manifests("three"), noWait)
			s.contains(s.converge(1), `.spec.ports[port=8080,protocol="TCP"] belongs to "kubectl-edit"`, `.livenessProbe.tcpSocket belongs to "kubectl-edit"`)
		}
		s.rollBack(good)
		wantRepaired("one")
	})
}

func TestEditThatCannotBeRevertedHidesNoDrift(t *testing.T) {
	manifests := bare("ConfigMap", "name: frozen, namespace: NS") + "data: {x: one}\n" + configMap("a", "x: one")
	forEachKind(t, func(_ *testing.T, s *subject) {
		s.deploy(manifests)
		s.edit(configMaps, "frozen", `{"immutable": true, "data": {"x": "edited"}}`)
		s.edit(configMaps, "a", `{"data": {"x": "drifted"}}`)
		s.contains(s.verify(1), "2 to update", "-  x: drifted", "-  x: edited", `the live object was changed: .data.x belongs to "kubectl-edit"`)
	})
}

func TestAdoptionChangesAPort(t *testing.T) {
	c := newCluster(t)
	c.kubectlApply(service("{name: http, port: 8080}"))
	u := c.unit(service("{name: http, port: 80}"), direct, nil)
	c.contains(c.plan(u), "adopted from kubectl", "-    port: 8080")
	c.deliver(u)
	c.contains(spec(c.get(coreServices, "web")), "ports:[map[name:http port:80 protocol:TCP targetPort:80]]")
}

// The dry run has both ports. The server refuses their shared nodePort with another status than an invalid object.
func TestAdoptionChangesAPortThatHasANodePort(t *testing.T) {
	exposed := func(port string) string {
		return strings.Replace(service("{name: http, nodePort: 30071, port: "+port+"}"), "clusterIP: None", "type: NodePort", 1)
	}
	c := newCluster(t)
	c.kubectlApply(exposed("8080"))
	u := c.unit(exposed("80"), direct, nil)
	c.contains(c.plan(u), "adopted from kubectl", "-    port: 8080")
	c.deliver(u)
	c.contains(spec(c.get(coreServices, "web")), "ports:[map[name:http nodePort:30071 port:80 protocol:TCP targetPort:80]]")
}

func TestInvalidManifestIsNoClash(t *testing.T) {
	c := newCluster(t)
	last := c.deliver(c.unit(service("{name: http, port: 80}"), direct, nil))
	c.edit(coreServices, "web", `{"spec": {"ports": [{"name": "http", "port": 80}, {"name": "debug", "port": 6060}]}}`)
	c.refused(c.next(last, service("{name: http, port: 80}, {name: http, port: 81}"), delivery("forceConflicts: true")), "Duplicate value", "correct the manifest")
	c.contains(spec(c.get(coreServices, "web")), "port:6060")
}
