package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestConsumersFollowARolledBackProducer(t *testing.T) {
	enginetest.Table{
		// The second release has another zone, and a new output that billing reads.
		Given: `neighbours dev; neighbours prod; set prod spec.policy {promote: proven, reviewedPlan: require}; ship
			mark good desired/dev; mark good-prod desired/prod; release net z2; release orders v2; release web v2
			offer-size dev/net; offer-size prod/net; read-size dev/billing; read-size prod/billing; ship`,
		Rows: []enginetest.Row{{
			Name:     "they keep their releases and an output that is gone, and need neither a review nor a hold",
			Succeeds: "rollback -e prod --to ${good-prod} --reason bad --unit net --converge --yes",
			Says:     "no run applies documents that change net until",
			Then: `stderr billing/app: this Unit keeps … net no longer has /outputs/size; stderr RESULT CLEAN
				live prod/net z1 size=d1; live prod/billing/app v1 input=z1 size=d1; live prod/orders/app v2 input=z1
				live prod/web v2 input=z1
				status -e prod; stdout no longer has /outputs/size`,
		}, {
			Name: "an edit of a consumer still needs its review",
			Given: `rollback -e prod --to ${good-prod} --reason bad --unit net --converge --yes; release web v3; deploy dev
				promote -e prod --unit web`,
			Blocks: "converge -e prod --yes",
			Says:   "not reviewed",
			Allows: "plan -e prod --out ${dir}/plan.json; deploy prod --reviewed ${dir}/plan.json; live prod/web v3 input=z1",
		}, {
			Name:     "the missing output stops no later push",
			Succeeds: "rollback -e dev --to ${good} --reason bad --unit net --converge --yes",
			Says:     "RESULT CLEAN",
			Then: `live dev/billing/app v1 input=z1 size=d1; live dev/orders/app v2 input=z1; live dev/web v2 input=z1
				release billing v4; deploy dev; live dev/billing/app v4 input=z1 size=d1; live dev/net z1 size=d1`,
		}, {
			Name:      "a service that never had the output is left out with its producer",
			Given:     "rollback -e dev --to ${good} --reason bad --unit net --converge --yes; read-size dev/orders; push",
			LeavesOut: "converge -e dev --yes",
			Says:      "orders is left out: orders/app needs the new version of net",
			Then:      "live dev/orders/app v2 input=z1",
			Allows:    "deploy dev --lift-hold; live dev/orders/app v2 input=z2 size=d1",
		}, {
			Name:     "they follow during a freeze, and the run ends",
			Given:    "hold -e prod --reason freeze",
			Succeeds: "rollback -e prod --to ${good-prod} --reason bad --unit net --converge --yes",
			Says:     "RESULT CLEAN",
			Then: `live prod/net z1 size=d1; live prod/billing/app v1 input=z1 size=d1; live prod/orders/app v2 input=z1
				live prod/web v2 input=z1`,
		}, {
			Name: "behind a gate, each level of consumers follows in a candidate of its own",
			Given: `set dev spec {changeGate: pullRequest, policy: {reviewedPlan: require}}; push
				rollback -e dev --to ${good} --reason bad --unit net; accept dev
				deploy dev --authored=false; accept dev; deploy dev --authored=false; accept dev`,
			Succeeds: "converge -e dev --authored=false --yes",
			Says:     "RESULT CLEAN",
			Then: `live dev/net z1 size=d1; live dev/billing/app v1 input=z1 size=d1; live dev/orders/app v2 input=z1
				live dev/web v2 input=z1`,
		}},
	}.Run(t)
}

func TestOutputThatARollbackRemoves(t *testing.T) {
	enginetest.Table{
		Given: `neighbours dev; neighbours prod; remove dev/web prod/web; set prod spec.policy.promote proven; ship
			mark good desired/dev; mark good-prod desired/prod
			offer-size dev/net; offer-size prod/net; read-size dev/billing; read-size prod/billing; ship
			rollback -e prod --to ${good-prod} --reason bad --unit net --converge --yes`,
		Rows: []enginetest.Row{{
			Name:     "its consumer can still change a setting",
			Given:    "set prod/billing spec.overrides.app.terraform.variables.input z9; push",
			Succeeds: "promote -e prod --stack billing --source-desired-revision last --converge --yes",
			Then:     "live prod/billing/app v1 input=z9 size=d1",
		}, {
			Name:     "a lift does not bring it back, and other services are released",
			Given:    "rollback -e dev --to ${good} --reason bad --unit net --converge --yes; lift-hold -e dev; lift-hold -e prod",
			Succeeds: "converge -e prod --yes",
			Says:     "billing/app: …net no longer has /outputs/size",
			Then: `release orders v2; deploy dev --stack orders; promote -e prod --stack orders --converge --yes
				live prod/orders/app v2 input=z1; live prod/billing/app v1 input=z1 size=d1
				deploy dev; promote -e prod --lift-hold --converge --yes; stderr RESULT CLEAN`,
		}, {
			Name:   "documents that do not fit together are still an error",
			Given:  "set dev/net spec.terraform.observeOutputs [release]; push",
			Blocks: "converge -e dev --yes",
			Says:   "/outputs/size",
			Allows: "offer-size dev/net; deploy dev; stderr RESULT CLEAN",
		}},
	}.Run(t)
}

