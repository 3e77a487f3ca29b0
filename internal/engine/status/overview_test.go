package status

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

func TestFlagOfAnAttempt(t *testing.T) {
	t.Parallel()
	u := &observed.Unit{Unit: &resource.Unit{}, Blob: "new"}
	for name, tc := range map[string]struct {
		condition observed.Condition
		attempt   *records.Attempt
		want      report.Flag
	}{
		"deferred work":              {observed.Ready, nil, report.FlagPending},
		"running or killed":          {observed.Ready, &records.Attempt{UnitBlob: "new", Outcome: records.AttemptStarted}, report.FlagUnfinished},
		"harmless failure, replaced": {observed.Ready, &records.Attempt{UnitBlob: "old", Outcome: records.AttemptFailed}, report.FlagPending},
		"half applied, replaced":     {observed.Ready, &records.Attempt{UnitBlob: "old", Outcome: records.AttemptFailed, Dirty: true}, report.FlagFailed},
		"blocked, then reverted":     {observed.Clean, &records.Attempt{UnitBlob: "old", Step: report.ReviewStep}, ""},
	} {
		if got := flagOf(u, tc.condition, tc.attempt); got != tc.want {
			t.Errorf("%s: want %q, got %q", name, tc.want, got)
		}
	}
}
