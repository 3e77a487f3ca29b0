package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

func TestWritersEnforceTheRulesWithoutAnOperation(t *testing.T) {
	t.Parallel()
	w := enginetest.New(t)
	w.Do("set dev spec {changeGate: pullRequest, refs: {desired: other}}")
	ctx, repository := t.Context(), w.Engine().Inspect.Environments
	renamed, err := repository.View(ctx, environment.Target{Environment: "dev"})
	w.Check(err)
	unread, err := repository.ReadAt(renamed.Scope, nil, nil)
	w.Check(err)
	publisher := &publish.Publisher{Environments: repository}
	for want, view := range map[string]*environment.View{"but main names": renamed, "have not been read": unread} {
		_, published := publisher.Publish(ctx, view, publish.ChangeBuilder{})
		for writer, got := range map[string]error{
			"Publish":  published,
			"Tidy":     publisher.Tidy(ctx, view),
			"TidyPins": repository.TidyPins(ctx, view),
			"Place":    view.HoldBranch().Place(ctx, holds.Hold{All: true}),
		} {
			if got == nil || !strings.Contains(got.Error(), want) {
				t.Errorf("%s: want an error with %q, got %v", writer, want, got)
			}
		}
	}
}
