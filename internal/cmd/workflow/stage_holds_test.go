package workflow

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

func TestLiftOfAStageNamesOnlyTheSameHolds(t *testing.T) {
	t.Parallel()
	app, shared := []string{"app"}, holds.NewSharedID("run")
	hold := func(environment, target, reason, nonce string) holds.Hold {
		return holds.Hold{Environment: environment, From: environment, Target: target, Reason: reason, Nonce: nonce, Units: app}
	}
	ofStage, eu, us := hold("eu", "v1", "errors", shared), hold("eu", "v1", "errors", ""), hold("us", "v1", "errors", "")
	members := stageHolds{inForce: func() holds.List {
		return holds.List{ofStage, eu, us, hold("us", "", "errors", ""), hold("us", "v1", "slow", ""), hold("us", "v1", "errors", holds.NewSharedID("later"))}
	}}
	for name, c := range map[string]struct {
		named         holds.Hold
		covered, want []string
	}{
		"the notice of a stage's rollback":     {ofStage, nil, []string{shared}},
		"a run that it stops":                  {ofStage, app, []string{shared}},
		"the notice of a member's rollback":    {eu, nil, nil},
		"a run that two commands have stopped": {eu, app, []string{eu.ID(), us.ID()}},
	} {
		slices.Sort(c.want)
		if got := members.of(remedy.Remedy{Holds: []string{c.named.ID()}, Covered: c.covered}); !slices.Equal(c.want, got) {
			t.Errorf("%s: want %v, got %v", name, c.want, got)
		}
	}
}
