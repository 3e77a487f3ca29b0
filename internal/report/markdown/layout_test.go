package markdown

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func consumerOf(producer, name string, c driver.Changes) report.UnitResult {
	u := plannedUnit(name, c, "plan of "+name)
	u.Producers = []string{producer}
	return u
}

func TestCommentStartsWithTheEditedUnits(t *testing.T) {
	t.Parallel()
	approximate := consumerOf("db", "dns", driver.Changes{})
	approximate.Forecast.Certainty = report.Approximate
	page := Comment(planRun(
		cleanUnit("account"),
		consumerOf("relay", "app", driver.Changes{Update: 1}),
		consumerOf("net", "db", driver.Changes{Replace: 1}),
		approximate,
		consumerOf("account", "net", driver.Changes{Update: 1}),
		consumerOf("db", "relay", driver.Changes{Outputs: 1}),
		consumerOf("account", "zone", driver.Changes{Outputs: 1}),
	), Options{})
	var rows []string
	for _, match := range regexp.MustCompile("(?m)^\\| `(\\w+)`").FindAllStringSubmatch(page, -1) {
		rows = append(rows, match[1])
	}
	if diff := cmp.Diff([]string{"net", "zone", "db", "dns", "relay", "app"}, rows); diff != "" {
		t.Errorf("rows (-want +got):\n%s", diff)
	}
}

func TestDocumentDiffIsTheLastResort(t *testing.T) {
	t.Parallel()
	unplanned := plannedUnit("unplanned", driver.Changes{}, "")
	unplanned.Forecast.Certainty = report.DocumentOnly
	failed := plannedUnit("failed", driver.Changes{}, "")
	failed.Outcome, failed.Err = report.Failed, "no credentials"
	for _, u := range []report.UnitResult{unplanned, failed, plannedUnit("planned", driver.Changes{Update: 1}, "~ a")} {
		if got := strings.Contains(Comment(planRun(u), Options{}), "+a: 2"); got != (u.Unit == "unplanned") {
			t.Errorf("%s: diff shown = %v", u.Unit, got)
		}
	}
}

func TestOpenPlans(t *testing.T) {
	t.Parallel()
	lines := func(name string, c driver.Changes, n int) report.UnitResult {
		return plannedUnit(name, c, strings.Repeat("x\n", n))
	}
	update := driver.Changes{Update: 1}
	short := lines("s", update, 1)
	for want, run := range map[string]report.Run{
		"s s s s s s": planRun(short, short, short, short, short, short),
		"db a b":      planRun(lines("a", update, 75), lines("b", update, 75), lines("db", driver.Changes{Destroy: 1}, 200)),
		"b":           planRun(lines("a", update, 76), lines("b", update, 75)),
		"s":           planRun(lines("a", update, 151), short),
	} {
		var open []string
		for _, match := range regexp.MustCompile(`<details open><summary><code>(\w+)`).FindAllStringSubmatch(Comment(run, Options{}), -1) {
			open = append(open, match[1])
		}
		if got := strings.Join(open, " "); got != want {
			t.Errorf("want %q open, got %q", want, got)
		}
	}
}

func TestOnlyAFoldedPlanListsItsAddresses(t *testing.T) {
	t.Parallel()
	changes := driver.Changes{Create: 1, Update: 1, Resources: []driver.ResourceChange{{Address: "a.new", Action: "create"}, {Address: "a.old", Action: "update"}}}
	const want = "\n\n`app`: create `a.new`; update `a.old`.\n\n<details><summary><code>app</code>: the plan</summary>\n\n```"
	if page := Comment(planRun(plannedUnit("app", changes, strings.Repeat("x\n", 151))), Options{}); !strings.Contains(page, want) {
		t.Errorf("want %q in:\n%s", want, page)
	}
	if page := Comment(planRun(plannedUnit("app", changes, strings.Repeat("x\n", 150))), Options{}); strings.Contains(page, "a.new") {
		t.Errorf("want no list above an open plan, got:\n%s", page)
	}
}

func TestEarlierFailureOfAScriptIsNoUpdate(t *testing.T) {
	t.Parallel()
	got := summaryOf(report.Run{Operation: "status", Environment: "dev", Units: []report.UnitResult{{Unit: "migrate", Outcome: report.Unchanged,
		State: report.Ready, LastFailure: &report.FailedAttempt{Operation: "apply", Outcome: "failed", Dirty: true, Planned: "1 to update"}}}}, Options{})
	if !strings.Contains(got, "Changed: unknown") || strings.Contains(got, "to update") {
		t.Errorf("want the failure without a count, got:\n%s", got)
	}
}

