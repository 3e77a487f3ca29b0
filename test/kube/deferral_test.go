package kube

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func reads(unit string) string {
	return "v: {fromReceipt: {unit: " + unit + ", pointer: /applied/manifestDigest}}"
}

// waitingTerraform writes a module and returns the spec of a Unit whose producer does not exist.
func (r *repository) waitingTerraform() string {
	r.write("module/main.tf", "terraform {\n  backend \"http\" {}\n}\nvariable \"v\" {}\n")
	return "{source: {path: module}, terraform: {backend: {}, variables: {" + reads("later") + "}, observeOutputs: []}}"
}

func TestTerraformUnitDefersNoDeletion(t *testing.T) {
	r := newRepository(t)
	r.plain("app", configMap("a", "")+configMap("b", "")+configMap("c", ""), direct)
	r.plain("cache", configMap("cache", ""), delivery(""))
	r.converge(0)

	r.write(unitFile("managed"), "apiVersion: unit.gitopsctr.io/v1\nkind: Terraform\nmetadata: {name: managed}\nspec: "+r.waitingTerraform())
	r.plain("app", configMap("a", "")+configMap("b", ""), direct)
	r.drop("cache")
	r.converge(0)
	r.wantOnly(configMaps, "a", "b")

	// reconcile reads no documents.
	r.plain("app", configMap("a", ""), direct)
	r.push()
	r.run(0, "apply", "--environment", "dev", "--authored", "--partition", "all", "--source-revision", "HEAD", "--yes")
	r.run(0, "reconcile", "--environment", "dev", "--unit", "app")
	r.wantOnly(configMaps, "a")
}

func TestTerraformUnitOfStackDefersNoDeletion(t *testing.T) {
	r := newRepository(t)
	template := func(more string) {
		r.write("deployment/stack-templates/t.yaml", "apiVersion: gitopsctr.io/v1\nkind: StackTemplate\nmetadata: {name: t}\n"+
			"spec: {parameters: [], unitTemplates: {later: {apiVersion: unit.gitopsctr.io/v1, kind: KubernetesManifests, "+
			"spec: {source: {path: app}, materialize: {type: plain}, delivery: "+direct+"}}, "+more+"}}")
	}
	r.write("deployment/environments/dev/stacks/s.yaml", "apiVersion: gitopsctr.io/v1\nkind: Stack\nmetadata: {name: s}\nspec: {template: t, parameters: {}}")
	r.write("app/all.yaml", configMap("a", "")+configMap("b", ""))
	template("")
	r.converge(0)

	r.write("app/all.yaml", configMap("a", ""))
	template("managed: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform, spec: " + r.waitingTerraform() + "}")
	r.push()
	r.run(0, "apply", "--environment", "dev", "--authored", "--partition", "all", "--source-revision", "HEAD", "--yes")
	r.run(0, "reconcile", "--environment", "dev", "--unit", "s/later")
	r.wantOnly(configMaps, "a")
}

// external writes a chart that gitopsctr only publishes, so its delivery cannot complete another Unit's pruning.
func (r *repository) external(name, template, values string) {
	r.chart(name, template, "")
	r.declare(name, "{type: helm, releaseName: shop, namespace: NS, values: {"+values+"}}", "{mode: external}")
}

func TestDeferredPruneResumesInTheSameRun(t *testing.T) {
	r := newRepository(t)
	r.plain("app", configMap("a", "")+configMap("moved", "")+configMap("old", ""), direct)
	r.converge(0)

	r.plain("app", configMap("a", "x: two"), direct)
	r.external("flux", configMap("moved", ""), reads("app"))
	r.contains(r.converge(0, "--fail-on-repeat", "--max-steps", "1", "--output", "json"), `"result": "clean"`, `"update": 1`, `"destroy": 1`)
	r.wantOnly(configMaps, "a", "moved")
	r.run(0, "status", "--environment", "dev", "--exit-code")
}

func TestDeferredPruneIsPendingWork(t *testing.T) {
	r := newRepository(t)
	r.plain("app", configMap("a", "")+configMap("old", ""), direct)
	r.converge(0)

	r.plain("app", configMap("a", ""), direct)
	r.chart("reader", configMap("reader", ""), reads("app"))
	r.external("stuck", configMap("stuck", ""), reads("later"))
	r.converge(0)
	r.wantOnly(configMaps, "a", "old", "reader")
	r.contains(r.run(0, "status", "--environment", "dev", "--unit", "app"), "READY", "ConfigMap NS/old", "Unit stuck")

	observed := gittest.Run(t, r.remote, "rev-parse", "gitopsctr/observed/dev")
	r.contains(r.run(0, "converge", "--environment", "dev", "--unit", "app", "--authored=false", "--yes", "--output", "json"), `"result": "waiting"`)
	r.contains(r.run(0, "reconcile", "--environment", "dev", "--unit", "app", "--output", "json"), `"result": "waiting"`)
	r.contains(gittest.Run(t, r.remote, "rev-parse", "gitopsctr/observed/dev"), observed)

	r.external("stuck", configMap("stuck", ""), "")
	r.contains(r.converge(0, "--output", "json"), `"result": "clean"`)
	r.wantOnly(configMaps, "a", "reader")
}
