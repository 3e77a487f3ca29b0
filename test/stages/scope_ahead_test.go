package stages

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// This file has the moves in which the var file of a region changes while the source runs code that the region does not.

// TestSettingsWhileTheSourceIsAhead makes only those moves, so that they meet more often than among all others.
func TestSettingsWhileTheSourceIsAhead(t *testing.T) {
	hosttest.Full(t)
	t.Parallel()
	starts := []*company{newCompany(t, stackServices.withSharedRoots()), newCompany(t, directServices.withSharedRoots())}
	for seed := *firstSeed; seed < *firstSeed+cmp.Or(*sequences, 16); seed++ {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			c := starts[seed%2].fork(t, seed)
			c.workWhileAhead(cmp.Or(*rounds, 6))
			t.Logf("requests: %+v", c.ledger.Tally)
		})
	}
}

// TestSettingsPassUnreleasedCode is one such history, because the few seeds of a change may draw none.
func TestSettingsPassUnreleasedCode(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, stackServices.withSharedRoots()).fork(t, 1)
	runs := func(resources string) { c.Do("live eu/orders/web " + resources) }
	settle := func() { c.approveAll(c.promoteSettings("eu", "orders"), noFault) }
	c.merge("orders")
	c.mergeWithCode(ledger.Edit{Environment: "eu", Service: "orders", Line: ledger.Backlog, Value: 4}, sharedModule, rebase)
	settle()
	c.mergeSetting("eu", "orders", c.nextVersion())
	settle()
	runs("v2 input=v2 linked=v1 shared=v1 zone=v5")

	c.mergeWithCode(ledger.Edit{Environment: "eu", Service: "orders", Line: ledger.Zone, Value: 6}, "orders", mergeCommit)
	settle()
	c.approveAll(c.promoteRelease("eu", "orders", 3), noFault)
	runs("v3 input=v3 linked=v1 shared=v1 zone=v5")
	c.approveAll(c.promote("eu", "orders"), noFault)
	runs("v6 backlog=v4 input=v6 linked=v1 shared=v4 zone=v6")
}

// unreleased is the work on one shop that eu does not have yet.
type unreleased struct {
	*company
	shop string
	// tested is code that the source has run, and may be ahead of. reverts has the reverts of the later edits that main still has, oldest first.
	tested  ledger.Number
	reverts []ledger.Edit
}

// workWhileAhead merges code of a shop without releasing it. Then people edit the var file of eu and operate there, some times in turn.
func (c *company) workWhileAhead(turns int) {
	u := &unreleased{company: c, shop: anyOf(c, shops...)}
	c.liftAll()
	u.begin()
	for range turns {
		for range anyOf(c, 1, 1, 2) {
			anyOf(c, u.editAlone, u.editAlone, u.editAlone, u.editWithCode, u.editWithCode, u.revert, u.revert, u.mergeCode)()
		}
		if !c.chance(4) {
			c.approveAll(c.promoteSettings(anyOf(c, "eu", "eu", "eu", regionStage), u.shop), anyOf(c, noFault, noFault, noFault, noFault, c.anyFault()))
		}
		anyOf(c, func() {}, func() {}, u.releaseTested, u.releaseTested, u.releaseHead, u.hotfix, u.shipEdit, u.rollBackAndLift)()
	}
}

// begin merges the code that releaseTested will release.
func (u *unreleased) begin() {
	u.mergeCode()
	u.tested, u.reverts = u.newest, nil
}

func (u *unreleased) mergeCode() { u.merge(anyOf(u.company, u.shop, sharedModule)) }

// nextEdit returns an edit that gives a line the next version, and notes its revert.
func (u *unreleased) nextEdit(lines ...ledger.Line) ledger.Edit {
	e := ledger.Edit{Environment: "eu", Service: u.shop, Line: anyOf(u.company, lines...), Value: u.newest + 1}
	revert := e
	revert.Value = u.ledger.OnMain("eu", u.shop)[e.Line]
	u.reverts = append(u.reverts, revert)
	return e
}

func (u *unreleased) editAlone() {
	e := u.nextEdit(ledger.Zone, ledger.Zone, ledger.Zone, ledger.Backlog)
	u.nextVersion()
	u.mergeEdit(e)
}

// editWithCode adds or changes a line in a merge with code. That of the other shop is no reason to wait.
func (u *unreleased) editWithCode() {
	service := anyOf(u.company, u.shop, sharedModule, without(shops, []string{u.shop})[0])
	u.mergeWithCode(u.nextEdit(ledger.Zone, ledger.Backlog, ledger.Backlog), service, anyOf(u.company, squash, rebase, mergeCommit))
}

// revert takes back the last edit, but no code that came with it.
func (u *unreleased) revert() {
	if len(u.reverts) == 0 {
		u.editAlone()
		return
	}
	u.mergeEdit(u.reverts[len(u.reverts)-1])
	u.reverts = u.reverts[:len(u.reverts)-1]
}

func (u *unreleased) releaseTested() {
	if !u.ledger.HasRevertedSetting("eu", u.shop, u.tested) {
		u.approveAll(u.promoteRelease("eu", u.shop, u.tested), noFault)
	}
}

// releaseHead releases the code of main, by name or with all that is ready. The source then gets ahead again.
func (u *unreleased) releaseHead() {
	u.approveAll(u.promote("eu", slices.Repeat([]string{u.shop}, u.random.IntN(2))...), noFault)
	u.begin()
}

// hotfix ships a zone from a branch. Another promotion may meet it before it is merged, but no named release from before its merge, because
// that may drop it.
func (u *unreleased) hotfix() {
	if u.ledger.IsSuspended("eu", u.shop) {
		return
	}
	zone := u.hotfixSetting(u.shop)
	anyOf(u.company, func() {}, func() { u.approveAll(u.promote("eu"), noFault) }, func() {
		u.mergeSetting("eu", u.shop, u.nextVersion())
		u.approveAll(u.promoteSettings("eu", u.shop), noFault)
	})()
	u.mergeHotfix(u.shop, zone)
	u.begin()
}

func (u *unreleased) rollBackAndLift() {
	u.approveAll(u.rollBack("eu", u.shop), noFault)
	u.liftAll()
}

// promoteRelease starts the promotion of a merge that the source has deployed.
func (c *company) promoteRelease(target, shop string, code ledger.Number) []*deployJob {
	form := formOf("promote", "environment="+target, "service="+shop, "from="+source+"@"+c.Revision(versionName(code)))
	return c.start(form, func(environment string, _ bool) ledger.Request { return c.ledger.Release(environment, shop, code) })
}
