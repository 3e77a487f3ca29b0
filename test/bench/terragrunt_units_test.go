package bench

import "testing"

// BenchmarkTerragruntUnits is BenchmarkTerragrunt for Units that run through Terragrunt themselves, as in an adopted repository.
func BenchmarkTerragruntUnits(b *testing.B) {
	c, modules := newComparison(b), 4
	if testing.Short() {
		modules = 1
	}
	for b.Loop() {
		e := newEstate(b, modules, nil)
		for _, i := range e.all() {
			e.declare(i, "variables: {}, terragrunt: {}")
		}
		e.edit("v1", "", e.all()...)
		c.record("plan-all-change", e.gitopsctr("plan"), e.runAll(e.checkout("plain"), "--", "plan"))
		c.record("apply-all-change", e.gitopsctr("converge", "--yes"), e.runAll(e.checkout("plain"), "--", "apply"))
		e.edit("v2", "", 0)
		c.record("apply-one-changes", e.gitopsctr("converge", "--yes"), e.runAll(e.checkout("plain"), "--", "apply"))
	}
	c.report()
}
