package stages

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// moves are the things that people do, with their relative frequencies. A move that does not apply does nothing.
var moves = []struct {
	name   string
	weight int
	make   func(*company)
}{
	{"release", 2, func(c *company) { c.releaseShop(noFault) }},
	{"failed or cancelled release", 4, func(c *company) { c.releaseShop(c.anyFault()) }},
	{"release of the database", 2, (*company).releaseDatabase},
	{"setting", 3, (*company).changeSetting},
	{"settings while the source is ahead", 2, func(c *company) { c.workWhileAhead(2) }},
	{"setting after a rollback", 1, (*company).changeSettingAfterRollback},
	{"setting after a failed or cancelled release", 2, func(c *company) { c.changeSettingAfter(c.anyFault()) }},
	{"rollback in one region before the other gets the release", 2, (*company).rollBackFirstRegion},
	{"release that is only a setting", 1, (*company).withdrawSetting},
	{"restored setting", 1, (*company).restoreSetting},
	{"unmerged hotfix", 1, (*company).keepUnmergedHotfix},
	{"waiting siblings", 3, (*company).planSiblings},
	{"promotion of all that is ready", 2, func(c *company) { c.waitOrApprove(c.promote(c.anyTarget())) }},
	{"release of a plan that was read", 3, (*company).releaseReadPlan},
	{"withdrawal in the source", 1, (*company).withdraw},
	{"rollback", 3, (*company).rollBackShop},
	{"rollback of a stage to a commit", 1, (*company).rollBackToCommit},
	{"rollback of the database", 1, (*company).rollBackDatabase},
	{"converge", 1, (*company).finish},
	{"reapply", 3, (*company).reapplyAny},
	{"approval", 3, (*company).approveAny},
	{"repeated job", 2, (*company).repeatJob},
	{"repeated run", 2, (*company).repeatRun},
	{"freeze", 1, (*company).freeze},
	{"lift", 3, (*company).liftAll},
	{"deletion", 1, (*company).deleteLegacy},
	{"schedule", 1, func(c *company) { c.runUnattended("schedule", ledger.Request{}) }},
}

func (c *company) move() {
	var choices []int
	for i, m := range moves {
		choices = append(choices, slices.Repeat([]int{i}, m.weight)...)
	}
	m := moves[anyOf(c, choices...)]
	c.T.Log(m.name)
	m.make(c)
}

// merge pushes one new version of some services or of the sharedModule, and runs the workflow. It also fixes the services that the source has
// rolled back.
func (c *company) merge(services ...string) {
	code := c.writeCode(services...)
	c.Do("push; mark " + versionName(c.newest) + " HEAD")
	c.runUnattended("push", c.ledger.Merge(code))
}

// writeCode writes the files of such a merge, and returns the services that it changes.
func (c *company) writeCode(services ...string) map[string]ledger.Number {
	c.newest++
	versions := map[string]ledger.Number{}
	for _, service := range c.ledger.Services() {
		if c.ledger.IsHeld(source, service) || slices.Contains(services, service) {
			versions[service] = c.newest
			c.Do("release " + service + " " + versionName(c.newest))
		}
	}
	c.lift(source)
	if slices.Contains(services, sharedModule) {
		c.Do("release " + sharedModule + " " + versionName(c.newest))
		for _, shop := range shops {
			versions[shop] = c.newest
		}
	}
	c.T.Logf("  merge %v: %v", services, versions)
	return versions
}

// sometimesWithDatabase returns some services, to which it may add the database.
func (c *company) sometimesWithDatabase(services ...string) []string {
	if c.chance(3) {
		return append(services, "db")
	}
	return services
}

// releaseShop merges and promotes a shop. The fault hits one of its jobs.
func (c *company) releaseShop(f fault) {
	shop := anyOf(c, shops...)
	c.merge(c.sometimesWithDatabase(anyOf(c, shop, shop, sharedModule))...)
	c.approveAll(c.promote(c.anyTarget(), shop), f)
}

// changeSetting merges an edit of one region's var file, which is foreign to the other, and promotes it alone or with the shop.
func (c *company) changeSetting() {
	if slices.ContainsFunc(shops, func(shop string) bool { return c.ledger.IsHeld(source, shop) }) {
		c.merge()
	}
	region, shop := anyOf(c, regions...), anyOf(c, shops...)
	c.mergeSetting(region, shop, c.nextVersion())
	if c.chance(2) {
		c.waitOrApprove(c.promote(c.anyTarget(), shop))
		return
	}
	c.waitOrApprove(c.promoteSettings(anyOf(c, region, regionStage), shop))
}

