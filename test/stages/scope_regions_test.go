package stages

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// This file has the moves in which a release stops halfway: it is cancelled or fails in a region, or one region rolls it back.

// TestReleasesThatStopHalfway makes only those moves, because the few seeds of a change may draw none.
func TestReleasesThatStopHalfway(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	layouts := []serviceLayout{stackServices.withSharedRoots(), directServices.withSharedRoots(), stackServices.listed().withSharedRoots()}
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, hosttest.Sized[uint64](t, 1, 1, 8)); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			c := newCompany(t, layouts[seed%uint64(len(layouts))]).fork(t, seed)
			c.rollBackFirstRegion()
			c.changeSettingAfter(cancellation)
			c.changeSettingAfter(failure)
			t.Logf("requests: %+v", c.ledger.Tally)
		})
	}
}

// changeSettingAfter promotes a shop to a region with a fault, and then only its settings.
func (c *company) changeSettingAfter(f fault) {
	region, shop := anyOf(c, regions...), anyOf(c, shops...)
	c.liftAll()
	c.merge(c.sometimesWithDatabase(shop)...)
	c.approveAll(c.promote(region, shop), f)
	c.mergeSetting(region, shop, c.nextVersion())
	c.approveAll(c.promoteSettings(region, shop), noFault)
}

// rollBackFirstRegion releases a shop to one region and rolls it back there. The promotion of the other region may be waiting by then. It
// is promoted again after a fix, a setting or the return of the release.
func (c *company) rollBackFirstRegion() {
	first, shop := anyOf(c, regions...), anyOf(c, shops...)
	second := without(regions, []string{first})[0]
	c.liftAll()
	c.merge(anyOf(c, shop, shop, sharedModule))
	c.approveAll(c.promote(first, shop), anyOf(c, noFault, noFault, failure))
	var waiting []*deployJob
	if c.chance(2) {
		waiting = c.promote(second)
	}
	c.approveAll(c.rollBack(first, shop), noFault)
	c.approveAll(waiting, noFault)
	c.approveAll(c.promote(second), noFault)
	anyOf(c, func() { c.merge(shop) }, func() { c.mergeSetting(second, shop, c.nextVersion()) },
		func() { c.liftAll(); c.approveAll(c.promote(first, shop), noFault) })()
	c.waitOrApprove(c.promote(second))
}
