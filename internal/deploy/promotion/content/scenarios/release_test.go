package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestReleaseNeedsProof(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: services,
		Rows: []enginetest.Row{{
			Name:    "a consumer has failed with the new value of a producer",
			Given:   "release net z2; push; break dev/web; ! converge -e dev --yes",
			Refuses: "promote -e prod --stack orders --unit net --plan",
			Says:    "dev is not clean at…: web (",
			Allows: `mend dev/web; deploy dev; deliver --stack orders --unit net; live prod/web v1 image=i1 input=z2 size=small
				release web v2; release orders-app v2; push; break dev/web; ! converge -e dev --yes; deliver --stack orders
				live prod/orders/app v2 disk=t1 input=z2 size=1; live prod/web v1 image=i1 input=z2 size=small`,
		}, {
			Name: "a rollback has pinned the earlier value of a consumer",
			Given: `mark good desired/dev; release net z2; deploy dev; rollback -e dev --to ${good} --unit web --reason errors
				deploy dev --authored=false`,
			Refuses: "promote -e prod --stack orders --unit net --plan",
			Says:    "web (wait: it has not run since net has changed /outputs/release)",
			Allows: `promote -e prod --plan; prints net is left out
				deploy dev --lift-hold; deliver --stack orders --unit net; live prod/web v1 image=i1 input=z2 size=small`,
		}, {
			Name: "a test of the Unit has failed",
			Given: `unit dev/smoke; set dev/smoke spec.rerunAfter [web]; release web v2; release orders-app v2; push; break dev/smoke
				! converge -e dev --yes`,
			Refuses: "promote -e prod --unit web",
			Says:    "dev is not clean at…: smoke (",
			Allows:  "deliver --stack orders; live prod/orders/app v2 disk=t1 input=z1 size=1",
		}, {
			Name:    "a producer that only the source has is not clean",
			Given:   "unit dev/db; deploy dev; set dev/web spec.dependsOn [db]; deploy dev; release db v2; push; apply -e dev --authored",
			Refuses: "promote -e prod --unit web",
			Says:    "dev is not clean at…: db (",
			Allows:  "promote -e prod --stack orders; deploy dev; promote -e prod --unit web",
		}},
	}.Run(t)
}

func TestUnitThatCannotBeReleased(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: services,
		Rows: []enginetest.Row{{
			Name:    "an unknown name",
			Refuses: "promote -e prod --unit order",
			Says:    `the documents of prod have no Unit or Stack "order" choose from: billing, orders, `,
			Allows:  "promote -e prod --unit orders",
		}, {
			Name:    "a Unit that is named as a Stack",
			Refuses: "promote -e prod --stack web",
			Says:    `the documents of prod have no Stack "web"`,
			Allows:  "promote -e prod --unit web",
		}, {
			Name:    "it is named, and the source has not deployed it",
			Given:   "unit dev/mail; unit prod/mail; push",
			Refuses: "promote -e prod --unit mail",
			Says:    "mail cannot be promoted: dev has not deployed mail as its documents define it",
			Allows:  "deploy dev; deliver --unit mail; live prod/mail v1",
		}, {
			Name:      "it needs a Unit that is skipped",
			Given:     "unit dev/mail; unit prod/mail; unit prod/report mail; push",
			LeavesOut: "deliver",
			Says:      "SKIPS report is not promoted: it needs mail, which is not promoted",
			Allows:    "live prod/mail none; live prod/report none; deploy dev; deliver; live prod/report v1 input=v1",
		}, {
			Name:    "it takes a value from a Unit that the source has not deployed",
			Given:   "unit dev/mail; var dev/mail size 3; var prod/web size {fromPromotion: {unit: mail}}; push",
			Refuses: "promote -e prod --unit web",
			Says:    "web cannot be promoted: dev has not deployed mail as its documents define it",
			Allows:  "deploy dev; deliver --unit web; live prod/web v1 image=i1 input=z1 size=3",
		}, {
			Name:    "the documents of the source cannot be read",
			Given:   "unit prod/mail; set dev/orders spec.template missing; push",
			Refuses: "promote -e prod --unit mail",
			Says:    "the documents of dev cannot be read to find its counterpart",
			Allows:  "set dev/orders spec.template service; push; deliver --unit mail; live prod/mail v1",
		}, {
			Name: "the proven commit lacks an input that both environments name",
			Given: `release web v2; write limits/burst high; set prod/web spec.source.extraInputs [limits/prod, limits/burst]
				set dev/web spec.source.extraInputs [limits/burst]; push`,
			Refuses: "promote -e prod --unit web",
			Says:    "web cannot be promoted: dev runs commit…, which does not have all of its inputs",
			Allows: `unset dev/web spec.source.extraInputs; push; deliver --unit web; live prod/web v1 image=i1 input=z1 size=small
				deploy dev; deliver --unit web; live prod/web v2 image=i1 input=z1 size=small`,
		}},
	}.Run(t)
}

