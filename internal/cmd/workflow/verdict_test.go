package workflow

import (
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func planOf(name, digest string, codes ...string) memberPlan {
	plan := memberPlan{Environment: name, RequiresCodes: true, ID: dispatch.PlanID{Source: "11111111", Documents: "22222222", Digest: digest}}
	for _, code := range codes {
		plan.Approvals = append(plan.Approvals, report.ApprovalCode{Code: code})
	}
	return plan
}

func TestVerdict(t *testing.T) {
	t.Parallel()
	const inEU, inStage = "operation=promote environment=eu ", "operation=promote environment=stage_of_eu "
	eu, us := planOf("eu", "aaaaaaaaaaaa"), planOf("us", "bbbbbbbbbbbb")
	lossy := planOf("eu", eu.ID.Digest, "db:1")
	finished, held, lenient := eu, planOf("eu", "", "db:1"), lossy
	finished.Idle, held.Held, lenient.RequiresCodes = true, true, false
	stageID := eu.ID
	stageID.Digest = dispatch.StageDigest(map[string]string{"eu": eu.ID.Digest, "us": us.ID.Digest})
	for name, c := range map[string]struct {
		form       string
		plans      []memberPlan
		want       ruling
		unapproved string
		warnings   int
	}{
		"a plan is released":               {form: inEU, plans: []memberPlan{eu}, want: released},
		"a plan alone starts nothing":      {form: "operation=plan-promotion", plans: []memberPlan{lossy}, want: onlyPlanned, unapproved: "eu"},
		"no work, whatever the ID":         {form: inEU + "id=" + us.ID.String(), plans: []memberPlan{finished}, want: nothingToPromote},
		"the plan that was read":           {form: inEU + "id=" + eu.ID.String(), plans: []memberPlan{eu}, want: released},
		"another plan precedes its code":   {form: inEU + "id=" + us.ID.String(), plans: []memberPlan{lossy}, want: otherPlan, unapproved: "eu"},
		"a loss with its code":             {form: inEU + "approve=db:1", plans: []memberPlan{lossy}, want: released},
		"a loss with another code":         {form: inEU + "approve=db:2", plans: []memberPlan{lossy}, want: lacksApproval, unapproved: "eu", warnings: 1},
		"a job that requires no code":      {form: inEU, plans: []memberPlan{lenient}, want: released, unapproved: "eu"},
		"one loss stops the stage":         {form: inStage, plans: []memberPlan{us, lossy}, want: lacksApproval, unapproved: "eu"},
		"a held member stops no other":     {form: inStage, plans: []memberPlan{held, us}, want: released},
		"a finished member keeps the ID":   {form: inStage + "id=" + stageID.String(), plans: []memberPlan{finished, us}, want: released},
		"a member's ID is not the stage's": {form: inStage + "id=" + eu.ID.String(), plans: []memberPlan{eu}, want: otherPlan},
	} {
		v := judge(submit(c.form), c.plans)
		if v.ruling != c.want || strings.Join(v.unapproved, ",") != c.unapproved || len(v.unmatched) != c.warnings {
			t.Errorf("%s: want the ruling %d, %q unapproved and %d warnings; got %+v", name, c.want, c.unapproved, c.warnings, v)
		}
	}
}

func TestReleaseOfMembersThatReadDifferentStates(t *testing.T) {
	t.Parallel()
	eu, us := planOf("eu", "aaaaaaaaaaaa"), planOf("us", "bbbbbbbbbbbb")
	later, pushed := us, us
	later.ID.Source, pushed.ID.Documents = "33333333", "33333333"
	foreign := later
	foreign.Source = "staging"
	for name, c := range map[string]struct {
		entries   string
		us        memberPlan
		runs, ids int
	}{
		"one state":                     {"", us, 1, 1},
		"the source has moved":          {"", later, 1, 0},
		"different sources":             {"", foreign, 2, 2},
		"a setting of different states": {"from=@last", later, 2, 2},
		"a hotfix of different states":  {"revision=fix", later, 2, 2},
		"the hotfix has moved":          {"revision=fix", pushed, 1, 0},
	} {
		f := submit("operation=plan-promotion environment=stage_of_eu " + c.entries)
		v := judge(f, []memberPlan{eu, c.us})
		runs := withReleases(explainRelease(), f, v.plans, v.id).Remedies
		withID := slices.DeleteFunc(slices.Clone(runs), func(r remedy.Remedy) bool { return r.PlanID == "" })
		if len(runs) != c.runs || len(withID) != c.ids {
			t.Errorf("%s: want %d runs and %d IDs, got %v", name, c.runs, c.ids, runs)
		}
	}
}

func TestOutdatedPlanThatWasReadIsOnlyPlannedAgain(t *testing.T) {
	t.Parallel()
	for entries, want := range map[string]dispatch.Operation{"": dispatch.Promote, "id=1": dispatch.PlanPromotion} {
		got := explainOutdatedPlan(submit("operation=promote revision=fix approve=db:1 " + entries)).Starts
		if got.Operation() != want || !slices.Equal(got.Entries(), []dispatch.Entry{{Field: dispatch.Revision, Value: "fix"}}) {
			t.Errorf("%q: want %s of only the hotfix, got %v", entries, want, got)
		}
	}
}
