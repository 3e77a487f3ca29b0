package leases

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestHolderOfALease(t *testing.T) {
	t.Parallel()
	now := time.Date(2031, 4, 5, 6, 7, 8, 0, time.UTC)
	asked := 0
	runs := func(_ context.Context, run int64, attempt int) (forge.Run, error) {
		asked++
		switch {
		case run == 9001 && attempt == 2:
			return forge.Run{Over: true, At: now.Add(-time.Minute)}, nil
		case run == 9002:
			return forge.Run{}, nil
		case run == 9004:
			return forge.Run{Over: true, At: now.Add(-time.Hour)}, nil
		case run == 9005:
			return forge.Run{Over: true, At: now, Vanished: true}, nil
		case run == 9006:
			return forge.Run{}, forge.ErrForbidden
		case run == 9007:
			return forge.Run{}, forge.ErrLimited
		}
		return forge.Run{}, errors.New("no answer")
	}
	in := &Inspector{Owner: "9009-1-host-7", WorkflowRun: runs, Now: func() time.Time { return now }, RunURL: "https://forge.test/o/r/actions/runs/9009"}
	s := &environment.Scope{Target: environment.Target{Environment: "dev"}}
	const command = ", a workflow run that has ended; once all its processes have stopped, run the workflow's operation recover, or: " +
		"gitopsctr recover ended-runs --environment dev --unit app; " +
		"if the lease stays: gitopsctr recover effect-lease --environment dev --unit app --uid d1-1 --token lease-1 --confirm-stopped"
	const wait = "; it may still be running, so wait for it to end; " +
		"if you know that it was killed, this shows how to release the Unit: gitopsctr status --environment dev --verbose"
	for owner, want := range map[string]struct {
		reason             string
		Replaceable, Stuck bool
	}{
		"9001-2-host-7": {"leased by 9001-2-host-7 (https://forge.test/o/r/actions/runs/9001)" + command, false, true},
		"9002-1-host-7": {"leased by 9002-1-host-7 (https://forge.test/o/r/actions/runs/9002), a workflow run that is under way; wait for it to end", false, false},
		"9003-1-host-7": {"leased by 9003-1-host-7 (https://forge.test/o/r/actions/runs/9003)" + wait, false, false},
		"9004-1-host-7": {"leased by 9004-1-host-7 (https://forge.test/o/r/actions/runs/9004)" + command, true, true},
		"9005-1-host-7": {"leased by 9005-1-host-7 (https://forge.test/o/r/actions/runs/9005)" + command, true, true},
		"9006-1-host-7": {"leased by 9006-1-host-7 (https://forge.test/o/r/actions/runs/9006), a workflow run that this job cannot look up " +
			"without the permission actions: read" + wait, false, true},
		"9007-1-host-7": {"leased by 9007-1-host-7 (https://forge.test/o/r/actions/runs/9007)" + wait, false, false},
		"9009-1-host-8": {"leased by 9009-1-host-8 (https://forge.test/o/r/actions/runs/9009)" + wait, false, false},
		"someone":       {"leased by someone" + wait, false, false},
		"9004-1-host-7; kept after its run: a state": {"needs state recovery since the run 9004-1-host-7: a state; see that run's report for what to do with it; then: " +
			"gitopsctr recover state --environment dev --unit app --confirm-dealt-with", false, true},
	} {
		l := &records.EffectLease{Name: "app", QualifiedName: "app", UID: "d1-1", Token: "lease-1", Owner: owner}
		if diff := cmp.Diff(want.reason, in.Reason(t.Context(), s, l, "d1-1").String()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", owner, diff)
		}
		if got := in.Replaceable(t.Context(), l); got != want.Replaceable {
			t.Errorf("%s: Replaceable %v, want %v", owner, got, want.Replaceable)
		}
		if got := in.Stuck(t.Context(), l); got != want.Stuck {
			t.Errorf("%s: Stuck %v, want %v", owner, got, want.Stuck)
		}
	}
	if asked != 7 {
		t.Errorf("the forge was asked %d times about 7 runs", asked)
	}
}
