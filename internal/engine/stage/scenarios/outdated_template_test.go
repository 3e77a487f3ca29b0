package scenarios

import (
	"maps"
	"os"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

func TestScheduledRunFailsForAnOutdatedTemplate(t *testing.T) {
	const (
		stays = "stays at commit"
		fails = "the scheduled run fails, because it cannot look for a newer version of the template `service`"
	)
	steps := maps.Clone(eventSteps)
	steps["own-night"], steps["own-push"] = ownSteps["night"], ownSteps["pushed"]
	// follow REVISION deploys the template from another repository, which then disappears.
	steps["follow"] = func(w *enginetest.World, revision string) {
		library := w.T.TempDir()
		gittest.Clone(w.T, library, w.T.TempDir())
		gittest.Write(w.T, library+"/service.yaml", "{apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: service}, spec: {parameters: [], "+
			"unitTemplates: {job: {apiVersion: unit.gitopsctr.io/v1, kind: Command, spec: {commands: {apply: 'true'}}}}}}")
		gittest.Commit(w.T, library, "Add the template")
		gittest.Run(w.T, library, "branch", revision)
		w.Do("set template spec {source: {fromGit: {repository: 'file://" + library + "', revision: " + revision + ", path: service.yaml}}}; deploy dev; deploy prod")
		w.Check(os.RemoveAll(library))
	}
	enginetest.Table{
		Steps:    steps,
		Programs: true,
		Given:    generated + "stack dev/shop; unit dev/app; unit prod/app",
		Rows: []enginetest.Row{{
			Name: "a step of the user's workflow", Given: "follow v3; release app v2; push", Succeeds: "own-push passes", Prints: stays,
			Then: "release app v3; push; own-night fails; prints " + fails + "; live dev/app v3",
		}, {
			Name: "the generated workflow", Given: "follow v3", Skips: "scheduled", Prints: fails + "…jobs: route 1.",
			Allows: "release app v2; merged; prints jobs: route 0, dev 0, prod 0.; var dev/app input a; push; scheduled; prints " + fails + "…jobs: route 0, dev 1.",
		}, {
			Name: "the tag of a release", Given: "follow v3.1.0", Skips: "own-night passes", Prints: stays,
			Allows: "scheduled; prints jobs: route 0.",
		}},
	}.Run(t)
}
