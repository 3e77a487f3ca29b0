package kube

import (
	"fmt"
	"strings"
	"testing"
)

// A migration is a Unit of a kind that follows a previous tool.
type migration struct {
	from previousTool
	kind string
}

// forEachMigration runs a scenario in parallel for the migrations. They need no review, unless the scenario calls reviewAdoptions.
func forEachMigration(t *testing.T, migrations []migration, scenario func(*subject, previousTool)) {
	t.Parallel()
	for _, m := range migrations {
		t.Run(m.from.name+" to "+m.kind, func(t *testing.T) {
			s := &subject{repository: newRepository(t), kind: m.kind}
			s.allowAdoptions()
			scenario(s, m.from)
		})
	}
}

func TestAdoptionLeavesUndeclaredFields(t *testing.T) {
	const declared = "{name: MODE, value: live}, {name: PORT, value: http}"
	migrations := []migration{{byArgoCD, manifestsKind}, {byFlux, manifestsKind}, {byArgoCD, releaseKind}, {byFlux, helm3Kind}}
	forEachMigration(t, migrations, func(s *subject, tool previousTool) {
		if s.kind == helm3Kind { // the objects are new to a release that exists
			s.deploy(configMap("first", ""))
		}
		s.deployWith(tool, web("one", "replicas: 3", "env: ["+declared+", {name: REGION, value: eu}]")+configMap("filled", "token: issued"))
		s.tool("kubectl", "", "set", "env", "deployment/web", "REGION=us", "--namespace", s.namespace)
		s.set(web("two", "", "env: ["+declared+"]")+configMap("filled", "token: ''"), takingOver)
		s.contains(s.reviewed(), "adopted from "+tool.manager,
			"left to "+tool.manager+`: .spec.replicas, .spec.template.spec.containers[name="web"].env[name="REGION"])`)
		s.wantWeb("two", 3)
		s.lacks(fmt.Sprint(s.get(deployments, "web").GetLabels(), s.get(deployments, "web").GetAnnotations()), "tracked", "last-applied")
		s.contains(s.value("filled", "token"), "issued")

		s.set(web("three", "", "env: [{name: PORT, value: http}]"), noWait)
		out := s.converge(0)
		s.contains(out, `not in its manifest: .spec.template.spec.containers[name="web"].env[name="REGION"];`)
		s.lacks(strings.Replace(out, "WARN", "", 1), "WARN")
		s.contains(spec(s.get(deployments, "web")), "REGION")
		s.lacks(spec(s.get(deployments, "web")), "MODE")
		s.wantOnly(configMaps)
	})
}

func TestLaterWritesOfGitOpsToolsAreConflicts(t *testing.T) {
	t.Parallel()
	for _, tool := range []previousTool{byArgoCD, byFlux} {
		t.Run(tool.name, func(t *testing.T) {
			c := newCluster(t)
			c.deployWith(tool, configMap("a", "x: one"))
			last := c.deliver(c.unit(configMap("a", "x: two"), direct, nil))
			c.deployWith(tool, configMap("a", "x: one"))
			c.refused(c.next(last, configMap("a", "x: three"), direct), `.data.x belongs to "`+tool.manager+`"`)
			c.contains(c.value("a", "x"), "one")
		})
	}
}

func TestAdoptionKeepsDeclaredTrackingLabel(t *testing.T) {
	c := newCluster(t)
	c.deployWith(byArgoCD, configMap("a", "x: one"))
	c.deliver(c.unit(bare("ConfigMap", "name: a, namespace: NS, labels: {app.kubernetes.io/instance: shop}"), direct, nil))
	live := c.get(configMaps, "a")
	c.contains(fmt.Sprint(live.GetLabels(), live.GetAnnotations()), "map[app.kubernetes.io/instance:shop] map[]")
}

func TestNamespacesAndDefinitionsStayWithGitOpsTools(t *testing.T) {
	t.Parallel()
	for _, tool := range []previousTool{byArgoCD, byFlux} {
		t.Run(tool.name, func(t *testing.T) {
			c := newCluster(t)
			shared := bare("Namespace", "name: NS-team, labels: {team: shop}") + thingCRD("a", "v1")
			c.deployWith(tool, shared)
			last := c.deliver(c.unit(shared, direct, nil))
			c.contains(c.plan(c.next(last, shared, direct)), "[no changes]")
			c.deliver(c.next(last, configMap("a", ""), direct))
			c.contains(c.clusterObject(namespaces, "NS-team"), "tracked")
			c.wantAlive(namespaces, "NS-team", true)
			c.wantAlive(crds, "things.NS.example.test", true)
			c.lacks(c.log.String(), "still owns")
		})
	}
}

// Release c46aba6c shared the fields of an adopted object with its previous tool.
func TestReapplyAdoptsObjectsOfAnEarlierRelease(t *testing.T) {
	forEachMigration(t, []migration{{byFlux, manifestsKind}, {byFlux, releaseKind}}, func(s *subject, tool previousTool) {
		manifests := configMap("a", "x: one, old: set") + configMap("unused", "x: one")
		s.deploy(manifests + configMap("other", "x: one"))
		s.deployWith(tool, manifests)
		wantTracked := func(want bool) {
			s.t.Helper()
			if _, got := s.get(configMaps, "a").GetLabels()["kustomize.toolkit.fluxcd.io/name"]; got != want {
				s.t.Errorf("want tracked %t, got %t", want, got)
			}
		}
		s.lacks(s.verify(0), "WARN")
		s.edit(configMaps, "other", `{"data": {"x": "edited"}}`)
		s.converge(0, "--repair-drift")
		s.set(manifests, noWait)
		s.contains(s.reviewed(), "kustomize-controller still owns fields of ConfigMap NS/a, ConfigMap NS/unused",
			"gitopsctr reconcile --environment dev --unit app --reapply")
		wantTracked(true)

		s.run(0, repairAction...)
		wantTracked(false)
		s.set(configMap("a", "x: two"), noWait)
		s.lacks(s.converge(0), "WARN")
		s.contains(fmt.Sprint(s.get(configMaps, "a").Object["data"]), "map[x:two]")
		s.wantOnly(configMaps, "a")
	})
}

// A team may merge a change before it has seen the warning. The conflict must then lead to the same remedy.
func TestConflictWithPreviousToolNamesTheRemedy(t *testing.T) {
	forEachMigration(t, []migration{{byFlux, manifestsKind}, {byFlux, releaseKind}}, func(s *subject, tool previousTool) {
		const remedy = "gitopsctr reconcile --environment dev --unit app --reapply"
		s.deploy(configMap("a", "x: one, old: set"))
		s.deployWith(tool, configMap("a", "x: one, old: set"))
		s.set(configMap("a", "x: two"), noWait)
		s.contains(s.preview(1), "kustomize-controller still owns fields of ConfigMap NS/a", remedy)
		s.contains(s.converge(1), `.data.x belongs to "kustomize-controller"`, remedy)

		s.run(0, repairAction...)
		live := s.get(configMaps, "a")
		s.contains(fmt.Sprint(live.Object["data"]), "map[x:two]")
		s.lacks(fmt.Sprint(live.GetLabels()), "tracked")
	})
}