func (c *company) releaseDatabase() {
	c.merge("db")
	c.approveAll(c.promote(c.anyTarget(), "db"), anyOf(c, noFault, noFault, c.anyFault()))
}

// planSiblings lets the promotions of both shops wait, from one commit or from two. One of them may be approved at once.
func (c *company) planSiblings() {
	target := c.anyTarget()
	if c.chance(2) {
		c.merge(c.sometimesWithDatabase("orders", "billing")...)
		c.promote(target, "billing")
	} else {
		c.merge(c.sometimesWithDatabase("billing")...)
		c.promote(target, "billing")
		c.merge("orders")
	}
	c.waitOrApprove(c.promote(target, "orders"))
}

// releaseReadPlan plans the promotion of a shop, lets others make a move or two, and then starts the run that the plan's page gives.
func (c *company) releaseReadPlan() {
	shop := anyOf(c, shops...)
	edited := anyOf(c, shop, sharedModule)
	if c.chance(2) { // a rollback can then change the plan without changing its actions
		c.merge(edited)
		c.approveAll(c.promote("eu", shop), noFault)
	}
	c.merge(c.sometimesWithDatabase(edited)...)
	plan := c.readPlan(c.anyTarget(), shop)
	other := without(shops, []string{shop})[0]
	for range 1 + c.random.IntN(2) {
		anyOf(c, func() { c.merge(shop) }, func() { c.merge(other); c.approveAll(c.promote(c.anyTarget(), other), noFault) },
			func() { c.releaseShop(c.anyFault()) }, c.withdraw, c.rollBackShop, c.freeze,
			func() { c.approveAll(c.rollBack("eu", shop), noFault); c.liftAll() })()
	}
	if plan.form != nil {
		c.approveAll(c.release(plan), noFault)
	}
}

// withdraw rolls a shop back in the source, and promotes what is left.
func (c *company) withdraw() {
	if shop := c.troubledShop(); !c.ledger.IsHeld(source, shop) {
		c.approveAll(c.rollBack(source, shop), noFault)
		c.waitOrApprove(c.promote(c.anyTarget()))
	}
}

// rollBackShop may start a failed rollback anew, as the person on call would.
func (c *company) rollBackShop() {
	target, shop := c.anyTarget(), c.troubledShop()
	if c.chance(2) {
		c.waitOrApprove(c.rollBack(target, shop))
		return
	}
	c.approveAll(c.rollBack(target, shop), c.anyFault())
	c.approveAll(c.rollBack(target, shop), noFault)
}

// rollBackDatabase applies only to Stacks. The rollback of a direct Unit's producer would restore its consumers too.
func (c *company) rollBackDatabase() {
	if !c.layout.includesDatabase {
		c.approveAll(c.rollBack(c.anyTarget(), "db"), noFault)
	}
}

// rollBackToCommit starts that run twice. It chooses a version that no region has rolled back.
func (c *company) rollBackToCommit() {
	shop := c.troubledShop()
	commits := c.ledger.Commits("eu", shop)
	if len(commits) == 0 {
		return
	}
	v := anyOf(c, commits...)
	if !slices.Contains(c.ledger.Commits("us", shop), v) || c.isUntried(regionStage, shop) {
		return
	}
	form := formOf("rollback", "environment="+regionStage, "service="+shop, "reason=errors", "revision="+c.Revision(versionName(v)))
	ask := func(environment string, _ bool) ledger.Request { return c.ledger.Rollback(environment, shop, v) }
	c.approveAll(c.start(form, ask), anyOf(c, noFault, c.anyFault()))
	c.approveAll(c.start(form, ask), noFault)
}

// finish converges one shop, or a whole region.
func (c *company) finish() {
	form, services := formOf("converge", "environment="+c.anyTarget()), []string(nil)
	if !c.chance(3) {
		form["service"] = c.troubledShop()
		services = []string{form["service"]}
	}
	c.waitOrApprove(c.start(form, func(environment string, _ bool) ledger.Request { return c.ledger.Converge(environment, services...) }))
}

// freeze holds a region or one of its shops, and then lets a job go on.
func (c *company) freeze() {
	if shop := anyOf(c, "", "", "orders", "billing"); shop != "" {
		c.Do("hold -e eu --reason incident --service " + shop)
		c.ledger.Hold("eu", shop)
	} else {
		c.Do("hold -e eu --reason freeze")
		c.ledger.Hold("eu")
	}
	c.approveAny()
}

