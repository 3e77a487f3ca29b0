package converge

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/startpolicy"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func TestFinalOutcomeOfAUnit(t *testing.T) {
	t.Parallel()
	cycle := builder.UnitErrors{"db": {File: "db.yaml", Message: "it reads itself"}}
	for name, row := range map[string]struct {
		own     report.Outcome
		verdict startpolicy.Decision
		cycles  builder.UnitErrors
		want    report.Outcome
	}{
		"no rule applies":                       {own: report.Applied, want: report.Applied},
		"a removed document hides an error":     {own: report.Failed, verdict: startpolicy.Removed, want: report.Unchanged},
		"an earlier failure":                    {own: report.Skipped, verdict: startpolicy.Failed, want: report.Failed},
		"a blocked plan hides an earlier error": {own: report.Blocked, verdict: startpolicy.Failed, want: report.Blocked},
		"a manual hold":                         {own: report.Skipped, verdict: startpolicy.Frozen, want: report.Unchanged},
		"an error hides a manual hold":          {own: report.Failed, verdict: startpolicy.Frozen, want: report.Failed},
		"a wait in a cycle":                     {own: report.Waiting, cycles: cycle, want: report.Failed},
		"a cycle that is already deployed":      {own: report.Unchanged, cycles: cycle, want: report.Unchanged},
	} {
		res := result{source: &source{}, ledger: &ledger{restrained: map[string]startpolicy.Decision{"db": row.verdict}}}
		if got := res.decide(report.UnitResult{Unit: "db", Outcome: row.own}, row.cycles); got.Outcome != row.want {
			t.Errorf("%s: want %q, got %q", name, row.want, got.Outcome)
		}
	}
}
