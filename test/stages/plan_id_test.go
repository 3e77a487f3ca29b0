package stages

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/test/stages/ledger"
)

// A readPlan has the run that the page of a plan gives, which is nil if it gives none, and what its reader has asked of each environment.
type readPlan struct {
	form     map[string]string
	requests map[string]ledger.Request
}

// readPlan runs plan-promotion for some services, or for all that are ready. fields are further entries.
func (c *company) readPlan(target, service string, fields ...string) readPlan {
	plan := readPlan{requests: map[string]ledger.Request{}}
	for _, environment := range membersOf(target) {
		documented := c.ledger.Services()
		if slices.Contains(c.removed, environment) {
			documented = without(documented, []string{"legacy"})
		}
		plan.requests[environment] = c.ledger.Promotion(environment, strings.Fields(service), documented)
	}
	nothing := func(string, bool) ledger.Request { return ledger.Request{} }
	c.preview(c.newRun(formOf("plan-promotion", append(fields, "environment="+target, "service="+service)...), nothing))
	if _, topic, found := strings.Cut(c.Summary(), "#### Release"); found {
		plan.form = c.paste(topic)
	}
	return plan
}

// release starts the run of a plan. It may be refused if a Unit of the plan has got other work meanwhile, which the ledger counts as such a
// change.
func (c *company) release(plan readPlan) []*deployJob {
	return c.preview(c.newRun(plan.form, func(environment string, _ bool) ledger.Request {
		return c.ledger.AsRead(environment, plan.requests[environment])
	}))
}

// A planRow has the moves between the plan of orders v3 and its release.
type planRow struct {
	name, service string
	// before are steps before the plan, and between are the moves after it.
	before  string
	between func(c *company, target string)
	// refusal is a text of the page if the release must be refused. billing is the version that it has in the end, if not 2.
	refusal string
	billing ledger.Number
	// withDatabase makes the planned commit change the database too.
	withDatabase bool
}

var planRows = []planRow{
	{name: "later merges and settings", between: func(c *company, _ string) {
		c.Do("var eu/db size 9")
		c.merge("orders", "billing")
	}},
	{name: "another team's release", service: "orders", billing: 4, between: func(c *company, target string) {
		c.merge("billing")
		c.approveAll(c.promote(target, "billing"), noFault)
	}},
	{name: "a failed neighbour in the source", before: "release legacy v2; break dev/legacy; push; ! converge -e dev --yes",
		between: func(c *company, _ string) {
			c.Do("release orders v9; push; ! converge -e dev --yes")
			c.judge(c.ledger.Merge(map[string]ledger.Number{"orders": 9, "legacy": 2}), ledger.Job{Environment: source, Disturbed: true})
		}},
	{name: "a manual hold in the source", service: "orders", between: func(c *company, _ string) { c.Do("hold -e dev --reason freeze") }},
	{name: "the rollback of another service in the source", service: "orders", between: func(c *company, _ string) {
		c.approveAll(c.rollBack(source, "billing"), noFault)
	}, withDatabase: true},
	{name: "a rollback in the source", service: "orders", refusal: "has rolled back", between: func(c *company, _ string) {
		c.approveAll(c.rollBack(source, "orders"), noFault)
	}},
	{name: "a reverted setting", service: "db", before: "copy eu/db saved; var eu/db size 9; push", refusal: "has reverted the change",
		between: func(c *company, _ string) {
			c.Do("copy saved deployment/environments/eu/units/db.yaml; push")
		}},
	{name: "drift", service: "orders", refusal: "no longer the one that was read",
		between: func(c *company, _ string) { c.Do("drift eu/" + c.layout.units["orders"][0] + " v3 input=v1") }},
}

// TestPlanIsReleasedAsItWasRead checks the two runs for one environment and for a stage. The ledger judges every job.
func TestPlanIsReleasedAsItWasRead(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	for target, layout := range map[string]serviceLayout{"eu": directServices, regionStage: stackServices} {
		start := newCompany(t, layout)
		for _, row := range planRows {
			t.Run(target+"/"+row.name, func(t *testing.T) {
				t.Parallel()
				row.check(start.fork(t, 1), target)
			})
		}
	}
}

