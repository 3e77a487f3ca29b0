package kube

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime/schema"
)

const switchesMethod = "changes to server-side apply"

// overriding is a Deployment whose container may override the variable QUEUE with a second entry.
func overriding(tag, queue string) string {
	if queue != "" {
		queue = ", {name: QUEUE, value: " + queue + "}"
	}
	return web(tag, "", "env: [{name: QUEUE, value: default}, {name: PORT, value: http}"+queue+"]")
}

// dns is a Service with a TCP port and further ports.
func dns(ports string) string {
	return bare("Service", "name: dns") + "spec: {ports: [{name: tcp, port: 53, targetPort: 5353}, " + ports + "]}\n"
}

const udpPort = "{name: udp, port: 53, targetPort: 5353, protocol: UDP}"

func (s *subject) wantPorts(want int) {
	s.t.Helper()
	got := spec(s.get(schema.GroupVersionResource{Version: "v1", Resource: "services"}, "dns"))
	if strings.Count(got, " port:53") != want || !strings.Contains(got, "protocol:TCP targetPort:5353") {
		s.t.Errorf("want %d ports, got %s", want, got)
	}
}

func TestRepeatedVariableOfAReleaseFromHelm3(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: helm3Kind}
	s.deploy(configMap("a", "x: one") + overriding("one", "override"))
	s.set(configMap("a", "x: one")+overriding("two", "override"), noWait)
	s.lacks(s.reviewed(), switchesMethod)
	s.contains(spec(s.get(deployments, "web")), "web:two", "value:override")
	repeated := s.desiredRevision()

	s.set(configMap("a", "x: two")+overriding("two", "edited"), noWait)
	for _, out := range []string{s.preview(1), s.asReader().preview(1), s.converge(1)} {
		s.contains(out, `duplicate entries for key [name="QUEUE"]`, switchesMethod, "set the variable QUEUE only once")
	}
	s.contains(s.value("a", "x"), "one")

	s.set(configMap("a", "x: two")+overriding("two", ""), noWait)
	s.contains(s.reviewed(), switchesMethod)
	s.contains(spec(s.get(deployments, "web")), "name:QUEUE value:default")
	s.lacks(spec(s.get(deployments, "web")), "override")
	s.verify(0)

	s.run(0, "rollback", "--environment", "dev", "--to-desired-revision", repeated, "--reason", "broken", "--yes")
	s.contains(s.run(1, "converge", "--environment", "dev", "--authored=false", "--yes"), "duplicate entries") // neither method can restore it
}

func TestSecondProtocolOfAReleaseFromHelm3(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: helm3Kind}
	s.deploy(dns("") + autoscaler + web("one", "replicas: 1", "args: [old]"))
	first := s.desiredRevision()
	s.scale("kube-controller-manager", 8)

	s.set(dns(udpPort)+autoscaler+web("two", "replicas: 1", ""), noWait)
	file := s.planFile()
	s.contains(s.asReader().preview(0, "--out", file), switchesMethod)
	s.converge(0, "--reviewed", file)
	s.wantPorts(2)
	s.wantWeb("two", 8)
	s.lacks(spec(s.get(deployments, "web")), "old")
	s.verify(0)

	s.rollBack(first)
	s.wantPorts(1)
	s.wantWeb("one", 8)
	s.verify(0)
}

func TestRollbackOfAFailedChangeToServerSideApply(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: helm3Kind}
	s.deploy(dns(""))
	first := s.desiredRevision()
	s.set(dns(udpPort)+web("broken", "", ""), shortWait)
	s.converge(1)
	s.wantPorts(2)
	s.rollBack(first)
	s.wantPorts(1)
}

func TestChangeToServerSideApplyChecksUnchangedObjects(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: helm3Kind}
	s.deploy(dns("") + overriding("one", "override"))
	s.set(dns(udpPort)+overriding("one", "override"), noWait)
	for _, out := range []string{s.preview(1), s.asReader().preview(1), s.converge(1)} {
		s.contains(out, "apply Deployment NS/web", "duplicate entries", "cannot make the change to Service NS/dns")
	}
	s.wantPorts(1)
}
