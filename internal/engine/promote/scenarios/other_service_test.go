package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestAFailedConsumerOfAnotherService(t *testing.T) {
	const (
		failedApp    = "release app v2; break dev/app; push; ! converge -e dev --yes; "
		sameValues   = "write modules/net/tags.tf # tags; push; ! converge -e dev --yes"
		promote      = "promote -e prod --service net --converge --yes"
		repaired     = "mend dev/app; deploy dev; " + promote
		waitingApp   = "var dev/app size {fromReceipt: {unit: later, pointer: /outputs/release}}; "
		thirdService = `unit dev/web app; unit prod/web app; set prod spec.policy.serviceUnits.web [web]
			var dev/web size {fromReceipt: {unit: net, pointer: /outputs/release, format: "eu-{}"}}
			var prod/web size {fromReceipt: {unit: net, pointer: /outputs/release, format: "eu-{}"}}; ship; `
	)
	enginetest.Table{
		Given: `unit dev/net; unit dev/app net; unit prod/net; unit prod/app net
			set prod spec.policy {promote: proven, serviceUnits: {net: [net], app: [app]}}; ship`,
		Rows: []enginetest.Row{{
			Name: "it has run with the present values", Given: failedApp + sameValues,
			Succeeds: promote, Then: "prints SUCCEEDED: net; live prod/app v1 input=v1",
		}, {
			Name: "it has not", Given: failedApp + "release net v2; push; ! converge -e dev --yes; " + sameValues,
			Refuses: promote, Says: "app", Allows: repaired + "; live prod/app v1 input=v2",
		}, {
			Name: "its own release stays in the source", Given: failedApp + sameValues,
			Refuses: "promote -e prod --service app", Says: "app", Allows: promote,
		}, {
			Name: "it tests the producer", Given: "set dev/app spec.rerunAfter [net]; deploy dev; " + failedApp + sameValues,
			Refuses: promote, Says: "app", Allows: repaired,
		}, {
			Name:    "its test has failed",
			Given:   "unit dev/smoke; set dev/smoke spec.rerunAfter [app]; break dev/smoke; push; ! converge -e dev --yes; " + failedApp + sameValues,
			Refuses: promote, Says: "smoke", Allows: "mend dev/smoke; " + repaired,
		}, {
			Name:     "it waits, and has run with the present values",
			Given:    waitingApp + "write modules/net/tags.tf # tags; deploy dev",
			Succeeds: promote, Then: "prints SUCCEEDED: net",
		}, {
			Name:    "it waits, and has not",
			Given:   waitingApp + "release net v2; deploy dev",
			Refuses: promote, Says: "app", Allows: "unit dev/later; " + repaired,
		}, {
			Name:     "a third service waits for it, and reads both through a format",
			Given:    thirdService + failedApp + sameValues,
			Succeeds: promote, Then: "prints SUCCEEDED: net; live prod/web v1 input=v1 size=eu-v1",
		}, {
			Name:    "the third service has not run with the last values",
			Given:   thirdService + "release app v2; break dev/web; push; ! converge -e dev --yes; release app v3; break dev/app; " + sameValues,
			Refuses: promote, Says: "web", Allows: "mend dev/web; " + repaired,
		}},
	}.Run(t)
}

func TestAPreviewBesideAServiceThatWasNeverPromoted(t *testing.T) {
	const preview = "plan -e prod --worktree"
	enginetest.Table{
		Worktree: true,
		Given: `unit dev/db; unit prod/db; set prod spec.policy.promote proven; ship
			unit dev/mail; var dev/mail image one; unit prod/mail; var prod/mail image {fromPromotion: {}}; push; var prod/db size large`,
		Rows: []enginetest.Row{{
			Name:     "the worktree",
			Succeeds: preview, Then: "prints db (1 to create; prints value has not been promoted yet (the last promotion from dev has no Unit mail)",
		}, {
			Name: "the next promotion", Given: "push",
			Succeeds: "plan -e prod", Then: "prints next-promotion:db (1 to create; omits cannot be planned",
		}, {
			Name: "a misspelt Unit", Given: "var prod/mail image {fromPromotion: {unit: mial}}",
			Refuses: preview, Says: `has no Unit "mial"`, Allows: "var prod/mail image {fromPromotion: {unit: mail}}; " + preview,
		}, {
			Name: "a misspelt field", Given: "var prod/db image {fromPromotion: {pointer: /terraform/variables/imag}}",
			Refuses: preview, Says: "imag…cannot be resolved", Allows: "var prod/db image two; " + preview,
		}},
	}.Run(t)
}
