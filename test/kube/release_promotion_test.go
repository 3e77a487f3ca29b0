package kube

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestReleaseIsPromotedThroughAGate(t *testing.T) {
	r := newRepository(t)
	charts := r.serveCharts("shop")
	for _, version := range []string{"1.0.0", "2.0.0"} {
		charts.publish(version, r.shopArchive(version, configMap("'{{ .Release.Name }}'", "x: '{{ .Chart.Version }} "+tagValue+"'")))
	}
	r.write("deployment/environments/prod/environment.yaml", "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: prod}\n"+
		"spec: {changeGate: pullRequest, promotion: {allowedSources: [dev]}, policy: {changesBy: promotion}}\n")
	r.write("deployment/environments/prod/units/app.yaml", "apiVersion: unit.gitopsctr.io/v1\nkind: HelmRelease\nmetadata: {name: app}\n"+
		"spec: {"+charts.field("{fromPromotion: {}}")+"releaseName: prod, namespace: NS, cluster: {kubeContext: admin}, values: {tag: {fromPromotion: {}}}}\n")
	plan := filepath.Join(t.TempDir(), "plan.json")
	promote := func(version, tag string) (merge func()) {
		r.helmUnit("app", charts.field(version)+shopRelease+"values: {tag: "+tag+"}")
		r.converge(0)
		r.run(0, "promote", "--from-environment", "dev", "--to-environment", "prod", "--authored", "--candidate-ref", "proposed/"+tag)
		candidate := strings.TrimSpace(gittest.Run(t, r.remote, "rev-parse", "proposed/"+tag))
		r.contains(r.run(0, "plan", "--environment", "prod", "--candidate", candidate, "--out", plan), "x: "+version+" "+tag)
		return func() {
			gittest.Run(t, r.remote, "update-ref", "refs/heads/gitopsctr/desired/prod", candidate)
			r.run(0, "converge", "--environment", "prod", "--reviewed", plan, "--yes")
		}
	}
	promote("1.0.0", "one")()
	merge := promote("2.0.0", "two")
	r.run(0, "converge", "--environment", "prod", "--yes")
	r.contains(r.value("shop", "x")+", "+r.value("prod", "x"), "2.0.0 two, 1.0.0 one")
	merge()
	r.contains(r.value("prod", "x"), "2.0.0 two")
	r.run(0, "verify", "--environment", "prod")
}

func TestReleasesOfStacks(t *testing.T) {
	hosttest.Full(t)
	r := newRepository(t)
	r.shopChart(configMap("'{{ .Release.Name }}'", "x: '"+tagValue+"'"))
	r.write("deployment/stack-templates/tenant.yaml", `apiVersion: gitopsctr.io/v1
kind: StackTemplate
metadata: {name: tenant}
spec:
  parameters: [{name: name, type: string}, {name: values, type: object}]
  unitTemplates:
    app:
      apiVersion: unit.gitopsctr.io/v1
      kind: HelmRelease
      spec:
        source: {path: chart}
        releaseName: {fromParameter: {name: name}}
        namespace: NS
        values: {fromParameter: {name: values}}
        cluster: {kubeContext: admin}
        deletionPolicy: delete
`)
	declare := func(name, tag string) {
		r.write("deployment/environments/dev/stacks/"+name+".yaml", "apiVersion: gitopsctr.io/v1\nkind: Stack\nmetadata: {name: "+name+"}\n"+
			"spec: {template: tenant, parameters: {name: "+name+", values: {tag: "+tag+"}}}\n")
	}
	declare("red", "one")
	declare("blue", "one")
	r.reviewed()
	first := r.desiredRevision()
	declare("red", "two")
	r.contains(r.reviewed(), "+  x: two")
	r.contains(r.value("red", "x")+" "+r.value("blue", "x"), "two one")
	r.rollBack(first)
	r.contains(r.value("red", "x"), "one")

	r.run(0, "lift-hold", "--environment", "dev")
	gittest.Run(t, r.dir, "rm", "--quiet", "deployment/environments/dev/stacks/red.yaml")
	r.reviewed()
	r.wantOnly(configMaps, "blue")
	r.wantStatuses("deployed")
}
