package markdown

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestRetryOfAUnitThatNeedsAReapply(t *testing.T) {
	t.Parallel()
	reapplying := func(unit string) report.UnitResult {
		return report.UnitResult{Unit: "api", Outcome: report.Failed, Retry: report.RetryRoutinely,
			Remedies: []remedy.Remedy{{Operation: remedy.Reapply, Environment: "dev", Name: unit}}}
	}
	for name, c := range map[string]struct {
		units []report.UnitResult
		want  string
	}{
		"alone":                  {[]report.UnitResult{reapplying("api")}, "or reapply `api`."},
		"beside another failure": {[]report.UnitResult{reapplying("api"), {Unit: "db", Outcome: report.Failed}}, "or run the job again."},
		"beside one that no re-run repeats": {[]report.UnitResult{reapplying("api"), {Unit: "db", Outcome: report.Failed, Retry: report.RetryInNewRun}},
			"or start a manual run"},
		"a reapply of its producer": {[]report.UnitResult{reapplying("image")}, "or run the job again."},
	} {
		run := report.Run{Operation: report.OpConverge, Environment: "dev", Result: report.RunFailed, Units: c.units}
		page := JobSummary(Options{}, Result(run, Options{}))
		if name == "alone" && strings.Contains(page, "can undo a fix") {
			t.Errorf("no routine run overrides a conflict:\n%s", page)
		}
		if !strings.Contains(page, c.want) || !strings.Contains(page, "--reapply") {
			t.Errorf("%s: want %q and the command of the reapply in:\n%s", name, c.want, page)
		}
	}
}