func (row planRow) check(c *company, target string) {
	if row.withDatabase {
		c.merge("orders", "db")
	} else {
		c.merge("orders")
	}
	c.Do(row.before)
	plan := c.readPlan(target, row.service)
	if plan.form["id"] == "" {
		c.T.Fatalf("the page gives no run with an ID:\n%s", c.Summary())
	}
	row.between(c, target)
	if row.refusal != "" {
		for environment := range plan.requests {
			plan.requests[environment] = ledger.Request{}
		}
		if jobs := c.release(plan); len(jobs) > 0 || !strings.Contains(strings.Join(c.pages, ""), row.refusal) {
			c.T.Fatalf("want a refusal with %q:\n%s", row.refusal, c.pages)
		}
		return
	}
	c.approveAll(c.release(plan), noFault)
	c.assertRuns(target, "orders", 3)
	c.assertRuns(target, "billing", max(2, row.billing))
	if live := c.Live("eu/db"); strings.Contains(live, "size") {
		c.T.Errorf("an unread setting was deployed: %s", live)
	}
}

// TestPlanIDFinishesItsPromotion repeats the run of a stage's plan after one member has failed, and another team has released.
func TestPlanIDFinishesItsPromotion(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, stackServices).fork(t, 1)
	c.merge("orders")
	plan := c.readPlan(regionStage, "orders")
	c.approveAll(c.release(plan), "break")
	c.merge("billing")
	c.approveAll(c.promote(regionStage, "billing"), noFault)
	c.approveAll(c.release(plan), noFault)
	c.assertRuns(regionStage, "orders", 3)
	if jobs := c.release(plan); len(jobs) > 0 || c.JobOutput("result") == "failed" {
		t.Fatalf("a run without work must succeed:\n%s", c.Summary())
	}
	c.merge("orders")
	c.approveAll(c.promote(regionStage, "orders"), noFault)
	c.approveAll(c.release(plan), noFault)
	c.assertRuns(regionStage, "orders", 5)
}

// TestPlanIDGrantsNothing enters IDs that no page has given.
func TestPlanIDGrantsNothing(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	c := newCompany(t, directServices).fork(t, 1)
	c.Do(`checkout side HEAD; var eu/db size 9; push; mark unreviewed HEAD; checkout main; write notes merged; push
		checkout side; write more 1; push; checkout main; merge-commit side`)
	prefix := c.Revision("desired/dev")[:8] + "-"
	for id, refusal := range map[string]string{
		"orders":                         "is not the ID of a plan",
		prefix + "0123abcd-0123456789ab": "has never had as its head",
		prefix + c.Revision("unreviewed")[:8] + "-0123456789ab": "has never had as its head",
	} {
		if jobs := c.release(readPlan{form: formOf("promote", "environment=eu", "id="+id)}); len(jobs) > 0 || !strings.Contains(c.Summary(), refusal) {
			t.Errorf("%s: want %q:\n%s", id, refusal, c.Summary())
		}
	}
}

// TestTestedCommitIsNoHotfix enters a commit that the source runs in the field revision, and pastes the first advice.
func TestTestedCommitIsNoHotfix(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	start := newCompany(t, stackServices)
	for _, target := range []string{"eu", regionStage} {
		c := start.fork(t, 1)
		c.merge("orders")
		c.start(formOf("promote", "environment="+target, "service=orders", "revision="+c.Revision("v3")), func(string, bool) ledger.Request { return ledger.Request{} })
		advised := c.paste(c.Summary())
		if !strings.Contains(strings.Join(c.pages, ""), "is a hotfix") || advised["approve"]+advised["revision"] != "" {
			t.Fatalf("want the notice, and a run without a code:\n%s", c.Summary())
		}
		c.follow(advised, 3)
		c.assertRuns(target, "orders", 3)
	}
}
