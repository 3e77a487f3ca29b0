package markdown

import (
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

func TestNextStageFitsAndKeepsTeardowns(t *testing.T) {
	t.Parallel()
	commit := strings.Repeat("a", 40)
	plan := StagePlan{Run: report.Run{Environment: "prod", SourceRevision: commit}}
	for range 2000 {
		plan.Effects = append(plan.Effects, report.Effect{Unit: "app", Action: report.EffectDeploy, Reason: reason.Parse("a | @team")})
	}
	plan.Effects = append(plan.Effects, report.Effect{Unit: "db", Action: report.EffectTearDown})

	got := JobSummary(Options{}, NextStage([]StagePlan{plan, {Run: report.Run{Environment: "dr", Result: report.RunFailed}}},
		Options{ServerURL: "https://forge.test", Repository: "o/r"})...)

	for _, want := range []string{"Next: deployment to `prod`", "https://forge.test/o/r/commit/" + commit, "> `db` is deleted", "`db` | **destroy**",
		"Next: deployment to `dr`", "could not be compared"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in the summary", want)
		}
	}
	if len(got) > nextStageLimit || strings.Contains(got, "@team") {
		t.Errorf("want a summary within the limit, without mentions, got %d bytes:\n%.600s", len(got), got)
	}
}

func TestNextStageHasOneTableForEqualMembers(t *testing.T) {
	t.Parallel()
	member := func(name string, action report.EffectAction) StagePlan {
		return StagePlan{Run: report.Run{Environment: name, SourceRevision: strings.Repeat("a", 40)},
			Effects: []report.Effect{{Unit: "app", Action: action, Document: name + "/app.yaml"}}}
	}
	failed := func(name string) StagePlan {
		return StagePlan{Run: report.Run{Environment: name, Result: report.RunFailed}}
	}
	plans := []StagePlan{member("acme", report.EffectDeploy), member("bank", report.EffectTearDown), member("cargo", report.EffectDeploy), failed("x"), failed("y")}

	got := JobSummary(Options{}, NextStage(plans, Options{ServerURL: "https://forge.test", Repository: "o/r"})...)

	want := regexp.MustCompile("(?s)to `bank`\n.*bank/app.yaml.*to `x`\n.*to `y`\n.*to `acme` and `cargo`\n.*\n\\| `app` \\| deploy")
	if !want.MatchString(got) || strings.Count(got, "| Unit |") != 2 {
		t.Errorf("want two tables that match %q, got:\n%s", want, got)
	}
}
