package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

func TestEmptyPlanGivesWayToTheNextPromotion(t *testing.T) {
	t.Parallel()
	planned := func(name string, c driver.Changes) report.UnitResult {
		return report.UnitResult{Unit: name, Outcome: report.Planned, Action: report.Plan, Changes: c, Forecast: &report.Forecast{Certainty: report.Exact}}
	}
	resting := report.UnitResult{Unit: "dns", Outcome: report.Unchanged, State: report.Clean}
	update, replace, held := planned("app", driver.Changes{Update: 1}), planned("app", driver.Changes{Replace: 1}), planned("db", driver.Changes{Update: 1})
	held.Forecast.Held = true
	for _, c := range []struct {
		own      report.UnitResult
		next     []report.UnitResult
		headline string
		promised string
	}{
		{resting, []report.UnitResult{update}, "📝 Next promotion to `prod`: 1 Unit changes", "app"},
		{resting, []report.UnitResult{replace}, "⚠️ Next promotion to `prod`: 1 Unit changes, and 1 resource is replaced", "app"},
		{resting, []report.UnitResult{update, held}, "📝 Next promotion to `prod`: 1 Unit changes · on hold: 1 Unit changes", "app"},
		{resting, []report.UnitResult{held}, "⏸️ Next promotion to `prod`: no changes · on hold: 1 Unit changes", ""},
		{planned("dns", driver.Changes{Update: 1}), []report.UnitResult{update}, "📝 Plan for `prod`: 1 Unit changes · next promotion: 1 Unit changes", "app"},
	} {
		run := report.Run{Operation: report.OpPlan, Environment: "prod", Result: report.RunPlanned, Units: []report.UnitResult{c.own}, NextPromotion: c.next}
		for _, text := range []string{Comment(run, Options{}), summaryOf(run, Options{})} {
			page, err := reporttest.ReadPage(text)
			promised := strings.Join(page.NextPromotion().Units(".*"), " ")
			if err != nil || page.Headline != c.headline || promised != c.promised || strings.Contains(text, "unchanged") {
				t.Errorf("want %q and the promise of %q, got %v:\n%s", c.headline, c.promised, err, text)
			}
		}
		if line := Headline(run); Settled(line) != c.own.Is(report.Unchanged) {
			t.Errorf("the marker has %q", line)
		}
	}
}
