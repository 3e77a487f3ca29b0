package bench

import (
	"fmt"
	"testing"
)

// BenchmarkManyModules is the plan and the apply of BenchmarkTerragrunt for one module and for twelve. A run installs the provider and
// loads its schema once, so the ratios fall with the number of modules.
func BenchmarkManyModules(b *testing.B) {
	c := newComparison(b)
	sizes := []int{1, 12}
	if testing.Short() {
		sizes = []int{1, 2}
	}
	for b.Loop() {
		for _, modules := range sizes {
			e := newEstate(b, modules, nil)
			e.edit("v1", "", e.all()...)
			c.record(fmt.Sprint("plan-", modules), e.gitopsctr("plan"), e.runAll(e.checkout("plain"), "--", "plan"))
			c.record(fmt.Sprint("apply-", modules), e.gitopsctr("converge", "--yes"), e.runAll(e.checkout("plain"), "--", "apply"))
		}
	}
	c.report()
}
