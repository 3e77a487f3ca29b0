package kube

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// postRenderer installs a plugin of helm that applies patches with the kustomize command, and returns helm's flag for it. patches is the
// list of a kustomization.
func (c *cluster) postRenderer(patches string) string {
	dir := c.t.TempDir()
	for name, text := range map[string]string{
		"kustomization.yaml": "resources: [all.yaml]\npatches: " + c.fill(patches),
		"run":                fmt.Sprintf("#!/bin/sh\ncd '%s' && cat > all.yaml && exec '%s' build\n", dir, hosttest.Tool(c.t, "kustomize")),
		"plugin.yaml": fmt.Sprintf("{apiVersion: v1, type: postrenderer/v1, name: %s, version: 1.0.0, runtime: subprocess, "+
			"runtimeConfig: {platformCommand: [{command: /bin/sh, args: [%q]}]}}", c.namespace, filepath.Join(dir, "run")),
	} {
		check(c.t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	plugins := filepath.Join(filepath.Dir(c.kubeconfig), ".local/share/helm/plugins")
	check(c.t, os.MkdirAll(plugins, 0o755))
	link := filepath.Join(plugins, c.namespace) // the helm of another test must not find half a plugin
	check(c.t, os.Symlink(dir, link))
	c.t.Cleanup(func() { check(c.t, os.Remove(link)) })
	return "--post-renderer=" + c.namespace
}

// TestPatchesAsHelm is TestReleasesAsHelm for a patched chart that needs no outside host.
func TestPatchesAsHelm(t *testing.T) {
	c := newCluster(t)
	dir := t.TempDir()
	for file, version := range map[string]string{"old.tgz": "1.0.0", "new.tgz": "2.0.0"} {
		template := strings.Replace(web(version, "replicas: 0", "env: [{name: A, value: 'on'}]"), ", namespace: NS", "", 1) +
			bare("ConfigMap", "name: banner") +
			doc("apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\ndata:\n  text: |\n    one\n    "+version+"\n  mode: '0440'") +
			job("migrate", "broken", "helm.sh/hook: 'pre-install,pre-upgrade', helm.sh/hook-delete-policy: hook-succeeded", "")
		check(t, os.WriteFile(filepath.Join(dir, file), c.shopArchive(version, template), 0o644))
	}
	l := newLifecycle(t, dir)
	l.patches = `[
  {patch: "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web},
    spec: {template: {spec: {nodeSelector: {pool: apps}, containers: [{name: web, env: [{name: B, value: 'no'}]}]}}}}"},
  {patch: "{apiVersion: v1, kind: ConfigMap, metadata: {name: banner}, $patch: delete}"},
  {target: {kind: ConfigMap}, patch: "- {op: add, path: /data/size, value: '1e3'}"},
  {target: {annotationSelector: helm.sh/hook}, patch: "- {op: replace, path: /spec/template/spec/containers/0/image, value: mirror.test/job}"}]`
	l.compare(l.withGitopsctr())
}

// TestPatchErrorsHaveTheirLine follows the error of a driver to the Unit's document.
func TestPatchErrorsHaveTheirLine(t *testing.T) {
	r := newRepository(t)
	r.shopChart(configMap("a", "x: one"))
	patched := func(name, value string) {
		r.shop("patches: [\n  {target: {name: " + name + "}, patch: [{op: add, path: /data/z, value: " + value + "}]}]")
	}
	patched("typo", "blue")
	const located = "deployment/environments/dev/units/app.yaml:5:3: /spec/patches/0: the patch matches no object"
	r.contains(r.preview(1), located)
	r.contains(r.converge(1), located)

	// The review of an installation compares no objects, so it must have the patches.
	file := filepath.Join(t.TempDir(), "plan.json")
	patched("a", "blue")
	r.preview(0, "--out", file)
	patched("a", "green")
	r.contains(r.converge(1, "--reviewed", file), "unreviewed value for patches")
	r.wantStatuses("")
	patched("a", "blue")
	r.converge(0, "--reviewed", file)
	r.contains(r.value("a", "z"), "blue")
}

// TestGuideForHelmfileAndFlux runs the documents of the guide. Each environment has a namespace in place of a cluster.
func TestGuideForHelmfileAndFlux(t *testing.T) {
	r := newRepository(t)
	server := r.serveCharts("shop")
	server.publish("1.4.0", r.shopArchive("1.4.0", strings.Replace(web("{{ .Values.replicas }}", "replicas: 0", ""), ", namespace: NS", "", 1)))
	flag := r.postRenderer(`[{target: {kind: Deployment}, patch: "- {op: add, path: /spec/template/spec/nodeSelector, value: {pool: apps}}"}]`)
	for environment, replicas := range map[string]string{"dev": "2", "prod": "5"} {
		r.tool("helm", "", "install", "shop", "shop", "--repo", server.URL, "--set", "replicas="+replicas, flag,
			"--namespace", r.namespace+"-"+environment, "--create-namespace")
	}
	page, err := os.ReadFile("../../docs/guides/helmfile-and-flux.md")
	check(t, err)
	blocks := strings.Split(strings.NewReplacer("https://charts.example.com", server.URL,
		"store\n  cluster: {kubeContext: dev}", "NS-dev\n  cluster: {kubeContext: admin}",
		"store\n        cluster: {kubeContext: \"${{ environment }}\"}", "NS-${{ environment }}\n        cluster: {kubeContext: admin}",
	).Replace(string(page)), "```yaml\n")[1:]
	wantUnchanged := func(environment string) {
		t.Helper()
		c := &cluster{t: t, client: r.client, namespace: r.namespace + "-" + environment}
		live := c.get(deployments, "web")
		if live.GetGeneration() != 1 || manifest.String(live, "spec", "template", "spec", "nodeSelector", "pool") != "apps" {
			t.Errorf("want the Deployment of %s as helm has installed it, got %v", environment, live)
		}
	}

	unit, _, _ := strings.Cut(blocks[0], "```")
	r.write(unitFile("shop"), unit)
	r.converge(0)
	wantUnchanged("dev")

	r.drop("shop")
	r.write("deployment/environments/prod/environment.yaml", "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: prod}\nspec: {}\n")
	for _, block := range blocks[1:] {
		text, _, _ := strings.Cut(block, "```")
		comment, _, _ := strings.Cut(text, "\n")
		r.write(strings.TrimPrefix(comment, "# "), text)
	}
	r.push()
	for _, environment := range []string{"dev", "prod"} {
		r.contains(r.run(0, "converge", "--environment", environment, "--yes"), "shop/release")
		r.run(0, "verify", "--environment", environment)
		wantUnchanged(environment)
	}
}

// BenchmarkUpgradeWithPatches compares the converge that upgrades 20 workloads with one that also patches each of them.
func BenchmarkUpgradeWithPatches(b *testing.B) {
	var template, patches strings.Builder
	for i := range 20 {
		name := fmt.Sprint("web-", i)
		template.WriteString(strings.ReplaceAll(web("{{ .Values.tag }}", "replicas: 0", ""), "web", name) + configMap(name, "tag: '{{ .Values.tag }}'"))
		if i%2 == 0 {
			fmt.Fprintf(&patches, "{patch: {apiVersion: apps/v1, kind: Deployment, metadata: {name: %s}, spec: {minReadySeconds: 5}}},", name)
		} else {
			fmt.Fprintf(&patches, "{target: {kind: Deployment, name: %s}, patch: [{op: add, path: /spec/minReadySeconds, value: 5}]},", name)
		}
	}
	upgrader := func(fields string) func() time.Duration {
		r, tag := repositoryOn(connect(b)), 0
		r.ownProcess = true // each process loads Kustomize's schema
		r.shopChart(template.String())
		upgrade := func() time.Duration {
			tag++
			r.shop(fmt.Sprintf("wait: false, values: {tag: v%d}, %s", tag, fields))
			r.push()
			start := time.Now()
			r.converge(0)
			return time.Since(start)
		}
		upgrade() // the installation
		return upgrade
	}
	upgradePlain, upgradePatched := upgrader(""), upgrader("patches: ["+patches.String()+"]")
	var plain, patched time.Duration
	for b.Loop() {
		plain += upgradePlain()
		patched += upgradePatched()
	}
	b.ReportMetric(plain.Seconds()/float64(b.N), "plain-s/op")
	b.ReportMetric(patched.Seconds()/plain.Seconds(), "ratio")
}
