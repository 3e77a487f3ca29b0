package kube

import (
	"fmt"
	"path/filepath"
	"testing"
)

func TestUpgradeOfAFluxReleaseRemovesWhatTheChartLacks(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: releaseKind}
	s.deployWith(byFluxHelm4, configMap("a", "x: one, old: set"))
	s.set(configMap("a", "x: two"), noWait)
	s.contains(s.reviewed(), "adopted from helm-controller", "-  old: set")
	s.contains(fmt.Sprint(s.get(configMaps, "a").Object["data"]), "map[x:two]")
}

func TestFluxReleaseThatIsStoredElsewhere(t *testing.T) {
	s := &subject{repository: newRepository(t), kind: releaseKind}
	s.allowAdoptions()
	s.deployWith(byFluxHelm3, configMap("a", "x: one"))
	uid := s.uids(configMaps)["a"]
	s.tool("kubectl", "", "delete", "secret", "--namespace", s.namespace, "--selector", "owner=helm,name=shop")
	s.deploy(configMap("a", "x: two"))
	live := s.get(configMaps, "a")
	s.contains(fmt.Sprint(live.GetUID(), live.Object["data"]), string(uid), "x:two")
	s.lacks(fmt.Sprint(live.GetLabels()), "tracked")
}

func TestPlanWarnsAboutReleaseInAnotherNamespace(t *testing.T) {
	r := newRepository(t)
	r.ownProcess = true // a library may write the unwanted text too
	other := repositoryOn(connect(t))
	unit := func(r *repository, name string) {
		r.shopChart(configMap("a", ""))
		r.helmUnit("app", "source: {path: chart}, releaseName: "+name+", namespace: NS, cluster: {kubeContext: admin}")
	}
	unit(r, other.namespace) // no other test has a release of this name
	unit(other, other.namespace)
	other.helm("install", other.namespace, filepath.Join(other.dir, "chart"))
	warning := "a release named " + other.namespace + " exists in " + other.namespace
	r.contains(r.preview(0), warning)
	r.lacks(r.asReader().preview(0), warning, "forbidden")

	other.lacks(other.reviewed(), warning)
	r.lacks(r.preview(0), warning) // it now belongs to another Unit
}

func TestAdoptionOfAChartThatGeneratesValues(t *testing.T) {
	const copying, generated = "put the settings of the job", "The chart generates the changed fields of ConfigMap NS/a anew"
	r := newRepository(t)
	deployer := r.asDeployer()
	r.shopChart(configMap("a", "x: '{{ .Values.x | default (randAlphaNum 8) }}', time: '{{ now }}'") + configMap("b", "x: '{{ .Values.b }}'"))
	r.helm("install", "shop", filepath.Join(r.dir, "chart"), "--set", "b=one")
	before := r.value("a", "x")

	r.shop("existing: true, values: {b: two}")
	r.contains(deployer.preview(0), generated, copying)

	r.shop("existing: true, values: {b: one}")
	plan, blocked := deployer.preview(0), deployer.converge(1)
	r.contains(plan, generated, "its chart generates some values anew", "approve")
	r.contains(blocked, generated)
	r.lacks(plan+blocked, copying)
	r.contains(r.value("a", "x"), before)
	deployer.approve(blocked)
	r.lacks(r.value("a", "x"), before)
}
