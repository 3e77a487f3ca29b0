package markdown

import (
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
