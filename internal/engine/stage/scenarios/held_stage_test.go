package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestNextPromotionFollowsTheStagesOfItsSource(t *testing.T) {
	enginetest.Table{
		Steps: stageSteps,
		Given: twoStages + `; copy prod deployment/environments/partner/environment.yaml
			set partner metadata.name partner; set partner spec.promotion.allowedSources [prod]; set partner spec.policy.promote proven
			unit partner/app; unit partner/cron; push; promote -e partner --converge --yes`,
		Rows: []enginetest.Row{{
			Name:   "a hold in an earlier stage",
			Given:  "hold -e dev --unit app --reason audit; checkout topic main; release app v2; release cron v2; push",
			Skips:  "plan-partner",
			Prints: "app is held: true cron is held: false…a hold in dev stops the changes to app (placed by…): audit",
			Allows: "lift-hold -e dev; plan-partner; stdout app is held: false",
		}},
	}.Run(t)
}
