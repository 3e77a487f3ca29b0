package kube

import (
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/static"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

const tagValue = "{{ .Values.tag }}"

func tagged(name string) string { return configMap(name, "x: '"+tagValue+"'") }

func hookMap(name, phase string) string {
	return bare("ConfigMap", "name: "+name+", annotations: {helm.sh/hook: "+phase+"}")
}

// generating is a chart with every source of values that differ between a plan and its apply.
var generating = doc("apiVersion: v1\nkind: Secret\nmetadata: {name: db}\ndata:\n"+
	`  kept: {{ lookup "v1" "Secret" .Release.Namespace "db" | dig "data" "kept" (randAlpha 16 | b64enc) }}`) +
	configMap("app", "x: '"+tagValue+"', random: '{{ randAlpha 12 }}', time: '{{ now | date \"15:04\" }}', revision: '{{ .Release.Revision }}'") +
	hookMap("'migrate-{{ randAlpha 8 | lower }}'", "post-upgrade") +
	"{{ if .Release.IsUpgrade }}\n" + hookMap("upgraded", "pre-upgrade") + "{{ end }}\n" + hookMap("rolled-back", "pre-rollback") + hookMap("deleted", "post-delete")

func TestReleaseLifecycleUnderReview(t *testing.T) {
	r := newRepository(t)
	r.allowDeletions()
	r.ownProcess = true
	r.runNode()
	hooks := hookMap("backup", "pre-upgrade") + hookMap("schema", "pre-upgrade") + "data: {schema: '" + tagValue + "'}\n"
	r.shopChart(generating + hooks + web(tagValue, "", "") + bare("ConfigMap", "name: kept, annotations: {helm.sh/resource-policy: keep}"))
	r.shop("values: {tag: one}")
	out := r.reviewed()
	r.contains(out, "# Release NS/shop (helm.sh): create", "# Deployment NS/web: create")
	password, random, first := r.secretValue("db", "kept"), r.value("app", "random"), r.desiredRevision()
	r.run(0, "verify", "--environment", "dev")

	r.shop("values: {tag: two}")
	out += r.reviewed()
	r.contains(out, "+  x: two", "random: (known after apply)", "time: (known after apply)", "# ConfigMap NS/upgraded: create (pre-upgrade hook)")
	r.contains(out, "# ConfigMap NS/backup: create (pre-upgrade hook; unchanged)\n", "# ConfigMap NS/schema: create (pre-upgrade hook; changed)\n", "-  schema: one")
	r.lacks(out, "name: backup")
	r.contains(r.value("app", "x")+" "+r.secretValue("db", "kept"), "two "+password)
	r.get(configMaps, "upgraded")
	r.contains(r.everythingInGit(), "revision: 2")

	r.rollBack(first)
	r.contains(r.value("app", "x")+" "+r.value("app", "random"), "one "+random)
	r.get(configMaps, "rolled-back")
	r.wantStatuses("superseded superseded deployed")
	r.run(0, "verify", "--environment", "dev")
	r.hides(out+r.everythingInGit(), password)

	r.run(0, "lift-hold", "--environment", "dev")
	r.drop("app")
	r.contains(r.reviewed(), "# Deployment NS/web: destroy", "# ConfigMap NS/kept: forget")
	r.wantStatuses("")
	r.wantOnly(deployments)
	r.get(configMaps, "kept")
	r.get(configMaps, "deleted")
}

func TestReleaseReviewBlocksOtherChanges(t *testing.T) {
	r := newRepository(t)
	file := filepath.Join(t.TempDir(), "plan.json")
	r.shopChart(generating + configMap("other", "x: one"))
	r.shop("values: {tag: one}, forceConflicts: true")
	r.preview(0, "--out", file)
	r.shop("values: {tag: evil}, forceConflicts: true")
	r.contains(r.converge(1, "--reviewed", file), "unreviewed value for values/tag")
	r.wantStatuses("")
	r.converge(0)

	r.shop("values: {tag: two}, forceConflicts: true")
	r.preview(0, "--out", file)
	r.edit(configMaps, "other", `{"data": {"x": "hotfix"}}`)
	r.contains(r.converge(1, "--reviewed", file), "update ConfigMap NS/other: not in the reviewed plan")
	r.shop("values: {tag: three}, forceConflicts: true")
	r.contains(r.converge(1, "--reviewed", file), "unreviewed value for data/x")
	r.wantStatuses("deployed")
}

func TestReleaseReviewAllowsUnknownValues(t *testing.T) {
	r := newRepository(t)
	r.plain("base", configMap("base", "x: one"), delivery(""))
	r.shopChart(configMap("app", "x: '{{ .Values.tag | b64enc | trunc 20 }}', z: fixed"))
	r.shop("values: {tag: {fromReceipt: {unit: base, pointer: /applied/manifestDigest}}}")
	r.reviewed()
	before := r.value("app", "x")
	r.plain("base", configMap("base", "x: two"), delivery(""))
	r.contains(r.reviewed(), "+  x: (known after apply)")
	r.lacks(r.value("app", "x"), before, "known after apply")
}

func TestReleaseDrift(t *testing.T) {
	r := newRepository(t)
	r.shopChart(generating + web("one", "", "resources: {limits: {cpu: 0.5}}"))
	r.shop("values: {tag: one}, wait: false")
	r.converge(0)
	random := r.value("app", "random")
	r.edit(configMaps, "app", `{"data": {"added": "by others"}}`)
	r.run(0, "verify", "--environment", "dev")

	r.edit(configMaps, "app", `{"data": {"x": "hotfix"}}`)
	check(t, r.resource(deployments).Delete(t.Context(), "web", metav1.DeleteOptions{}))
	r.contains(r.run(1, "verify", "--environment", "dev"), "-  x: hotfix", "# Deployment NS/web: create")
	r.run(0, "reconcile", "--environment", "dev", "--unit", "app", "--reapply", "--yes")
	r.contains(r.value("app", "x")+" "+r.value("app", "random"), "one "+random)
	r.wantOnly(configMaps, "app") // no hook ran
	r.wantOnly(deployments, "web")

	r.helm("upgrade", "shop", filepath.Join(r.dir, "chart"), "--set", "tag=manual")
	r.contains(r.run(1, "verify", "--environment", "dev"), "-  x: manual")
	r.edit(configMaps, "app", `{"data": {"x": "hotfix"}}`)
	r.shop("values: {tag: two}, wait: false")
	r.contains(r.converge(1), `.data.x belongs to "kubectl-edit"`, "forceConflicts")
	r.wantStatuses("superseded superseded deployed")
}

func TestPublishedChartIsPinned(t *testing.T) {
	r := newRepository(t)
	server, original := r.serveCharts("shop"), r.shopArchive("1.0.0", configMap("app", "x: one, z: '"+tagValue+"'"))
	server.publish("1.0.0", original)
	server.publish("2.0.0", r.shopArchive("2.0.0", configMap("app", "x: two")))
	r.write("values/base.yaml", "tag: base")
	r.write("shared.yaml", "tag: shared")
	declare := func(chart string) {
		r.helmUnit("app", chart+shopRelease+"source: {path: values}, valuesFiles: [base.yaml, ../shared.yaml]")
	}
	declare(server.field("1.0.0"))
	r.converge(0)
	r.contains(r.value("app", "z"), "shared")
	r.contains(r.everythingInGit(), "shop-1.0.0@sha256:"+document.SHA256Hex(original))
	first := r.desiredRevision()

	replaced := r.shopArchive("1.0.0", configMap("app", "x: replaced"))
	server.publish("1.0.0", replaced)
	r.write("shared.yaml", "tag: changed")
	r.contains(r.converge(1), "but is pinned to sha256:"+document.SHA256Hex(original))
	declare(server.field("1.0.0, digest: 'sha256:" + document.SHA256Hex(replaced) + "'"))
	r.converge(0)
	r.contains(r.value("app", "x"), "replaced")
	declare(server.field("2.0.0"))
	r.contains(r.reviewed(), "+chart: shop-2.0.0@sha256:")

	server.Close() // a rollback and a drift check need only Helm's history
	r.rollBack(first)
	r.contains(r.value("app", "x"), "one")
	r.run(0, "verify", "--environment", "dev")
}

func TestReleaseFromRegistry(t *testing.T) {
	r := newRepository(t)
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(server.Close)
	host := strings.TrimPrefix(server.URL, "http://")
	image, err := mutate.AppendLayers(empty.Image, static.NewLayer(r.shopArchive("1.0.0", doc("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}\ndata: {x: '"+tagValue+"'}")), "application/vnd.cncf.helm.chart.content.v1.tar+gzip"))
	check(t, err)
	reference, err := name.NewTag(host + "/charts/shop:1.0.0")
	check(t, err)
	check(t, remote.Write(reference, image))
	r.helmUnit("app", fmt.Sprintf("chart: {repository: 'oci://%s/charts', name: shop, version: 1.0.0}, releaseName: shop, createNamespace: true, "+
		"namespace: NS-new, values: {tag: {fromEnvironment: {pointer: /name}}}, cluster: {kubeContext: admin}", host))
	r.contains(r.reviewed(), "# Namespace NS-new: create")
	r.wantAlive(namespaces, "NS-new", true)
	r.namespace += "-new"
	r.contains(r.value("app", "x"), "dev")
}

func TestReleaseCRDs(t *testing.T) {
	r := newRepository(t)
	r.shopChart(`{{ if .Capabilities.APIVersions.Has "NS.example.test/v1" }}` + "\n" + thing("a", "v1", "{{ .Values.field }}: 1") + "{{ end }}")
	r.write("chart/crds/things.yaml", thingCRD("old", "v1"))
	r.shop("values: {field: old}")
	r.contains(r.reviewed(), "# Thing NS/a (NS.example.test): create")

	r.write("chart/crds/things.yaml", thingCRD("new", "v1"))
	r.shop("values: {field: size}")
	r.contains(r.reviewed(), "Helm does not upgrade the crds/ directory")
	second := r.desiredRevision()
	r.shop("values: {field: new}, crds: upgrade")
	file := r.planFile()
	r.preview(0, "--out", file)
	r.lacks(r.converge(0, "--reviewed", file), "dry run")
	r.rollBack(second)
	crd, err := r.client.Resource(crds).Get(t.Context(), r.fill("things.NS.example.test"), metav1.GetOptions{})
	check(t, err)
	r.contains(spec(crd), "new:")
}

func TestReleasePlanWithoutClusterAccess(t *testing.T) {
	r := newRepository(t)
	file := filepath.Join(t.TempDir(), "plan.json")
	r.shopChart(tagged("app") + web(tagValue, "", "") + hookMap("upgraded", "pre-upgrade"))
	r.shop("values: {tag: one}, wait: false")
	r.converge(0)
	r.shop("values: {tag: two}, wait: false")
	kubeconfig := r.kubeconfig
	r.kubeconfig = filepath.Join(t.TempDir(), "missing")
	r.contains(r.preview(0, "--out", file), "the cluster was not asked", "-  x: one", "+  x: two")
	r.kubeconfig = kubeconfig
	r.converge(0, "--reviewed", file)
	r.contains(r.value("app", "x"), "two")
}
