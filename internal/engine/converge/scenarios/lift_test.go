package scenarios

import (
	"errors"
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var advisedLift = regexp.MustCompile(`lifts no hold.*gitopsctr (lift-hold [^;\n]*)`)

func TestConvergeThatLiftsNoHold(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{"follow": func(w *enginetest.World, _ string) {
			match := advisedLift.FindStringSubmatch(w.Output())
			if match == nil {
				w.Check(errors.New("no lift is advised"))
				return
			}
			w.Do(match[1])
		}},
		Given: `unit dev/app; unit dev/cron; unit prod/app; unit prod/cron; set prod spec.policy {promote: proven}
			deploy dev; promote -e prod --converge --yes; hold -e prod --unit app,cron --reason incident`,
		Rows: []enginetest.Row{{
			Name:  "in a promoted environment",
			Skips: "converge -e prod --yes --service app --lift-hold",
			Says:  "prod changes by promotion, so this run lifts no hold",
			Allows: `follow; release app v2; release cron v2; deploy dev; promote -e prod --converge --yes
				live prod/app v2; live prod/cron v1`,
		}, {
			Name:     "any other environment needs no documents for it",
			Given:    "hold -e dev --reason freeze",
			Succeeds: "converge -e dev --yes --authored=false --lift-hold",
			Then:     "omits lifts no hold; release app v2; deploy dev; live dev/app v2",
		}, {
			Name:     "the selection has no hold",
			Given:    "lift-hold -e prod --unit app",
			Succeeds: "converge -e prod --yes --service app --lift-hold",
			Then:     "omits lifts no hold",
		}, {
			Name:     "documents lift it",
			Given:    "hold -e dev --reason freeze",
			Succeeds: "converge -e dev --yes --lift-hold",
			Then:     "prints LIFTED; omits lifts no hold",
		}},
	}.Run(t)
}
