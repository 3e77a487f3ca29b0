package kube

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func (c *cluster) clusterObject(kind schema.GroupVersionResource, name string) string {
	c.t.Helper()
	live, err := c.client.Resource(kind).Get(c.t.Context(), c.fill(name), metav1.GetOptions{})
	check(c.t, err)
	return fmt.Sprint(live.GetLabels(), live.Object["spec"])
}

func TestInstallationLeavesSharedObjects(t *testing.T) {
	r := newRepository(t)
	release := func(name, definition, template, fields string) {
		r.write(name+"/Chart.yaml", "apiVersion: v2\nname: "+name+"\nversion: 1.0.0\n")
		r.write(name+"/crds/things.yaml", definition)
		r.write(name+"/templates/all.yaml", template)
		r.helmUnit(name, "source: {path: "+name+"}, releaseName: "+name+", cluster: {kubeContext: admin}, createNamespace: true, wait: false, "+fields)
	}
	release("platform", thingCRD("limit", "v1"), bare("Namespace", "name: NS-team, labels: {security: restricted}"), "namespace: NS")
	r.converge(0)

	older := strings.Replace(thingCRD("limit", "v1"), ", limit: {type: integer}", "", 1)
	release("plain", older, bare("ConfigMap", "name: plain"), "namespace: NS-team")
	release("older", older, bare("ConfigMap", "name: older"), "namespace: NS-team, crds: upgrade")
	plan := r.reviewed()
	r.contains(plan, "the chart's definition lacks v1.limit")
	r.lacks(plan, "# CustomResourceDefinition", "# Namespace")
	r.contains(r.clusterObject(namespaces, "NS-team"), "security:restricted")
	r.contains(r.clusterObject(crds, "things.NS.example.test"), "limit:")

	release("newer", thingCRD("limit", "v1", "v2"), bare("ConfigMap", "name: newer"), "namespace: NS-team, crds: upgrade")
	r.contains(r.reviewed(), "# CustomResourceDefinition things.NS.example.test (apiextensions.k8s.io): update")
	r.contains(r.clusterObject(crds, "things.NS.example.test"), "name:v2")

	// An upgrade does what it is asked to, and its plan shows a definition that only loses a field.
	release("newer", strings.ReplaceAll(thingCRD("limit", "v1", "v2"), ", limit: {type: integer}", ""), bare("ConfigMap", "name: newer"), "namespace: NS-team, crds: upgrade")
	r.contains(r.reviewed(), "-          limit:")
	r.lacks(r.clusterObject(crds, "things.NS.example.test"), "limit:")
}

func TestReleaseWhoseDefinitionWasDeleted(t *testing.T) {
	r := newRepository(t)
	things := schema.GroupVersionResource{Group: r.fill("NS.example.test"), Version: "v1", Resource: "things"}
	deleteDefinition := func() { r.tool("kubectl", "", "delete", "crd", r.fill("things.NS.example.test")) }
	r.shopChart(tagged("app") + "{{ if .Values.thing }}\n" + thing("a", "v1", "size: 1") + "{{ end }}")
	r.write("chart/crds/things.yaml", thingCRD("old", "v1"))
	r.shop("values: {tag: one, thing: true}")
	r.converge(0)

	deleteDefinition()
	r.contains(r.verify(1), "# Thing NS/a (NS.example.test): create")
	r.run(0, repairAction...)
	r.wantOnly(things, "a")

	deleteDefinition()
	r.shop("values: {tag: two}")
	r.reviewed()
	r.contains(r.value("app", "x"), "two")

	r.shop("values: {tag: two, thing: true}")
	r.reviewed()
	deleteDefinition()
	r.drop("app")
	r.converge(0, "--allow-empty")
	r.wantStatuses("")
	r.wantOnly(configMaps)
}
