package scenarios

import (
	"context"
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestDriverLearnsOfALaterCommand(t *testing.T) {
	const alone = "no Command follows"
	blockedUntil := func(name, given, edit string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given + "; release app v2; push; apply -e dev --authored; needs-command", Blocks: reconcile, Says: alone,
			Allows: edit + "; push; apply -e dev --authored; " + reconcile + "; live dev/app v2"}
	}
	const reruns = "set dev/restart spec.rerunAfter [app]"
	enginetest.Table{
		Given: "unit dev/app; command dev/restart; deploy dev",
		Steps: map[string]enginetest.Step{"needs-command": func(w *enginetest.World, _ string) {
			readFirst(w, func(_ context.Context, u driver.Unit) error {
				if !u.Neighborhood.CommandFollows() {
					return errors.New(alone)
				}
				return nil
			})
		}},
		Rows: []enginetest.Row{
			blockedUntil("a consumer of another kind", "unit dev/web app", reruns),
			blockedUntil("a Command that runs before", "set dev/app spec.dependsOn [restart]", "unset dev/app spec.dependsOn; set dev/restart spec.dependsOn [app]"),
		},
	}.Run(t)
}
