package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestRunWithoutDocumentsAnnouncesOnlyWhatItCanDo(t *testing.T) {
	const resume = "converge -e dev --authored=false --yes"
	enginetest.Table{
		Given: "stack dev/shop; unit dev/net; unit dev/app net; unit dev/smoke; set dev/smoke spec.rerunAfter [net]; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "no new value for a direct Unit, but a rerun",
			Given:    "release net v2; push; apply -e dev --authored",
			Succeeds: resume,
			Says:     "¶THEN …: smoke¶",
			Then:     "omits ¶PUBLISH …; ran dev/net dev/smoke; live dev/app v1 input=v1",
		}, {
			Name:     "a new value for the Unit of a Stack",
			Given:    "release shop v2; push; apply -e dev --authored",
			Succeeds: resume,
			Says:     "PUBLISH…THEN…shop/web",
			Then:     "ran dev/shop/api dev/shop/web; history -e dev; stdout Pass new values between Units in dev; omits durable",
		}},
	}.Run(t)
}
