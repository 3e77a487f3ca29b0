package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestNoticeIsAFactAndThenItsRemedy(t *testing.T) {
	t.Parallel()
	lift := remedy.Remedy{Operation: remedy.LiftHold, Environment: "prod", Holds: []string{"a1"}}
	warning := func(e *report.Explanation) report.Problem {
		return e.Problem(report.Warning)
	}
	for name, c := range map[string]struct {
		problem report.Problem
		want    string
	}{
		"all parts": {warning(report.Explain("`a` and `b` wait").Quoting("slow", "wrong").Offering(lift).Advising("or set `x`").Hinting("or pass a flag").Folding("more")),
			"- **Warning:** `a` and `b` wait\n  > slow\n  >\n  > wrong\n" +
				"  - To lift the hold, run `gitopsctr lift-hold --environment prod --hold a1`\n  - Or set `x`\n\n" +
				"  <details><summary>Details</summary>\n\n  more\n\n  </details>\n"},
		"a quotation stays text": {warning(report.Explain("it waits").Quoting("- `x`\n@kim <b>")),
			"it waits\n  > &#8203;- &#96;x&#96; @&#8203;kim &lt;b&gt;\n"},
		"details keep their first letter": {warning(report.Explain("it waits").Folding("shop/app failed", "été.tf is invalid")),
			"\n\n  shop/app failed\n\n  été.tf is invalid\n"},
		"a name in a list is code": {warning(report.Explain("%s waits", report.Names([]string{"a`<b>`c``@kim"}))),
			"```a`<b>`c``@kim``` waits\n"},
		"a backtick in a branch name ends no code": {warning(report.Explain("`%s` lacks `app`", "fix`it").Advising("merge `%s` into `main`", "fix`it")),
			"``fix`it`` lacks `app`\n  - Merge ``fix`it`` into `main`\n"},
		"a backtick in prose starts no code": {warning(report.Explain("%s, so `app` waits", "it`s late")), "it&#96;s late, so `app` waits\n"},
		"a secret is redacted in each part": {warning(report.Explain("`canary` waits").Quoting("canary").Advising("set canary").Folding("a canary")),
			"`X` waits\n  > X\n  - Set X\n\n  <details><summary>Details</summary>\n\n  a X\n"},
		"a driver's warning is quoted": {warning(report.Quote("it is deprecated")), "- **Warning:** the Unit reports\n  > it is deprecated\n"},
		"a warning without an Explanation": {report.Problem{Severity: report.Warning, Message: "it is unused", Fix: "remove it"},
			"- **Warning:** it is unused\n  - Remove it\n"},
	} {
		run := report.Run{Operation: report.OpConverge, Environment: "prod", Problems: []report.Problem{c.problem}}
		run = report.MaskedRun(run, strings.NewReplacer("canary", "X").Replace)
		if got := Comment(run, Options{}); !strings.Contains(got, c.want) {
			t.Errorf("%s: want %q in:\n%s", name, c.want, got)
		}
	}
}

func TestPageOmitsTheNoticesOfOtherServices(t *testing.T) {
	t.Parallel()
	const fact = "something is wrong"
	about := func(units ...string) report.Problem {
		return report.Explain(fact).Concerning(units...).Problem(report.Warning)
	}
	units := func(name string) []report.UnitResult {
		return []report.UnitResult{{Unit: name, Outcome: report.Unchanged}}
	}
	pending := []report.UnitResult{{Unit: "billing/app", Outcome: report.Planned, Forecast: &report.Forecast{Unrelated: true}}}
	ofPending := report.Problem{Severity: report.Warning, Unit: "billing/app", Message: fact}
	failure := report.Problem{Severity: report.Error, Unit: "billing/app", Message: fact}
	orders := []string{"orders/app", "orders/db"}
	for name, c := range map[string]struct {
		run     report.Run
		problem report.Problem
		want    bool
	}{
		"the service of a pull request":      {report.Run{Focus: orders}, about("orders/db"), true},
		"another service":                    {report.Run{Focus: orders, Units: units("billing/app")}, about("billing/app"), false},
		"a pull request that changes none":   {report.Run{Focus: []string{}}, about("billing/app"), false},
		"a service of the next promotion":    {report.Run{Focus: []string{}, NextPromotion: units("billing/app")}, about("billing/app"), true},
		"the environment":                    {report.Run{Focus: []string{}}, about(), true},
		"pending work of another service":    {report.Run{Focus: orders, Units: pending}, ofPending, false},
		"pending work of the same service":   {report.Run{Focus: []string{"billing/app"}, Units: pending}, ofPending, true},
		"an error of another service":        {report.Run{Focus: orders, Units: pending}, failure, true},
		"a selected service":                 {report.Run{Units: units("orders/app")}, about(orders...), true},
		"a service that is not selected":     {report.Run{Units: units("orders/app")}, about("billing/app"), false},
		"a service that the run leaves out":  {report.Run{Units: units("billing/app"), LeftOut: []report.LeftOut{{Units: orders}}}, about(orders...), true},
		"a run that has ended without Units": {report.Run{}, about(orders...), true},
	} {
		c.run.Operation, c.run.Problems = report.OpPlan, []report.Problem{c.problem}
		if got := Comment(c.run, Options{}); strings.Contains(got, fact) != c.want {
			t.Errorf("%s: want the notice: %t, got:\n%s", name, c.want, got)
		}
	}
}
