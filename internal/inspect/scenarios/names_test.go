package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// prod runs the release "Tune", whose commit edits another file than the releases before and after it.
func TestChangeNamesItsTarget(t *testing.T) {
	const (
		promote  = "promote -e prod --converge --yes; "
		risky    = "release app v3; release shop v3; commit Risky; deploy dev; "
		rollBack = " --to previous --reason errors --converge --yes"
	)
	enginetest.Table{
		Given: `unit dev/app; unit prod/app; stack dev/shop; stack prod/shop; set prod spec.policy {promote: proven}; push
			release app v2; release shop v2; commit Older
			write modules/app/timeout 30; write modules/shop/timeout 30; commit Tune; deploy dev; ` + promote,
		Rows: []enginetest.Row{{
			Name:     "a rollback of a Unit",
			Given:    risky + promote,
			Succeeds: "terminal none rollback -e prod --service app" + rollBack,
			Prints:   `¶RESTORE app: … "Risky" -> … "Tune"¶`,
		}, {
			Name:     "a rollback of a Stack",
			Given:    risky + promote,
			Succeeds: "terminal none rollback -e prod --service shop" + rollBack,
			Prints:   `¶RESTORE shop/api…"Risky" -> … "Tune"¶`,
		}, {
			Name:     "a source branch that was reset",
			Given:    "mark tune HEAD; " + risky + "checkout reset tune; branch main tune",
			Succeeds: "terminal none status -e dev",
			Prints:   `"Risky" -> … "Tune"`,
			Then:     "omits Older",
		}, {
			Name:     "an edit that was undone",
			Given:    "write modules/app/timeout 5; commit Try; " + risky + "write modules/app/timeout 30; commit Undo; deploy dev",
			Succeeds: "terminal none status -e prod",
			Prints:   `"Tune" -> … "Risky"`,
			Then:     "omits Undo",
		}},
	}.Run(t)
}
