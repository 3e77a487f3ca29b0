package phrase

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

func planned(c driver.Changes, certainty report.Certainty) report.UnitResult {
	return report.UnitResult{Unit: "a", Outcome: report.Planned, Action: report.Plan, Changes: c, Forecast: &report.Forecast{Certainty: certainty}}
}

func applied(c driver.Changes) report.UnitResult {
	return report.UnitResult{Unit: "a", Outcome: report.Applied, Action: report.Apply, Changes: c}
}

var (
	script         = driver.Changes{Update: 1, Resources: []driver.ResourceChange{{Address: driver.ScriptAddress, Action: "update"}}}
	teardownScript = driver.Changes{Destroy: 1, Resources: []driver.ResourceChange{{Address: driver.TeardownScriptAddress, Action: "destroy"}}}
)

func TestHeadline(t *testing.T) {
	t.Parallel()
	run := func(operation report.Operation, result report.Result, units ...report.UnitResult) report.Run {
		return report.Run{Operation: operation, Environment: "dev", Result: result, Units: units}
	}
	plan := func(units ...report.UnitResult) report.Run { return run("plan", report.RunPlanned, units...) }
	with := func(outcome report.Outcome, state report.State) report.UnitResult {
		return report.UnitResult{Unit: "b", Outcome: outcome, State: state}
	}
	update, replace := planned(driver.Changes{Update: 1}, report.Exact), planned(driver.Changes{Replace: 1}, report.Exact)
	unrelated := planned(driver.Changes{Update: 1}, report.Exact)
	unrelated.Forecast.Unrelated = true
	held, promoted := plan(), plan()
	held.AfterLift, promoted.NextPromotion = []report.UnitResult{update}, []report.UnitResult{replace}
	for want, r := range map[string]report.Run{
		"✅ Plan for dev: no changes":                                   plan(with(report.Unchanged, report.Clean)),
		"📝 Plan for dev: 2 Units change":                               plan(update, update),
		"📝 Plan for dev: 1 Unit may change":                            plan(planned(driver.Changes{}, report.Approximate)),
		"📝 Plan for dev: up to 2 Units change":                         plan(update, planned(driver.Changes{}, report.Approximate)),
		"📝 Plan for dev: 1 script will run":                            plan(planned(script, report.Exact)),
		"📝 Plan for dev: 1 Unit runs without changes":                  plan(planned(driver.Changes{}, report.Exact)),
		"📝 Plan for dev: 1 Unit is not planned":                        plan(planned(driver.Changes{}, report.DocumentOnly)),
		"⚠️ Plan for dev: 2 Units change, and 1 resource is replaced":  plan(update, replace),
		"⚠️ Plan for dev: 1 Unit is deleted":                           plan(report.UnitResult{Outcome: report.Waiting, Changes: teardownScript, Forecast: &report.Forecast{Teardown: true}}),
		"❌ Plan for dev failed: b; 1 resource is replaced":             plan(replace, with(report.Failed, report.Ready)),
		"❌ Plan for dev failed":                                        run("plan", report.RunFailed),
		"✅ Plan for dev: no changes · already pending: 1 Unit changes": plan(unrelated),
		"⏳ Plan for dev: no changes · on hold: 1 Unit changes":         held,

		"✅ Plan for dev: no changes · ⚠️ next promotion: 1 Unit changes, and 1 resource is replaced": promoted,

		"✅ Deployment to dev: nothing to do":                                       run("converge", report.RunClean, with(report.Unchanged, report.Clean)),
		"✅ Deployment to dev succeeded: 1 Unit was deployed":                       run("converge", report.RunClean, applied(script), applied(driver.Changes{})),
		"✅ Deployment to dev succeeded: 1 Unit ran without changes":                run("converge", report.RunClean, applied(driver.Changes{})),
		"⏳ Deployment to dev is incomplete: 1 Unit was deployed, and 1 Unit waits": run("converge", report.RunWaiting, applied(script), with(report.Waiting, report.Wait)),
		"⏳ Deployment to dev is on hold: the new changes were left out":            run("converge", report.RunHeld),
		"⏳ Deployment to dev needs a review":                                       run("converge", report.RunProposed),
		"⏳ Deployment to dev was skipped: a newer commit is deployed":              run("converge", report.RunStale),
		"❌ Deployment to dev failed: b":                                            run("converge", report.RunFailed, applied(script), with(report.Failed, report.Ready)),
		"⏳ Rollback of dev is recorded: 1 Unit is not deployed yet":                run("rollback", report.RunPublished, with(report.Unchanged, report.Ready)),

		"✅ No drift in dev: 1 Unit matches Git":                                      run("verify", report.RunClean, with(report.Verified, report.Clean)),
		"⏳ Drift check of dev is incomplete: 1 Unit was not checked":                 run("verify", report.RunWaiting, with(report.Waiting, report.Ready)),
		"❌ Drift check of dev failed: b":                                             run("verify", report.RunFailed, with(report.Failed, report.Clean)),
		"⚠️ Drift in dev: 1 of 2 Units differs from Git, and 1 Unit was not checked": run("verify", report.RunFailed, with(report.Drifted, report.Clean), with(report.Failed, report.Clean)),
	} {
		if got := Plain().Headline(r).String(); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

func TestWill(t *testing.T) {
	t.Parallel()
	hidden := planned(script, report.Exact)
	hidden.Changes.Unplanned = "the Unit has no plan command"
	for want, u := range map[string]report.UnitResult{
		"replace 1 resource, create 2 resources": planned(driver.Changes{Create: 2, Replace: 1, Outputs: 1}, report.Exact),
		"change 1 output":                        planned(driver.Changes{Outputs: 1}, report.Exact),
		"perhaps change":                         planned(driver.Changes{}, report.Approximate),
		"perhaps create 1 resource":              planned(driver.Changes{Create: 1}, report.WithFallbacks),
		"perhaps change, not refreshed":          planned(driver.Changes{Unrefreshed: true}, report.Exact),
		"run; not planned":                       planned(driver.Changes{}, report.DocumentOnly),
		"run the script":                         planned(script, report.Exact),
		"run; effects not shown":                 hidden,
	} {
		if got := Will(u); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

func TestLosses(t *testing.T) {
	t.Parallel()
	c := driver.Changes{Destroy: 3, Replace: 1, Resources: []driver.ResourceChange{
		{Address: "x", Action: "destroy"}, {Address: "y", Action: "destroy"}, {Address: "db", Action: "replace", ForcedBy: "engine"}}}
	one := driver.Changes{Destroy: 1, Resources: c.Resources[:1]}
	namespace := driver.Proposal{Resources: []changeset.Resource{{Address: "x", Action: changeset.Destroy, Contents: []string{"db", "files"}}}}
	lossOfData := func(address string, action changeset.Action) driver.Proposal {
		return driver.Proposal{Resources: []changeset.Resource{{Address: address, Action: action, HoldsData: true}}}
	}
	for want, u := range map[string]report.UnitResult{
		"a destroys x (with db and files).": planned(namespace.WithData(one), report.Exact),

		"a replaces db (holds data; engine changes). It destroys x, y and 1 more resource.": planned(lossOfData("db", changeset.Replace).WithData(c), report.Exact),

		"a destroys z (holds data), x and y. It replaces db, because engine changes.": planned(lossOfData("z", changeset.Destroy).WithData(c), report.Exact),

		"a destroys x, y and 1 more resource. It replaces db, because engine changes.": planned(c, report.Exact),

		"a may destroy x.":                               planned(one, report.Approximate),
		"a destroyed x.":                                 applied(one),
		"a would destroy x.":                             {Unit: "a", Outcome: report.Blocked, Changes: one},
		"A repair of a would destroy x.":                 {Unit: "a", Outcome: report.Drifted, Changes: one},
		"a is deleted, with everything that it manages.": {Unit: "a", Outcome: report.Waiting, Forecast: &report.Forecast{Teardown: true}},
		"a is deleted; its resources stay.":              {Unit: "a", Outcome: report.Waiting, Forecast: &report.Forecast{Teardown: true, Retention: "its resources stay"}},
		"a was deleted. It ran its destroy command.":     {Unit: "a", Outcome: report.Destroyed, Changes: teardownScript},
	} {
		if got := Plain().Losses(u, 10); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

func TestRegeneratedObjectIsNoLoss(t *testing.T) {
	t.Parallel()
	settings := driver.ResourceChange{Address: "settings", Action: "destroy", Regenerated: true}
	u := planned(driver.Changes{Create: 1, Destroy: 1, Resources: []driver.ResourceChange{settings}}, report.Exact)
	if IsDestructive(u) || isRisky([]report.UnitResult{u}) {
		t.Error("want no caution")
	}
	if want, got := "destroy 1 resource, create 1 resource", Will(u); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
	u.Changes.Destroy++
	u.Changes.Resources = append(u.Changes.Resources, driver.ResourceChange{Address: "disk", Action: "destroy"})
	if want, got := "a destroys disk.", Plain().Losses(u, 5); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

func TestBecause(t *testing.T) {
	t.Parallel()
	rejected := report.UnitResult{Outcome: report.Blocked, Err: "blocked by plan-check: exit status 1:\n1 failure", CheckOutput: "public bucket\n\n1 failure\n"}
	quoted := Style{Text: Plain().Text, Code: func(s string) string { return "<" + s + ">" }}
	awaits := func(text, cause string) report.UnitResult {
		return report.UnitResult{Reason: reason.Parse(text), Forecast: &report.Forecast{Awaited: []report.Awaited{{Value: "db.host", Cause: reason.Parse(cause)}, {Value: "db.host", Cause: reason.Parse(cause)}}}}
	}
	failed := func(err string) report.UnitResult { return report.UnitResult{Outcome: report.Failed, Err: err} }
	for want, u := range map[string]report.UnitResult{
		"<size>, <app/main.tf> changed; new results from db": {Reason: reason.Parse("size, app/main.tf changed; upstream observations changed: db")},
		"it is new":    {Reason: reason.Parse("new Unit; documents only, no driver was asked")},
		"waits for db": {Reason: reason.Parse("receipt is stale: db (/spec/inputs/a, fromReceipt db /outputs/a) at a.yaml:3")},
		"<size> changed; it reads <db.host>, which is known after apply": awaits("size changed; planned with last values: db.host (known after apply of db)", "known after apply of db"),
		"it reads <db.host> (the plan of db failed)":                     awaits("waits on db.host (the plan of db failed)", "the plan of db failed"),
		"the plan uses the <dryFallback> of <inputs.a/b>":                {Forecast: &report.Forecast{Fallbacks: []report.Fallback{{At: "/spec/inputs/a~1b"}}}},

		"app/spec/x is missing (source.path)": {Outcome: report.Failed, Err: "a.yaml:3:1: /spec/source: app/spec/x is missing (/spec/source/path)",
			ErrAt: report.Position{File: "a.yaml", Line: 3, Column: 1, Pointer: "/spec/source"}},

		"prepare: no such file":                failed("prepare: exit status 2:\nbuilding\nno such file\n"),
		"Unsupported argument":                 failed("terraform plan: exit status 1:\n\nError: Unsupported argument\n\n  on main.tf line 3"),
		"Invalid block":                        failed("╷\n│ Error: Terraform encountered problems during initialisation\n╵\n╷\n│ Error: Invalid block\n╵"),
		"no credentials":                       failed("no credentials\nmore"),
		"blocked by plan-check: exit status 1": {Outcome: report.Blocked, Err: "blocked by plan-check: exit status 1"},
		"not reviewed":                         {Outcome: report.Blocked, Err: "blocked: not reviewed", CheckOutput: "passed"},

		"blocked by plan-check: see its output below": rejected,
	} {
		if got := quoted.Because(u); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
	if want, got := "blocked by plan-check: public bucket 1 failure", Plain().Because(rejected); got != want {
		t.Errorf("want %q in an annotation, got %q", want, got)
	}
}
