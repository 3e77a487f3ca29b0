package stages

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// This file has the moves in which a var file meets a rollback or a hotfix.

// TestMovesWithSettings makes each of them once, because the few seeds of a change may miss one.
func TestMovesWithSettings(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, stackServices.withSharedRoots()).fork(t, 1)
	c.restoreSetting()
	c.keepUnmergedHotfix()
	c.withdrawSetting()
	c.changeSettingAfterRollback()
	if tally := c.ledger.Tally; tally.Excused > 0 || c.settings == 0 {
		t.Errorf("want settings and no excuse, got %d and %+v", c.settings, tally)
	}
}

func (c *company) changeSettingAfterRollback() {
	c.afterRelease(func(shop string) {
		c.approveAll(c.rollBack("eu", shop), noFault)
		c.liftAll()
		c.mergeSetting("eu", shop, c.nextVersion())
		c.waitOrApprove(c.promote("eu"))
	})
}

// withdrawSetting rolls back a release that is only a setting. It must stay out, and a corrected value must arrive.
func (c *company) withdrawSetting() {
	c.afterRelease(func(shop string) {
		c.mergeSetting("eu", shop, c.nextVersion())
		c.approveAll(c.promote("eu", shop), noFault)
		c.approveAll(c.rollBack("eu", shop), noFault)
		c.liftAll()
		c.approveAll(c.promote("eu"), noFault)
		c.mergeSetting("eu", shop, c.nextVersion())
		c.approveAll(c.promote("eu"), noFault)
	})
}

// restoreSetting merges the edit of a hotfix, and then the value before it.
func (c *company) restoreSetting() {
	c.afterRelease(func(shop string) {
		c.mergeAndRevert(shop, c.hotfixSetting(shop))
		c.approveAll(c.promoteSettings("eu", shop), noFault)
	})
}

// keepUnmergedHotfix promotes the settings while main has edited the file of a hotfix, but lacks its edit. That is merged at the end.
func (c *company) keepUnmergedHotfix() {
	c.afterRelease(func(shop string) {
		v := c.hotfixSetting(shop)
		c.mergeAndRevert(shop, c.nextVersion())
		c.approveAll(c.promoteSettings("eu", shop), noFault)
		c.mergeSetting("eu", shop, v)
	})
}

// afterRelease releases a shop to eu, and continues if the head of main then runs there.
func (c *company) afterRelease(next func(shop string)) {
	shop := anyOf(c, shops...)
	c.liftAll()
	c.merge(shop)
	c.approveAll(c.promote("eu", shop), noFault)
	if c.ledger.Version("eu", shop).Code == c.newest && !c.ledger.IsSuspended("eu", shop) {
		next(shop)
	}
}

// mergeAndRevert merges a zone of eu, and then its revert.
func (c *company) mergeAndRevert(shop string, v ledger.Number) {
	before := c.ledger.OnMain("eu", shop)[ledger.Zone]
	c.mergeSetting("eu", shop, v)
	c.mergeSetting("eu", shop, before)
}

// hotfixSetting deploys a zone to eu from a branch of the commit that runs there, and returns its value.
func (c *company) hotfixSetting(shop string) ledger.Number {
	v, settings := c.nextVersion(), c.ledger.Version("eu", shop).Settings
	settings[ledger.Zone] = v
	c.Remote.SetBranch(hotfixBranch(v), c.desiredRevisions("eu")[shop])
	c.Do("checkout " + hotfixBranch(v))
	c.Write(varFile("eu", shop), formatSettings(settings))
	c.Do("commit Fix; push; checkout main")
	form := formOf("promote", "environment=eu", "service="+shop, "revision="+hotfixBranch(v))
	c.approveAll(c.start(form, func(string, bool) ledger.Request { return c.ledger.Hotfix("eu", shop, v) }), noFault)
	return v
}

func hotfixBranch(v ledger.Number) string { return "fix-" + versionName(v) }

func (c *company) promoteSettings(target, shop string) []*deployJob {
	form := formOf("promote", "environment="+target, "service="+shop, "from="+source+"@last")
	return c.start(form, func(environment string, _ bool) ledger.Request { return c.ledger.Settings(environment, shop) })
}