func TestConsumerThatFollowsARollback(t *testing.T) {
	enginetest.Table{
		// The empty value of the first release destroys a resource of server.
		Given: `echo dev/net; echo dev/relay; set dev/relay spec.inputs.VALUE {fromReceipt: {unit: net, pointer: /outputs/value}}
			unit dev/server; var dev/server size {fromReceipt: {unit: relay, pointer: /outputs/value}}; deploy dev; mark good desired/dev
			set dev/net spec.inputs.VALUE big; deploy dev; set dev spec.policy {reviewedPlan: require, destroy: approve}; push`,
		Rows: []enginetest.Row{{
			Name:   "needs no review, but an approval to destroy",
			Given:  "! rollback -e dev --to ${good} --reason bad --unit net --converge --yes; omits not reviewed; stderr SUCCEEDED: relay",
			Blocks: "rollback -e dev --to ${good} --reason bad --unit net --converge --yes",
			Says:   "server: blocked: the plan destroys or replaces",
			Then:   "omits not reviewed; live dev/server v1 size=big",
			Allows: "rollback -e dev --to ${good} --reason bad --unit net --converge --yes --approve ${code}; live dev/server v1 size=",
		}},
	}.Run(t)
}

func TestRollbackBesideAFailedProducer(t *testing.T) {
	enginetest.Table{
		// dev runs z2 of net, and prod still runs z1.
		Given: `neighbours dev; neighbours prod; set prod spec.policy.promote proven; ship; mark good desired/dev
			mark good-prod desired/prod
			release billing v2; release orders v2; release web v2; ship; release net z2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "it does not wait for that producer",
			Given:    "break prod/net; ! promote -e prod --converge --yes",
			Succeeds: "rollback -e prod --to ${good-prod} --reason bad --stack billing --converge --yes",
			Says:     "billing/app: this Unit does not wait for net…RESULT CLEAN",
			Then: `live prod/billing/app v1 input=z1; live prod/net z1 size=d1; live prod/orders/app v2 input=z1
				live prod/web v2 input=z1`,
		}, {
			Name: "a converge of all Units deploys it although the producer fails again, and later brings the new value",
			Given: `break prod/net; ! promote -e prod --converge --yes
				rollback -e prod --to ${good-prod} --reason bad --unit web,orders --yes
				! converge -e prod --yes; live prod/orders/app v1 input=z1; live prod/web v1 input=z1; mend prod/net`,
			Succeeds: "converge -e prod --yes",
			Then:     "live prod/net z2 size=d1; live prod/orders/app v1 input=z2; live prod/web v1 input=z2",
		}, {
			Name: "a job does not wait for a blocked producer",
			Given: `promote -e prod --yes; ! converge -e prod --plan-check false --yes
				job operation=rollback environment=prod services=billing rollback-revision=${good-prod} reason=bad
				live prod/billing/app v1 input=z1; live prod/net z1 size=d1`,
			Succeeds: "converge -e prod --yes",
			Then:     "live prod/billing/app v1 input=z2; live prod/net z2 size=d1",
		}, {
			Name: "a restored value that is no longer live is reported before the only question",
			Given: `unchanged terminal n ! rollback -e dev --to ${good} --reason bad --stack orders --converge
				stdout orders/app: …net has changed /outputs/release…web…[y/N]
				terminal y rollback -e dev --to ${good} --reason bad --stack orders --converge`,
			Succeeds: "status -e dev",
			Then:     "live dev/orders/app v1 input=z1; live dev/web v2 input=z1",
		}},
	}.Run(t)
}

func TestRolledBackServiceTakesNewValues(t *testing.T) {
	enginetest.Table{
		Given: `neighbours dev; neighbours prod; set prod spec.policy {promote: proven, reviewedPlan: require}; ship
			mark good desired/dev; mark good-prod desired/prod; release billing v2; release web v2; ship`,
		Rows: []enginetest.Row{{
			Name: "it keeps its release and its hold, and also follows the rollback of the value",
			Given: `rollback -e prod --to ${good-prod} --reason bad --unit billing,web --converge --yes
				rollback -e dev --to ${good} --reason bad --unit billing,web --converge --yes
				release net z2; deploy dev; live dev/billing/app v1 input=z2; live dev/orders/app v1 input=z2; live dev/web v1 input=z2`,
			Succeeds: "promote -e prod --unit net --converge --yes",
			Then: `omits needs no review; live prod/billing/app v1 input=z2; live prod/orders/app v1 input=z2
				live prod/web v1 input=z2
				status -e prod; stdout HELD billing/app; rollback -e prod --to ${good-prod} --reason bad --unit net --converge --yes
				live prod/billing/app v1 input=z1; live prod/orders/app v1 input=z1; live prod/web v1 input=z1`,
		}, {
			Name:     "a failed deployment of the producer does not stop its rollback",
			Given:    "release net z2; push; break dev/net; ! converge -e dev --yes",
			Succeeds: "rollback -e dev --to ${good} --reason bad --unit billing,web --converge --yes",
			Says:     "RESULT CLEAN",
			Then: `live dev/billing/app v1 input=z1; live dev/web v1 input=z1; lift-hold -e dev; ! converge -e dev --yes; mend dev/net
				rollback -e dev --to ${good} --reason bad --unit net --converge --yes; stderr RESULT CLEAN`,
		}},
	}.Run(t)
}
