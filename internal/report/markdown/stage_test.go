package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

func TestNextStageFitsAndKeepsTeardowns(t *testing.T) {
	t.Parallel()
	commit, run := strings.Repeat("a", 40), report.Run{Environment: "prod"}
	for range 2000 {
		run.Units = append(run.Units, report.UnitResult{Unit: "app", Outcome: report.Planned, Reason: reason.Parse("a | @team")})
	}
	run.Units = append(run.Units, report.UnitResult{Unit: "idle", Outcome: report.Unchanged},
		report.UnitResult{Unit: "db", Outcome: report.Planned, Forecast: &report.Forecast{Teardown: true}})

	got := JobSummary(Options{}, NextStage(commit, []StagePlan{{Run: run}, {Run: report.Run{Environment: "dr", Result: report.RunFailed}}},
		Options{ServerURL: "https://forge.test", Repository: "o/r"})...)

	for _, want := range []string{"Next: deployment to `prod`", "https://forge.test/o/r/commit/" + commit, "> `db` is deleted", "`db` | **tear down**",
		"Next: deployment to `dr`", "could not be compared"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in the summary", want)
		}
	}
	if len(got) > nextStageLimit || strings.Contains(got, "idle") || strings.Contains(got, "@team") {
		t.Errorf("want a summary within the limit, without unchanged Units and mentions, got %d bytes:\n%.600s", len(got), got)
	}
}
