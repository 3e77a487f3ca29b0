package kube

import (
	"path/filepath"
	"testing"
)

func TestReviewedPlanBindsReleasesAndTeardowns(t *testing.T) {
	r := newRepository(t)
	file := filepath.Join(t.TempDir(), "plan.json")
	r.plain("app", configMap("a", "x: one, z: one")+configMap("b", "x: one")+web("one", "", ""), delivery("forceConflicts: true"))
	r.plain("other", configMap("c", "x: one"), delivery(""))
	r.preview(0, "--out", file)
	r.converge(0, "--reviewed", file)

	r.write("app/all.yaml", configMap("a", "x: two, z: one")+web("two", "", ""))
	r.preview(0, "--out", file)
	r.edit(configMaps, "a", `{"data": {"z": "hotfix"}}`)
	r.contains(r.converge(1, "--reviewed", file), "unreviewed value for data/z")
	r.contains(r.converge(1, "--fail-on-destroy"), "destroy ConfigMap "+r.namespace+"/b")
	r.contains(r.converge(1, "--plan-check", `! grep -q '"delete"'`), "blocked: the plan check failed", "plan-check: exit status 1")
	r.contains(r.value("a", "x")+" "+r.value("a", "z"), "one hotfix")
	r.wantOnly(configMaps, "a", "b", "c")

	r.preview(0, "--out", file)
	r.drop("other")
	r.contains(r.converge(1, "--reviewed", file), "/c: not in the reviewed plan")
	r.contains(r.value("a", "x")+" "+r.value("a", "z"), "two one")
	r.wantOnly(configMaps, "a", "c")
	r.preview(0, "--out", file)
	r.converge(0, "--reviewed", file)
	r.wantOnly(configMaps, "a")
}

func TestReviewedPlanAllowsUnknownValues(t *testing.T) {
	r := newRepository(t)
	file := filepath.Join(t.TempDir(), "plan.json")
	r.plain("base", configMap("base", "x: one"), delivery(""))
	r.chart("app", doc("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app, annotations: {checksum/config: '{{ sha256sum .Values.tag }}'}}\n"+
		"data: {x: 'base@"+tag+"'}")+bare("ConfigMap", "name: hook, annotations: {"+hook("pre-upgrade", 0, "")+"}"),
		"tag: {fromReceipt: {unit: base, pointer: /applied/manifestDigest}}")
	r.converge(0)
	before := r.value("app", "x")

	r.plain("base", configMap("base", "x: two"), delivery(""))
	r.contains(r.preview(0, "--out", file), "x: (known after apply)")
	r.converge(0, "--reviewed", file)
	r.lacks(r.value("app", "x"), before, "known after apply")
}

func TestReviewedPlanCoversResumedPruning(t *testing.T) {
	r := newRepository(t)
	file := filepath.Join(t.TempDir(), "plan.json")
	r.plain("app", configMap("a", "")+configMap("old", ""), direct)
	r.converge(0)

	r.plain("app", configMap("a", ""), direct)
	r.preview(0, "--out", file)
	r.external("stuck", configMap("stuck", ""), reads("later"))
	r.converge(0, "--reviewed", file)
	r.wantOnly(configMaps, "a", "old")

	r.external("stuck", configMap("stuck", ""), "")
	r.converge(0, "--reviewed", file)
	r.wantOnly(configMaps, "a")
}

func TestReviewedPlanAllowsGeneratedValues(t *testing.T) {
	r := newRepository(t)
	file := filepath.Join(t.TempDir(), "plan.json")
	template := doc("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: app}\ndata: {x: '"+tag+" {{ randAlpha 20 }}'}") +
		bare("ConfigMap", "name: 'hook-{{ randAlpha 8 | lower }}', annotations: {"+hook("pre-install,pre-upgrade", 0, "hook-succeeded")+"}")
	for _, version := range []string{"one", "two"} {
		r.chart("shop", template, "tag: "+version)
		r.contains(r.preview(0, "--out", file), "generated in each rendering: /data/x", "x: "+version)
		r.converge(0, "--reviewed", file)
		r.contains(r.value("app", "x"), version)
	}
	r.chart("shop", template, "tag: three")
	r.preview(0, "--out", file)
	r.chart("shop", template, "tag: unreviewed")
	r.contains(r.converge(1, "--reviewed", file), "unreviewed value for data/x")
	r.contains(r.value("app", "x"), "two")
}
