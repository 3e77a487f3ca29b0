package history

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

func TestBlockedHotfix(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, steps string
		// failed is set if a run of the last step has changed the infrastructure.
		failed bool
		// before is the last step without the blocked hotfixes of a, or -1 if it has none.
		before, hotfixes int
	}{
		{name: "a release that is not deployed", steps: "a1:1 a1:2!", before: -1},
		{name: "a blocked hotfix", steps: "a1:1 ^a1:11!", before: 0, hotfixes: 1},
		{name: "an approved hotfix", steps: "a1:1 ^a1:11", before: -1},
		{name: "a hotfix that failed", steps: "a1:1 ^a1:11!", failed: true, before: -1},
		{name: "two blocked hotfixes", steps: "a1:1 ^a1:11! ^a1:12!", before: 0, hotfixes: 2},
		{name: "a blocked hotfix after an approved one", steps: "a1:1 ^a1:11 ^a1:12!", before: 1, hotfixes: 1},
		{name: "other services go on", steps: "a1:1 b1 ^a1:11! b2", before: 1, hotfixes: 1},
		{name: "a rollback that is not deployed stays", steps: "a1:1 a1:2 a1:1!@0 ^a1:21!", before: 2, hotfixes: 1},
		{name: "a new Unit", steps: "b1 ^a1:1!", before: -1},
	} {
		f := play(t, tt.steps)
		if tt.failed {
			attempt := records.Attempt{UnitBlob: f.desired.BlobID(fileOf("a")), DesiredRevision: f.desired.Revision(), Dirty: true,
				Operation: records.AttemptApply, Outcome: records.AttemptFailed, Time: f.desired.Time()}
			data, err := attempt.Encode()
			f.check(err)
			_, err = records.DecodeAttempt("attempt", data)
			f.check(err)
			f.observed = f.commit(f.observed, "Fail", gitstate.Edit{Path: records.AttemptPath("a"), Content: data})
		}
		blocked, err := f.historyAt(f.desired).BlockedHotfix(t.Context(), "a")
		f.check(err)
		before, hotfixes := -1, 0
		if blocked != nil {
			before, hotfixes = f.stepOf(blocked.Before.Commit.Revision()), len(blocked.Commits)
		}
		if before != tt.before || hotfixes != tt.hotfixes {
			t.Errorf("%s: want %d hotfixes after step %d, got %d after step %d", tt.name, tt.hotfixes, tt.before, hotfixes, before)
		}
	}
}
