package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The driver of app undoes its failed release. That of cron does not.
func TestUndoneRelease(t *testing.T) {
	const (
		released  = "undo dev/app; release app v2; push"
		runsAgain = "prints The previous release of `app` runs again. A migration or other work of a hook is not undone."
		noOffer   = "omits gitopsctr rollback; omits partly"
	)
	enginetest.Table{
		Steps: ownSteps,
		Given: "unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "the page and status say what runs",
			Given:    released,
			Succeeds: "pushed fails",
			Then: runsAgain + "; " + noOffer + `
				show observed/dev:.gitopsctr/attempts/units/app.json; prints "undone": true
				status -e dev; prints FAILED…the previous release runs again, but a migration is not undone`,
		}, {
			Name:     "a push does not repeat it, and a fix is deployed",
			Given:    released + "; pushed fails; release cron v2; push",
			Succeeds: "pushed fails",
			Then:     runsAgain + "; " + noOffer + "; ran dev/cron; mend dev/app; release app v3; push; pushed passes; live dev/app v3",
		}, {
			Name:     "a later failure that is not undone",
			Given:    released + "; pushed fails; break dev/app; release app v3; push",
			Succeeds: "pushed fails",
			Then:     "omits runs again; prints `app` may be partly deployed; prints gitopsctr rollback",
		}, {
			Name:     "another service has failed too",
			Given:    "break dev/cron; release cron v2; " + released,
			Succeeds: "pushed fails",
			Then:     runsAgain + "; prints `cron` may be partly deployed; prints gitopsctr rollback -e dev --unit cron; omits --unit app",
		}, {
			Name:     "the release has reached another Unit of the service",
			Given:    "stack dev/shop; deploy dev; undo dev/shop/web; release shop v2; push",
			Succeeds: "pushed fails",
			Then:     "prints `shop/web` runs again; prints gitopsctr rollback -e dev --service shop",
		}, {
			Name:     "the release has only built an image",
			Given:    "image dev/image app; deploy dev; undo dev/app; release image v2; push",
			Succeeds: "pushed fails",
			Then:     runsAgain + "; " + noOffer,
		}, {
			Name:     "a promotion",
			Given:    "ship; release app v2; deploy dev; undo prod/app",
			Succeeds: "! promote -e prod --converge --yes",
			Then:     "omits gitopsctr rollback; live prod/app v1",
		}},
	}.Run(t)
}

func TestUndoneReleaseInAPipeline(t *testing.T) {
	enginetest.Table{
		Steps: jobSteps("shared dev prod"),
		Given: pipeline + "; undo dev/orders/api; release orders v2",
		Rows: []enginetest.Row{{
			Name:     "no other service waits",
			Succeeds: "fails dev",
			Then:     "page; prints `orders/api` runs again; omits gitopsctr rollback",
		}, {
			Name:     "a rollback lets the other services continue",
			Given:    "release build v2; jobs shared",
			Succeeds: "fails dev",
			Then:     "page; prints Other services wait; run-rollbacks; passes prod" + allStages + "; live prod/billing/api v1 input=v2; live prod/orders/api v1",
		}},
	}.Run(t)
}

func TestRetryFindsABrokenWorkload(t *testing.T) {
	const attempt = "show observed/dev:.gitopsctr/attempts/units/app.json"
	enginetest.Table{
		Steps: ownSteps,
		Given: "unit dev/app; set dev/app spec.retry {attempts: 2, delay: 1ms}; deploy dev; release app v2; push",
		Rows: []enginetest.Row{{
			Name:     "the first try has broken it",
			Given:    "crash dev/app",
			Succeeds: "pushed fails",
			Then:     "prints was broken before; prints gitopsctr rollback; " + attempt + "; omits preexisting",
		}, {
			Name:     "it was broken before the first try",
			Given:    "decay dev/app",
			Succeeds: "pushed fails",
			Then:     "omits gitopsctr rollback; " + attempt + "; prints preexisting",
		}},
	}.Run(t)
}
