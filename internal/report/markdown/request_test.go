package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestLinesContinueTheRun(t *testing.T) {
	ofShop := func(op dispatch.Operation) dispatch.Run {
		return dispatch.New(op, "prod").With(dispatch.Service, "shop")
	}
	hotfix := ofShop(dispatch.Promote).With(dispatch.Revision, "fix").With(dispatch.Approve, "db:1").With(dispatch.ID, "7")
	lift, others := remedy.Remedy{Operation: remedy.LiftHold}, remedy.Remedy{Operation: remedy.Promote, Covered: []string{"web"}}
	for name, c := range map[string]struct {
		run   dispatch.Run
		offer remedy.Remedy
		want  string
	}{
		"a new promotion is a plan":       {dispatch.Run{}, others, "plan-promotion unit=web"},
		"it keeps the services":           {ofShop(dispatch.Status), remedy.Remedy{Operation: remedy.Promote, Selectable: true}, "plan-promotion service=shop"},
		"unless the target takes none":    {ofShop(dispatch.Status), remedy.Remedy{Operation: remedy.Promote}, "plan-promotion"},
		"settings keep them too":          {ofShop(dispatch.Status), remedy.Remedy{Operation: remedy.Promote, Settings: true}, "plan-promotion service=shop from=@last"},
		"a plan is released by its ID":    {ofShop(dispatch.PlanPromotion), remedy.Remedy{Operation: remedy.Promote, PlanID: "8"}, "promote id=8"},
		"a narrower plan stays a plan":    {ofShop(dispatch.PlanPromotion), others, "plan-promotion unit=web"},
		"a narrower hotfix stays one":     {hotfix, others, "promote unit=web revision=fix id=7"},
		"a stopped run follows the lift":  {hotfix, lift, "lift-hold; promote service=shop revision=fix id=7"},
		"codes that select have no line":  {ofShop(dispatch.Converge).With(dispatch.Approve, "db:1"), lift, "lift-hold"},
		"kept resources stay":             {ofShop(dispatch.Delete).With(dispatch.Approve, "keep-resources"), lift, "lift-hold; delete service=shop approve=keep-resources"},
		"the steps to new values are all": {ofShop(dispatch.Rollback), remedy.Remedy{Operation: remedy.LiftHold, Intent: remedy.NewValues}, "lift-hold"},
		"a placeholder has no line":       {dispatch.Run{}, remedy.Remedy{Operation: remedy.Converge, Approval: remedy.SomeCode}, ""},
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

func TestStepsToNewValuesStayWithOneMember(t *testing.T) {
	w := Workflow{Member: Member{Environment: "eu", Stage: "stage of eu", HoldsOf: func(remedy.Remedy) []string { return []string{"shared"} }}}
	for _, operation := range []remedy.Operation{remedy.LiftHold, remedy.Converge} {
		for intent, want := range map[remedy.Intent]string{remedy.NewValues: "eu", remedy.Usual: "stage of eu"} {
			if got := w.runOf(remedy.Remedy{Operation: operation, Environment: "eu", Intent: intent}).Environment(); got != want {
				t.Errorf("operation %d with the intent %d: want %q, got %q", operation, intent, want, got)
			}
		}
	}
}