func TestTextOfSharedTemplate(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: services,
		Rows: []enginetest.Row{{
			Name:      "an edit goes to one Stack first, and the other still takes new values",
			Given:     "replace template t1 t2; deploy dev",
			LeavesOut: "deliver --stack orders",
			Says:      "OMITS billing: the text of the template service stays as it is",
			Allows: `live prod/orders/app v1 disk=t2 input=z1 size=1; live prod/billing/app v1 disk=t1 input=z1 size=1
				release net z2; deploy dev; deliver --unit net
				live prod/orders/app v1 disk=t2 input=z2 size=1; live prod/billing/app v1 disk=t1 input=z2 size=1; deliver
				live prod/orders/app v1 disk=t2 input=z2 size=1; live prod/orders/worker v1 disk=t2 input=z2 size=1
				live prod/billing/app v1 disk=t2 input=z2 size=1; live prod/billing/worker v1 disk=t2 input=z2 size=1`,
		}, {
			Name:    "a new Unit would reach a Stack that is left out",
			Given:   "add-job; deploy dev",
			Refuses: "promote -e prod --stack orders --plan",
			Says:    "would also change 1 Stack that this promotion leaves out: billing",
			Allows:  "deliver --stack orders,billing; live prod/billing/job z1",
		}, {
			Name:    "a copy of the template releases one Stack, and recreates nothing",
			Given:   "hold -e prod --stack billing --reason errors; add-job; deploy dev",
			Refuses: "promote -e prod --stack orders --plan",
			Says:    "use a copy of the template under another name",
			Allows: `copy template deployment/stack-templates/next.yaml; set deployment/stack-templates/next.yaml metadata.name next
				set dev/orders spec.template next; set prod/orders spec.template next; deploy dev
				deliver --stack orders; ran prod/orders/job; live prod/billing/job none`,
		}, {
			Name:    "a hotfix does not need the new text",
			Given:   "add-job; deploy dev; checkout fix released; release orders-app fixed; finish Fix",
			Refuses: "promote -e prod --stack orders --plan",
			Says:    "ship a hotfix",
			Allows: `deliver-blocked --stack orders --hotfix fix; converge -e prod --yes --approve ${code}
				live prod/orders/app fixed disk=t1 input=z1 size=1; live prod/orders/job none`,
		}, {
			Name:    "a waiting Unit that is left out would get the new text",
			Given:   "release net z2; deploy dev; promote -e prod; replace template t1 t2; deploy dev",
			Refuses: "promote -e prod --stack orders",
			Says:    "billing/app waits for its producers, and would then get the new text of the template service",
			Allows:  "deliver --stack orders,billing --unit net; live prod/billing/app v1 disk=t2 input=z2 size=1",
		}, {
			Name: "a Stack does not fit the text that the source runs",
			Given: `replace template directory folder; set prod/orders spec.parameters.folder orders; push
				! promote -e prod --stack orders; stderr the Stack orders cannot be promoted`,
			LeavesOut: "promote -e prod",
			Says:      "SKIPS orders is not promoted: it does not fit the text of the template service that dev runs",
			Allows:    "deploy dev; deliver; omits SKIPS",
		}, {
			Name: "the source has rolled a Stack back to another text",
			Given: `mark good desired/dev; replace template t1 t2; deploy dev
				rollback -e dev --to ${good} --stack billing --reason errors --converge --yes; lift-hold -e dev`,
			LeavesOut: "deliver",
			Says:      "SKIPS billing is not promoted: dev runs it with another text of the template service",
			Allows: `live prod/orders/app v1 disk=t2 input=z1 size=1; live prod/billing/app v1 disk=t1 input=z1 size=1
				deliver --stack billing; live prod/billing/app v1 disk=t1 input=z1 size=1`,
		}, {
			Name: "all Stacks of a template wait for the one that its new Unit does not fit",
			Given: `mark good desired/dev; replace template t1 t2; add-job; release web v2; deploy dev
				rollback -e dev --to ${good} --unit billing/app --reason slow --converge --yes`,
			LeavesOut: "deliver",
			Prints:    "¶…orders is left out: …cannot be applied without billing",
			Allows: `live prod/web v2 image=i1 input=z1 size=small
				live prod/orders/app v1 disk=t1 input=z1 size=1; live prod/orders/worker v1 disk=t1 input=z1 size=1
				live prod/billing/app v1 disk=t1 input=z1 size=1; live prod/billing/worker v1 disk=t1 input=z1 size=1`,
		}, {
			Name:     "the source has changed a parameter",
			Given:    "set dev/orders spec.parameters.replicas 4; deploy dev",
			Succeeds: "deliver",
			Says:     "IGNORES the promotion does not bring a changed parameter of orders: dev has changed the parameter replicas to 4, and prod keeps its own value",
			Then:     "live prod/orders/app v1 disk=t1 input=z1 size=1; deliver; omits IGNORES",
		}},
	}.Run(t)
}

func TestServiceTakesItsProducerAsItIs(t *testing.T) {
	hosttest.Long(t)
	enginetest.Table{
		Steps: serviceSteps,
		Given: services + "; push",
		Rows: []enginetest.Row{{
			Name:      "the source runs another version",
			Given:     "release net z2; release orders-app v2; deploy dev",
			LeavesOut: "deliver --stack orders",
			Says:      "DIFFERS net: prod keeps its version, and dev runs orders/app",
			Allows:    "live prod/orders/app v2 disk=t1 input=z1 size=1; deliver --unit net; deliver --stack orders; omits DIFFERS",
		}, {
			Name: "it lacks an output",
			Given: `var dev/net size 2; set dev/net spec.terraform.observeOutputs [release, size]
				var prod/net size 2; set prod/net spec.terraform.observeOutputs [release, size]
				set prod/orders spec.overrides.app.terraform.variables.size {fromReceipt: {unit: net, pointer: /outputs/size}}; deploy dev`,
			Refuses: "promote -e prod --stack orders",
			Says:    "orders/app reads /outputs/size of net, which the version in prod lacks add --unit net",
			Allows:  "deliver --stack orders --unit net; live prod/orders/app v1 disk=t1 input=z1 size=2",
		}, {
			Name:    "a new one is held",
			Given:   "unit dev/db; unit prod/db; set prod/orders spec.overrides.app.dependsOn [db]; deploy dev; hold -e prod --reason freeze",
			Refuses: "promote -e prod --stack orders --lift-hold",
			Says:    "orders cannot be promoted: db must be promoted with it",
			Allows:  "deliver --stack orders --unit db --lift-hold; live prod/db v1",
		}},
	}.Run(t)
}
