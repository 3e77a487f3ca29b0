package engine

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// TestRollbackIsBuiltAgainOnALostRace moves the branch between the checks and the publication.
func TestRollbackIsBuiltAgainOnALostRace(t *testing.T) {
	t.Parallel()
	f := newHistoryFixture(t)
	units := func(value, other string) map[string]string {
		return map[string]string{"units/lone.yaml": terraform("lone", "d1-l", value, ""), "units/net.yaml": terraform("net", "d1-n", other, "")}
	}
	good := f.publish(units("one", "one"))
	f.observe()
	f.publish(units("two", "two"))
	_, p := f.open(t, "")
	winner := f.publish(units("two", "three")) // after the planes were read
	publication, err := f.gate.Apply.PublishChange(t.Context(), p, func(p *environment.View) (*publish.Change, error) {
		b, err := f.gate.Rollbacks.Prepare(t.Context(), p, rollback.Selection{ToDesiredRevision: good, Reason: "r", Units: []string{"lone"}})
		if err != nil {
			return nil, err
		}
		return b.Change()
	})
	if err != nil {
		t.Fatal(err)
	}
	if got := f.git(t, "--git-dir", f.remote, "log", "-1", "--format=%P", publication.Revision); got != winner {
		t.Errorf("the rollback stands on %s, want the winner's commit %s", got, winner)
	}
	if got := []string{f.variable("lone"), f.variable("net")}; got[0] != "one" || got[1] != "three" {
		t.Errorf("lone and net have %v, want one, and three as the winner published it", got)
	}
	if message := f.git(t, "--git-dir", f.remote, "log", "-1", "--format=%B", publication.Revision); !strings.Contains(message, "From-Desired-Revision: "+winner) {
		t.Errorf("the message does not name the head that it was built on:\n%s", message)
	}
}
