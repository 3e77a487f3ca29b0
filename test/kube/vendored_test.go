package kube

import "testing"

func TestStaleArchiveFailsOnlyTheDeploymentThatBringsIt(t *testing.T) {
	forEachMigration(t, nativeMigrations, func(s *subject, _ previousTool) {
		declare := func(base, own string) {
			s.write("base/templates/all.yaml", configMap("base", "x: "+base))
			s.write("app/templates/all.yaml", configMap("app", "x: "+own))
		}
		s.chart("app", "", "")
		if s.kind == releaseKind {
			s.helmUnit("app", "source: {path: app}, "+shopRelease+"wait: false")
		}
		s.write("base/Chart.yaml", "{apiVersion: v2, name: base, version: 1.0.0}")
		s.write("app/Chart.yaml", "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: base, version: 1.0.0, repository: 'file://../base'}]}")
		declare("one", "one")
		s.shell("helm dependency build app")

		declare("two", "one")
		s.contains(s.converge(0), "WARN", "charts/base-1.0.0.tgz") // a first deployment
		first := s.desiredRevision()
		declare("two", "two")
		s.contains(s.converge(0), "WARN", "charts/base-1.0.0.tgz") // the contradiction is deployed already

		declare("three", "three")
		s.contains(s.preview(1), "the dependency base", "helm dependency build app")
		remedy := s.printed(s.converge(1), `helm dependency build \w+`)
		s.wantValues(map[string]string{"base": "one", "app": "two"})
		s.shell(remedy)
		s.lacks(s.converge(0), "WARN")
		s.wantValues(map[string]string{"base": "three", "app": "three"})

		s.write("base/Chart.yaml", "{apiVersion: v2, name: base, version: 2.0.0}")
		s.write("app/Chart.yaml", "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: base, version: 2.0.0, repository: 'file://../base'}]}")
		declare("four", "four")
		raised := s.converge(1)
		s.contains(raised, "Chart.yaml has 2.0.0")
		s.shell(s.printed(raised, `helm dependency update \w+`))
		s.lacks(s.converge(0), "WARN")
		s.wantValues(map[string]string{"base": "four"})

		s.rollBack(first)
		s.wantValues(map[string]string{"base": "one", "app": "one"})
	})
}
