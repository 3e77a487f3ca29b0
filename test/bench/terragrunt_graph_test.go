package bench

import (
	"fmt"
	"testing"
)

// graph maps each module of three levels to its producer.
var graph = map[int]int{1: 0, 2: 0, 3: 1, 4: 1, 5: 2, 6: 2}

// BenchmarkTerragruntGraph is BenchmarkTerragrunt for seven modules in three levels, under equalInputs: carry. Terragrunt is told
// which module changed, and runs it and its dependents.
func BenchmarkTerragruntGraph(b *testing.B) {
	c := newComparison(b)
	for b.Loop() {
		e := newEstate(b, len(graph)+1, graph)
		e.write(b, "deployment/environments/dev/environment.yaml",
			"apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {policy: {equalInputs: carry}}\n")
		e.edit("v1", "", e.all()...)
		c.record("first-apply", e.gitopsctr("converge", "--yes"), e.runAll(e.checkout("plain"), "--", "apply"))
		leaf := len(graph)
		e.edit("v2", "", leaf)
		c.record("leaf-changes", e.gitopsctr("converge", "--yes"), e.runAll(e.checkout("plain"), "--filter", fmt.Sprint("m", leaf), "--", "apply"))
		e.edit("v2", "", 0) // its output stays the same
		c.record("top-plan", e.gitopsctr("plan"), e.runAll(e.checkout("plain"), "--", "plan"))
		c.record("top-apply", e.gitopsctr("converge", "--yes"), e.runAll(e.checkout("plain"), "--", "apply"))
	}
	c.report()
}
