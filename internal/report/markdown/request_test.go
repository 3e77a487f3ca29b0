package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestLinesContinueTheRun(t *testing.T) {
	ofShop := func(op form.Operation) form.Run { return form.New(op, "prod").With(form.Service, "shop") }
	hotfix := ofShop(form.Promote).With(form.Revision, "fix").With(form.Approve, "db:1").With(form.ID, "7")
	lift, others := remedy.Remedy{Operation: remedy.LiftHold}, remedy.Remedy{Operation: remedy.Promote, Covered: []string{"web"}}
	for name, c := range map[string]struct {
		run   form.Run
		offer remedy.Remedy
		want  string
	}{
		"a new promotion is a plan":      {form.Run{}, others, "plan-promotion unit=web"},
		"it keeps the services":          {ofShop(form.Status), remedy.Remedy{Operation: remedy.Promote, Selectable: true}, "plan-promotion service=shop"},
		"unless the target takes none":   {ofShop(form.Status), remedy.Remedy{Operation: remedy.Promote}, "plan-promotion"},
		"settings keep them too":         {ofShop(form.Status), remedy.Remedy{Operation: remedy.Promote, Settings: true}, "plan-promotion service=shop from=@last"},
		"a plan is released by its ID":   {ofShop(form.PlanPromotion), remedy.Remedy{Operation: remedy.Promote, PlanID: "8"}, "promote id=8"},
		"a narrower plan stays a plan":   {ofShop(form.PlanPromotion), others, "plan-promotion unit=web"},
		"a narrower hotfix stays one":    {hotfix, others, "promote unit=web revision=fix id=7"},
		"a stopped run follows the lift": {hotfix, lift, "lift-hold; promote service=shop revision=fix id=7"},
		"codes that select have no line": {ofShop(form.Converge).With(form.Approve, "db:1"), lift, "lift-hold"},
		"kept resources stay":            {ofShop(form.Delete).With(form.Approve, "keep-resources"), lift, "lift-hold; delete service=shop approve=keep-resources"},
		"a placeholder has no line":      {form.Run{}, remedy.Remedy{Operation: remedy.Converge, Approval: remedy.SomeCode}, ""},
	} {
		o := Options{Workflow: Workflow{Generated: true, Run: c.run, Dispatch: Dispatch{File: "a.yml", Repository: "acme/shop", Branch: "main"}}}
		c.offer.Environment = "prod"
		page := JobSummary(o, Declined("prod", o, report.Explain("it has failed").Offering(c.offer).Problem(report.Error)))
		var lines []string
		for line := range strings.Lines(strings.ReplaceAll(page, "--raw-field ", "")) {
			if _, entries, found := strings.Cut(line, " operation="); found {
				lines = append(lines, strings.NewReplacer(" environment=prod", "", "'", "", "\n", "").Replace(entries))
			}
		}
		if got := strings.Join(lines, "; "); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
	}
}
