package kube

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func TestChartsThatHelmInstalls(t *testing.T) {
	hosttest.Full(t)
	r := newRepository(t)
	native := connect(t)
	template := bare("Secret", "name: empty") +
		doc("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: blank\n  namespace: {{ .Values.namespace }}") +
		doc("apiVersion: v1\nkind: List\nitems: []") +
		doc("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: both}\ndata: {x: "+tag+"}") +
		bare("ConfigMap", "name: both, annotations: {"+hook("pre-install,pre-upgrade", 0, "hook-succeeded")+"}")
	for _, version := range []string{"one", "two"} {
		r.chart("shop", template, "tag: "+version)
		r.converge(0)
		native.helm("upgrade", "--install", "shop", filepath.Join(r.dir, "shop"), "--set", "tag="+version)
		for _, c := range []*cluster{r.cluster, native} {
			c.wantOnly(configMaps, "blank", "both")
			c.contains(c.value("both", "x")+c.get(secrets, "empty").GetName(), version)
		}
	}
	r.run(0, "verify", "--environment", "dev")
	r.drop("shop")
	r.plain("other", bare("ServiceAccount", "name: other"), delivery(""))
	r.converge(0)
	r.wantOnly(configMaps)
}

func TestInvalidNewObjectStopsBeforeTheFirstWrite(t *testing.T) {
	c := newCluster(t)
	invalid := web("one", "replicas: -1", "")
	last := c.deliver(c.unit(configMap("a", "x: one"), direct, nil))
	c.refused(c.next(last, configMap("a", "x: two")+configMap("b", "")+invalid, direct), "spec.replicas")
	c.refused(c.next(last, configMap("a", "x: two")+bare("Namespace", "name: NS-new")+strings.ReplaceAll(invalid, "NS", "NS-new"), direct), "spec.replicas")
	c.wantAlive(namespaces, "NS-new", false)
	// An object of a new type can be checked only once its definition exists.
	c.refused(c.next(last, configMap("a", "x: two")+thingCRD("a", "v1")+thing("one", "v1", "size: large"), direct), ".size")
	c.wantOnly(configMaps, "a")
	c.contains(c.value("a", "x"), "one")

	// The dry run of this binding fails only because its Namespace is new.
	c.deliver(c.next(last, bare("Namespace", "name: NS-new")+doc("apiVersion: rbac.authorization.k8s.io/v1\nkind: RoleBinding\n"+
		"metadata: {name: a, namespace: NS-new}\nroleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: a}"), direct))
}

func TestInvalidNewObjectRunsNoHook(t *testing.T) {
	r := newRepository(t)
	r.chart("shop", bare("ConfigMap", "name: hook, annotations: {"+hook("pre-install", 0, "")+"}")+web("one", "replicas: -1", ""), "")
	r.contains(r.converge(1), "spec.replicas")
	r.wantOnly(configMaps)
}

func TestCreateNamespace(t *testing.T) {
	r := newRepository(t)
	how := "{mode: direct, kubeContext: admin, prune: true, namespace: NS-new, deletionPolicy: delete%s}"
	r.plain("app", bare("ConfigMap", "name: a"), fmt.Sprintf(how, ""))
	r.contains(r.preview(1), "delivery.createNamespace")
	r.plain("app", bare("ConfigMap", "name: a"), fmt.Sprintf(how, ", createNamespace: true"))
	file := filepath.Join(t.TempDir(), "plan.json")
	r.contains(r.preview(0, "--out", file), "Namespace NS-new: create")
	r.wantAlive(namespaces, "NS-new", false)
	r.converge(0, "--reviewed", file)
	created := *r.cluster
	created.namespace += "-new"
	created.wantOnly(configMaps, "a")
	r.run(0, "verify", "--environment", "dev")

	r.drop("app")
	r.plain("other", bare("ServiceAccount", "name: other"), delivery("createNamespace: true"))
	r.lacks(r.converge(0), "applied Namespace")
	created.wantOnly(configMaps)
	r.wantAlive(namespaces, "NS-new", true)
}

func TestWaitForWorkloads(t *testing.T) {
	c := newCluster(t)
	c.runNode()
	how, idle := delivery("waitForWorkloads: true"), job("later", "one", "", "suspend: true")
	last := c.deliver(c.unit(configMap("old", "")+web("one", "", "")+job("once", "one", "", "")+idle, how, nil))
	c.contains(fmt.Sprint(c.get(deployments, "web").Object["status"], c.get(jobs, "once").Object["status"]), "readyReplicas:1", "succeeded:1")
	c.refused(c.next(last, web("broken", "", ""), delivery("waitForWorkloads: true, timeoutSeconds: 1")), "Deployment NS/web to be ready", "not within 1s")
	c.refused(c.next(last, web("broken", "", "")+job("fails", "broken", "", ""), how), "Job NS/fails to be ready", "it has failed")
	c.wantOnly(configMaps, "old")
}

func TestFailedJobFailsItsUnitByDefault(t *testing.T) {
	t.Parallel()
	const listed = "wait: [{resource: configmap/app, namespace: NS, condition: Current, timeoutSeconds: 60}]"
	for _, row := range []struct {
		kind, fields string
		fails        bool
	}{
		{manifestsKind, "", true},
		{manifestsKind, "wait: []", true},
		{manifestsKind, listed, false},
		{manifestsKind, listed + ", waitForWorkloads: true", true},
		{manifestsKind, "waitForWorkloads: false", false},
		{releaseKind, "", true},
		{releaseKind, "wait: false", false},
		{releaseKind, "waitForJobs: false", false},
	} {
		t.Run(row.kind+" "+row.fields, func(t *testing.T) {
			r := newRepository(t)
			manifests := configMap("app", "") + job("migrate", "broken", "", "")
			if row.kind == manifestsKind {
				r.plain("app", manifests, defaultDelivery(row.fields))
			} else {
				r.shopChart(manifests)
				r.shop(row.fields)
			}
			if row.fails {
				r.runNode()
				r.contains(failureOf(r.converge(1)), "NS/migrate")
				return
			}
			r.converge(0) // without a node, the Job never finishes
			r.wantOnly(jobs, "migrate")
		})
	}
}