func TestErrorBelowTheLossOfAnotherUnitNamesItsOwn(t *testing.T) {
	t.Parallel()
	replaced := driver.Changes{Replace: 1, Resources: []driver.ResourceChange{{Address: "disk", Action: "replace", ForcedBy: "zone"}}}
	got := summaryOf(report.Run{Operation: "converge", Environment: "dev", Result: report.RunFailed, Units: []report.UnitResult{
		{Unit: "db", Outcome: report.Applied, Changes: replaced}, {Unit: "migrate", Outcome: report.Failed, Err: "no table"}}}, Options{})
	if want := "> `db` replaced `disk`, because `zone` changed.\n\n<details open><summary><code>migrate</code>: the error"; !strings.Contains(got, want) {
		t.Errorf("want %q in:\n%s", want, got)
	}
}

func TestWithoutNextSteps(t *testing.T) {
	t.Parallel()
	const quoted = "````diff\n```\n<!-- next steps -->\n\n- in a plan\n````\n"
	for name, c := range map[string]struct{ plan, want string }{
		"one step":        {"a\n\n<!-- next steps -->\n\nMerge to deploy.\n\nb\n", "a\n\nb\n"},
		"at the end":      {"a\n\n<!-- next steps -->\n\n- Merge to deploy 1 unit.", "a\n"},
		"in a code block": {quoted + "\n<!-- next steps -->\n\n- Merge.\n\nb", quoted + "\nb"},
	} {
		if diff := cmp.Diff(c.want, WithoutNextSteps(c.plan)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestCommandsCanBeCopied(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]string{
		"run gitopsctr promote -e prod --from dev@v2; or wait_for it": "run `gitopsctr promote -e prod --from dev@v2`; or wait\\_for it",
		"gitopsctr hold -e dev --reason 'a; b' (in the form)":         "`gitopsctr hold -e dev --reason 'a; b'` (in the form)",
		"gitopsctr has never deployed it":                             "gitopsctr has never deployed it",
	} {
		if got := prose.Text(message); got != want {
			t.Errorf("want %q, got %q", want, got)
		}
	}
}

// The form's operation delete-removed would destroy the resources of a Unit that was never adopted.
func TestDeletionSteps(t *testing.T) {
	t.Parallel()
	removed := func(name, command string) report.UnitResult {
		u := cleanUnit(name)
		u.DeleteWith = new(remedy.Parse(command))
		return u
	}
	const keep = "gitopsctr delete unit --environment dev --name x --uid d1-1 --keep-resources"
	stack := []report.UnitResult{removed("s/a", "delete s"), removed("s/b", "delete s")}
	for want, c := range map[string]struct {
		generated bool
		units     []report.UnitResult
	}{
		"`s/a` and `s/b`, run the workflow for `dev` with the operation `delete-removed`.": {true, stack},
		"`s/a` and `s/b`, run `delete s`.\n\n":                                             {false, stack},
		"`x`, run `" + keep + "`.":                                                         {false, append(stack, removed("x", keep))},

		"`x`, run the workflow for `dev` with the operation `delete`, `unit` set to `x` and `approve` set to `keep-resources`.": {
			true, append(stack, removed("x", keep))},
		"To keep the resources of `x` instead, run `" + keep + "`.": {
			false, []report.UnitResult{removed("x", strings.TrimSuffix(keep, " --keep-resources"))}},
	} {
		got := Comment(planRun(c.units...), Options{Workflow: Workflow{Generated: c.generated}})
		if !strings.Contains(got, want) || strings.Contains(got, "delete-removed") != strings.Contains(want, "delete-removed") {
			t.Errorf("want %q in:\n%s", want, got)
		}
	}
}

func TestNoticeOfAHoldThatAWarningLiftsIsLeftOut(t *testing.T) {
	t.Parallel()
	lift := func(holds ...string) remedy.Remedy {
		return remedy.Remedy{Operation: remedy.LiftHold, Environment: "dev", Holds: holds}
	}
	got := Comment(report.Run{Operation: "plan", Problems: []report.Problem{
		report.Explain("web is left out: dev is on hold (audit)").Offering(lift("0a", "1a")).Problem(report.Warning),
		report.Explain("dev is on hold (audit)").Offering(lift("1a")).Problem(report.Notice),
		report.Explain("dev is on hold (incident)").Offering(lift("2b")).Problem(report.Notice),
	}}, Options{})
	if strings.Count(got, "(audit)") != 1 || strings.Count(got, "(incident)") != 1 {
		t.Errorf("want each hold once, got:\n%s", got)
	}
}

// An applied Unit ends as waiting if another run has started on it since.
func TestOutcomeHasNoOutputOfAnApply(t *testing.T) {
	t.Parallel()
	for _, outcome := range []report.Outcome{report.Applied, report.Failed, report.Waiting} {
		u := report.UnitResult{Unit: "db", Action: report.Apply, Outcome: outcome, Changes: driver.Changes{Update: 1}, PlanText: "hunter2"}
		if got := Outcome(report.Run{Operation: "converge", Units: []report.UnitResult{u}}, time.Time{}, Options{}); strings.Contains(got, "hunter2") {
			t.Errorf("%s: the comment has the tool's output:\n%s", outcome, got)
		}
	}
}
