package rollout

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestRolledBackFailureAdvisesOnlyLogsThatRemain(t *testing.T) {
	for recording, wantsCommand := range map[string]bool{"crash-loop": false, "job-fails": true} {
		synctest.Test(t, func(t *testing.T) {
			s := newReplay(t, recording)
			release := Release{Before: s.objectsAt(-1, isDeclared), CommandFollows: driver.NoNeighborhood.CommandFollows, Log: func(string) {}, Warn: func(string) {}}
			for _, live := range s.objects(isDeclared) {
				release.Objects = append(release.Objects, manifest.IDOf(live))
			}
			err := newWatcher(s, release).Await(t.Context(), Wait{For: Readiness, Objects: release.Objects, Timeout: 5 * time.Minute, Run: s.driverWait})
			failure, ok := errors.AsType[*Failure](err)
			if !ok || !strings.Contains(failure.Error(), "kubectl logs") {
				t.Fatalf("%s: want a Failure with a command, got %v", recording, err)
			}
			got := failure.AfterRollback()
			hasCause := strings.Contains(got, "exit code 1") && strings.Contains(got, "policy.rollout.logLines")
			if !hasCause || strings.Contains(got, "kubectl logs") != wantsCommand {
				t.Errorf("%s: want the cause, the rule logLines and the command %t, got: %s", recording, wantsCommand, got)
			}
		})
	}
}
