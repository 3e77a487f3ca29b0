package stages

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// reapplyAny reapplies one or two services, sometimes after promotions of a shop and of the database have both stopped.
func (c *company) reapplyAny() {
	shop := c.troubledShop()
	if c.chance(2) {
		c.stopPromotions(shop)
	}
	other := without(shops, []string{shop})[0]
	c.waitOrApprove(c.reapply(anyOf(c, []string{shop}, []string{shop}, []string{"db"}, []string{shop, other}, []string{"db", shop})...))
}

// stopPromotions lets the promotion of a shop to eu fail or be cancelled, and then one of the database.
func (c *company) stopPromotions(shop string) {
	for _, service := range []string{shop, "db"} {
		c.merge(service)
		c.approveAll(c.promote("eu", service), c.anyFault())
	}
}

// reapply starts the form's reapply of some services in eu. That operation takes no stage.
func (c *company) reapply(services ...string) []*deployJob {
	var units []string
	for _, service := range services {
		units = slices.Concat(units, c.layout.units[service])
	}
	form := formOf("reapply", "environment=eu", "unit="+strings.Join(units, ","))
	return c.start(form, func(environment string, _ bool) ledger.Request { return c.ledger.Reapply(environment, services...) })
}

// TestReappliesKeepTheOrderOfReleases draws reapplies where orders only depends on the database, as on a migration. Its document is then
// published while the database is unfinished, whereas that of a reader waits.
func TestReappliesKeepTheOrderOfReleases(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	layout := directServices
	layout.documents = "unit ENV/db; unit ENV/orders; set ENV/orders spec.dependsOn [db]; unit ENV/billing db; unit ENV/legacy"
	start := newCompany(t, layout)
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, hosttest.Sized[uint64](t, 1, 1, 8)); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			c := start.fork(t, seed)
			c.stopPromotions("orders")
			c.approveAll(c.reapply("orders"), noFault)
			c.approveAll(c.reapply("orders", "legacy"), noFault)
			for range cmp.Or(*rounds, 4) {
				anyOf(c, c.reapplyAny, c.reapplyAny, c.rollBackShop, c.finish, c.liftAll, c.approveAny)()
			}
		})
	}
}
