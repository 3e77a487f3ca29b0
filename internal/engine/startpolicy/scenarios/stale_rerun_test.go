package scenarios

import (
	"maps"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestStaleRerun(t *testing.T) {
	const (
		// Run 2 has failed for app, and run 3 has deployed a newer commit without it.
		overtaken = `run 1; pushed passes; tag one; release app v2; break dev/app; tag two; run 2; pushed fails; mend dev/app
			release docs v2; push; run 3; pushed fails; ran dev/docs`
		says = "this re-run has not retried `app`, because a newer commit is deployed…the job of the newest commit, or start a manual run"
	)
	withRuns := maps.Clone(steps)
	withRuns["run"] = func(w *enginetest.World, id string) {
		w.Configure = func(c *engine.Config) { c.Controller.WorkflowURL = "https://forge.test/acme/shop/actions/runs/" + id }
	}
	enginetest.Table{Steps: withRuns, Given: "unit dev/app; unit dev/docs; push; " + overtaken, Rows: []enginetest.Row{{
		Name: "the failed job fails again, and the newest one retries", Given: "checkout old two; run 2",
		Skips: "rerun fails", Prints: says,
		Allows: "checkout main; run 3; rerun passes; live dev/app v2",
	}, {
		Name: "it passes once a manual run has retried", Given: "run 4; manual passes; ran dev/app; checkout old two; run 2",
		Skips: "rerun passes", Prints: "a newer commit is deployed",
		Allows: "live dev/docs v2",
	}, {
		Name: "a job without a failure passes", Given: "checkout old one; run 1",
		Skips: "rerun passes", Prints: "a newer commit is deployed",
		Allows: "live dev/docs v2",
	}, {
		Name: "a step that only publishes passes, so that the next step can retry", Given: "checkout old two; run 2",
		Skips: "rerun passes operation=apply authored=true", Prints: "a newer commit is deployed",
		Allows: "rerun passes operation=converge authored=false; live dev/app v2; live dev/docs v2",
	}}}.Run(t)
}