func (c *company) liftAll() {
	for _, region := range regions {
		c.lift(region)
	}
}

func (c *company) lift(environment string) {
	if slices.ContainsFunc(c.ledger.Services(), func(service string) bool { return c.ledger.IsHeld(environment, service) }) {
		c.Do("lift-hold -e " + environment)
		c.ledger.Lift(environment)
	}
}

// deleteLegacy removes the document of legacy in one region, and deletes what was removed.
func (c *company) deleteLegacy() {
	remaining := without(regions, c.removed)
	if len(remaining) == 0 {
		return
	}
	c.removed = append(c.removed, remaining[0])
	c.Do("remove " + remaining[0] + "/legacy; push")
	ask := func(environment string, _ bool) ledger.Request { return c.ledger.Deletion(environment, "legacy") }
	c.approveAll(c.start(formOf("delete-removed", "environment="+remaining[0]), ask), noFault)
}

// promote starts the promotion of some services, or of all that are ready.
func (c *company) promote(target string, services ...string) []*deployJob {
	removed := slices.Clone(c.removed)
	return c.start(formOf("promote", "environment="+target, "service="+last(services)), func(environment string, _ bool) ledger.Request {
		documented := c.ledger.Services()
		if slices.Contains(removed, environment) {
			documented = without(documented, []string{"legacy"})
		}
		return c.ledger.Promotion(environment, services, documented)
	})
}

// isUntried reports whether a promotion of a service has not reached it in some environment. Its rollback is then ambiguous: it may be
// meant for that promotion, or for the release that still runs.
func (c *company) isUntried(target, service string) bool {
	return slices.ContainsFunc(membersOf(target), func(environment string) bool { return c.ledger.IsUntried(environment, service) })
}

// rollBack starts the rollback of a service to its previous release.
func (c *company) rollBack(target, service string) []*deployJob {
	if c.isUntried(target, service) {
		return nil
	}
	form := formOf("rollback", "environment="+target, "service="+service, "reason=errors", "revision=previous")
	return c.start(form, func(environment string, repeated bool) ledger.Request {
		return c.ledger.Previous(membersOf(target), service, repeated)[environment]
	})
}

func (c *company) waitOrApprove(jobs []*deployJob) {
	if c.chance(2) {
		c.approveAll(jobs, noFault)
	}
}

// approveAll runs some jobs. The fault hits the first.
func (c *company) approveAll(jobs []*deployJob, f fault) {
	for _, job := range jobs {
		c.deploy(job, f)
		f = noFault
	}
}

func (c *company) approveAny() {
	if len(c.waiting) > 0 {
		c.deploy(anyOf(c, c.waiting...), anyOf(c, noFault, noFault, noFault, c.anyFault()))
	}
}

// recent returns one of the last few items.
func recent[T any](c *company, items []T) T { return anyOf(c, items[max(0, len(items)-3):]...) }

func (c *company) repeatJob() {
	if len(c.ended) > 0 {
		c.deploy(recent(c, c.ended), noFault)
	}
}

// repeatRun runs all jobs of a run again.
func (c *company) repeatRun() {
	if len(c.runs) == 0 {
		return
	}
	run := recent(c, c.runs)
	isAmbiguous := run.form["operation"] == "rollback" && c.isUntried(run.form["environment"], run.form["service"])
	lacksSettings := run.form["operation"] == "promote" && run.settings < c.settings // the ledger asks for those of main
	if run.form["environment"] != source && !isAmbiguous && !lacksSettings {
		c.waiting = slices.DeleteFunc(c.waiting, func(job *deployJob) bool { return job.run == run })
		run.attempt++
		c.approveAll(c.preview(run), noFault)
	}
}

// followAdvice may take the first advice of a refusal, if that is another run of the same operation. The new run inherits the request: the
// ledger does not read the advised entries.
func (c *company) followAdvice(run *manualRun, page string) {
	read, err := reporttest.ReadPage(page)
	c.Check(err)
	advice := read.FirstAdvice()
	asksTheSame := advice.Operation == run.form["operation"] && run.form["id"] == "" && slices.Equal(c.removed, run.removed)
	if asksTheSame && c.chance(2) {
		c.T.Log("  advice")
		advised := c.newRun(formOf(advice.Operation, append(advice.Fields, "environment="+advice.Environment)...), run.ask)
		c.approveAll(c.preview(advised), noFault)
	}
}
