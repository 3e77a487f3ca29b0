package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestFirstPromotionOfAStack(t *testing.T) {
	enginetest.Table{
		Steps: deliverySteps(),
		Given: stacksOnNet + "; deploy dev",
		Rows: []enginetest.Row{{
			Name:     "adds the producer that the target lacks",
			Succeeds: "deliver --stack orders",
			Says:     "INCLUDES net is promoted too",
			Then:     "ran prod/net prod/orders/api",
		}, {
			Name:     "its plan covers the whole chain, also without proof",
			Given:    "unset prod spec.policy.promote; push",
			Succeeds: "deliver",
			Prints:   "PLANNED: 3 to change",
			Then:     "live prod/orders/api v1 input=v1 size=t1",
		}},
	}.Run(t)
}

func TestProducerThatTheTargetHasRolledBack(t *testing.T) {
	hosttest.Long(t)
	const readsNewOutput = `both var net size 2; both set net spec.terraform.observeOutputs [release, size]
		both set orders spec.overrides.api.terraform.variables.size {fromReceipt: {unit: net, pointer: /outputs/size}}
		release billing v2; deploy dev`
	enginetest.Table{
		Steps: deliverySteps(),
		Given: stacksOnNet + `; deploy dev; deliver; mark good desired/prod; release net v2; deploy dev; deliver --unit net
			rollback -e prod --unit net --to ${good} --reason slow --converge --yes`,
		Rows: []enginetest.Row{{
			Name:      "keeps its version and its hold in the release of a consumer",
			Given:     "release orders v2; deploy dev",
			LeavesOut: "deliver --stack orders --lift-hold",
			Says:      "DIFFERS net: prod keeps its version, and dev runs orders/api…with another one",
			Allows:    "omits INCLUDES; omits RETURNS; live prod/orders/api v2 input=v1 size=t1; status -e prod; stdout HELD net",
		}, {
			Name:      "is left out with the service that needs its new output",
			Given:     readsNewOutput,
			LeavesOut: "deliver",
			Prints:    "¶…net is left out: …slow",
			Then:      "stdout orders is left out: orders/api reads /outputs/size; live prod/billing/api v2 input=v1 size=t1",
			Allows: `deliver --stack orders --unit net --lift-hold; live prod/orders/api v1 input=v2 size=2
				stderr RETURNS for net, this brings back the release that prod rolled back on…UTC: slow`,
		}},
	}.Run(t)
}

func TestReleaseOfAProducer(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: deliverySteps(),
		Given: stacksOnNet + `; set prod spec.policy.destroy approve; set prod spec.policy.equalInputs carry; var prod/net size small
			both unit web net; var dev/web image i1; var prod/web image {fromPromotion: {}}; var prod/web size slow; deploy dev; deliver`,
		Rows: []enginetest.Row{{
			Name: "gives its consumers the new value, and nothing else",
			Given: `release net v2; release web v2; var dev/web image i2; var prod/web size fast; release billing v2
				deploy dev`,
			Succeeds: "deliver --unit net",
			Prints:   "==> billing/api",
			Then: `stdout ==> web; live prod/web v1 image=i1 input=v2 size=slow; live prod/billing/api v1 input=v2 size=t1
				status -e prod; omits READY; omits WAIT; stdout web: /terraform/variables/image web: /terraform/variables/size
				omits ¶net:; omits ¶orders/api:`,
		}, {
			Name:     "announces that a setting needs an approval",
			Given:    "unset prod/net spec.terraform.variables.size; push",
			Succeeds: "deliver-blocked --unit net --source-desired-revision last",
			Says:     "will need an approval…the plan destroys or replaces resources",
			Then:     "omits not reviewed; live prod/net v1 size=small; approve; live prod/net v1",
		}},
	}.Run(t)
}

// net has a root of its own in each environment, and both call one module.
func TestOwnRootWaitsWithItsSharedModule(t *testing.T) {
	enginetest.Table{
		Steps: deliverySteps(),
		Given: `both unit net; share net; copy modules/net/main.tf modules/own/main.tf; release own v1; share own
			set prod/net spec.source.path modules/own; set prod spec.policy.promote proven; deploy dev; ship`,
		Rows: []enginetest.Row{{
			Name:      "until the source has run the module",
			Given:     "release shared v2; release own v2; commit Move the zone; push",
			LeavesOut: ship,
			Says: `OMITS net: …"Move the zone", because dev does not run that version of modules/shared/release; ` +
				"that includes the changes to modules/own/release, which only prod uses",
			Allows: "live prod/net v1 linked=v1 shared=v1; deploy dev; ship --unit net; live prod/net v2 linked=v1 shared=v2",
		}},
	}.Run(t)
}

func TestRestoredUnitReadsAnOutputThatIsGone(t *testing.T) {
	enginetest.Table{
		Steps: deliverySteps(),
		Given: stacksOnNet + `; set prod spec.policy.equalInputs carry; deploy dev; deliver; mark good desired/prod
			both var net size north; both set net spec.terraform.observeOutputs [release, size]; replace template /outputs/release /outputs/size
			deploy dev; deliver; rollback -e prod --to ${good} --stack orders --reason errors --converge --yes; lift-hold -e prod`,
		Rows: []enginetest.Row{{
			Name:      "it keeps its value, and stops no other Unit",
			Given:     "set prod/net spec.terraform.observeOutputs [size]; var prod/net size south; push",
			LeavesOut: "deliver --unit net",
			Says:      "WAIT orders/api: its inputs are outdated: net no longer has /outputs/release",
			Then:      "live prod/orders/api v1 input=v1 size=t1; live prod/billing/api v1 input=south size=t1",
			Allows:    "deliver --stack orders; live prod/orders/api v1 input=south size=t1",
		}},
	}.Run(t)
}
