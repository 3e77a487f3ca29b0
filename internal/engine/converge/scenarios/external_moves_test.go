package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestAGiverIsNotPublishedWithoutItsReceiver(t *testing.T) {
	const (
		move    = "release web v2; release jobs v2+worker; push"
		broken  = "release web v2; release jobs invalid; write modules/jobs/new.yaml name: worker; push"
		unmoved = "published dev/web v1+worker; published dev/jobs v1"
		moved   = "published dev/web v2; published dev/jobs v2+worker"
		fixed   = "release jobs v2+worker; deploy dev; " + moved
		cycle   = "set dev/migrate spec.dependsOn [web]; set dev/jobs spec.dependsOn [migrate]; release migrate v2; "
		reads   = "set dev/jobs spec.materialize {type: helm, releaseName: jobs, namespace: shop, " +
			"values: {schema: {fromReceipt: {unit: migrate, pointer: /outputs/release}}}}; release migrate v2; "
		hold     = "hold -e dev --unit jobs --reason test; "
		leftOut  = "Deployment worker may move to jobs, which this run leaves out"
		plan     = "plan -e dev --source-revision HEAD"
		rollback = "rollback -e dev --to ${good} --reason test --converge --yes"
	)
	enginetest.Table{
		Steps: orderSteps(),
		Given: `inventories; unit dev/migrate; manifests dev/web; manifests dev/jobs; release web v1+worker; release jobs v1
			deploy dev; mark good desired/dev`,
		Rows: []enginetest.Row{{
			Name: "the receiver cannot be rendered", Given: broken,
			Blocks: convergeDev, Says: "Deployment worker may move to jobs, which fails", Then: unmoved, Allows: fixed,
		}, {
			Name: "and depends on the giver", Given: "set dev/jobs spec.dependsOn [web]; " + broken,
			Blocks: convergeDev, Says: "the release is invalid", Then: unmoved, Allows: fixed,
		}, {
			Name: "and waits for a value", Given: reads + broken + "; ! " + convergeDev + "; live dev/migrate v2",
			Blocks: convergeDev, Says: "Deployment worker may move to jobs", Then: unmoved, Allows: fixed,
		}, {
			Name: "and builds the name from parts",
			Given: "release web v1+shop-mail-worker; deploy dev; release web v2; release jobs invalid; write modules/jobs/values.yaml {a: shop, b: mail}\n" +
				"write modules/jobs/new.yaml name: {{ .Values.a }}-{{ .Values.b }}-worker; push",
			Blocks: convergeDev, Says: "Deployment shop-mail-worker may move to jobs", Then: "published dev/web v1+shop-mail-worker", Allows: fixed,
		}, {
			Name: "the receiver is not selected", Given: move,
			Blocks: convergeDev + " --unit web", Says: leftOut + "…both in one run", Then: unmoved,
			Allows: convergeDev + " --unit web --unit jobs; " + moved,
		}, {
			Name: "so it goes first", Given: move,
			Refuses: plan + " --unit web", Says: leftOut,
			Allows: convergeDev + " --unit jobs; " + convergeDev + " --unit web; " + moved,
		}, {
			Name: "it is new", Given: "release web v2; manifests dev/mail; release mail v1+worker; push",
			Blocks: convergeDev + " --unit web", Says: "Deployment worker may move to mail", Then: unmoved,
			Allows: convergeDev + "; published dev/web v2; published dev/mail v1+worker",
		}, {
			Name: "it is on hold", Given: hold + move,
			Blocks: convergeDev, Says: leftOut + "…lift its hold", Then: unmoved,
			Allows: "lift-hold -e dev; " + convergeDev + "; " + moved,
		}, {
			Name:     "a held Unit that had the name before",
			Given:    "write modules/jobs/old.yaml host: worker; deploy dev; " + hold + "release web v2; release jobs v2; push",
			Succeeds: convergeDev + " --unit web", Then: "published dev/web v2; published dev/jobs v1",
		}, {
			Name: "an unselected Unit whose producer has that name",
			Given: "unit dev/worker; set dev/jobs spec.materialize {type: helm, releaseName: jobs, namespace: shop, " +
				"values: {tag: {fromReceipt: {unit: worker, pointer: /outputs/release}}}}; deploy dev; release web v2; release jobs v2; push",
			Succeeds: convergeDev + " --unit web", Then: "published dev/web v2; published dev/jobs v1",
		}, {
			Name: "an unselected Unit without the name", Given: "release web v2; release jobs v2; push",
			Succeeds: convergeDev + " --unit web", Then: "published dev/web v2; published dev/jobs v1",
		}, {
			Name: "the receiver is not promoted",
			Given: "manifests prod/web; manifests prod/jobs; release web v1+worker; set dev spec.promotionPolicy.minimumEvidence materialized; " +
				"set prod spec.policy.promote proven; ship; " + move + "; deploy dev",
			Blocks: "promote -e prod --converge --yes --unit web", Says: leftOut, Then: "published prod/web v1+worker",
			Allows: "promote -e prod --converge --yes; published prod/web v2; published prod/jobs v2+worker",
		}, {
			Name: "the run is gated", Given: "gate dev; " + move,
			Blocks: convergeDev + " --unit web", Says: leftOut, Then: unmoved,
			Allows: convergeDev + "; accept dev; " + moved,
		}, {
			Name: "a broken Unit that does not name the object", Given: "release web v2; release jobs invalid; push",
			Blocks: convergeDev, Says: "the release is invalid", Then: "published dev/web v2", Allows: fixed,
		}, {
			Name: "the receiver needs an approval", Given: "release jobs v1+claim; deploy dev; " + move,
			Blocks: convergeDev, Says: "deletes data", Then: "published dev/web v1+worker",
			Allows: convergeDev + " --approve ${code}; " + moved,
		}, {
			Name: "a plan predicts that the giver fails", Given: cycle + move,
			Refuses: plan, Says: "Deployment worker moves to jobs, which waits for the deployment of this Unit",
			Allows: "unset dev/migrate spec.dependsOn; push; " + plan + "; omits waits",
		}, {
			Name: "a rollback of the receiver alone", Given: move + "; deploy dev",
			Refuses: rollback + " --unit jobs", Says: "Deployment worker…has moved from web",
			Allows: "run-printed rollback --yes; " + unmoved,
		}, {
			Name:    "after its giver was deleted",
			Given:   move + "; deploy dev; remove dev/web; push; delete unit web -e dev --yes; delete unit web -e dev --torn-down-by-hand --yes",
			Refuses: rollback + " --unit jobs", Says: "Deployment worker…has moved from web",
			Allows: "run-printed rollback --yes; " + unmoved,
		}, {
			Name: "a rollback of the giver alone", Given: move + "; deploy dev",
			Succeeds: rollback + " --unit web", Then: "published dev/web v1+worker; published dev/jobs v2+worker",
		}, {
			Name: "a rollback of an object that both Units have", Given: "release jobs v2+worker; deploy dev",
			Succeeds: rollback + " --unit jobs", Then: unmoved,
		}},
	}.Run(t)
}

func TestDelayedManifestsAreNoUnpromotedSettings(t *testing.T) {
	enginetest.Table{
		Steps: orderSteps(),
		Given: `unit dev/migrate; unit prod/migrate; manifests dev/web; manifests prod/web; set prod/web spec.dependsOn [migrate]
			set dev spec.promotionPolicy.minimumEvidence materialized; set prod spec.policy.promote proven; ship; ` + releaseBoth,
		Rows: []enginetest.Row{{
			Name: "a hotfix", Given: "! promote -e prod --converge --yes --hotfix main --unit web --unit migrate",
			Blocks: "converge -e prod --yes", Says: "unproven", Then: "omits edited settings",
			Allows: "converge -e prod --yes --approve ${code}; published prod/web v2",
		}, {
			Name: "a release", Given: "deploy dev; promote -e prod; break prod/migrate",
			Blocks: "converge -e prod --yes", Says: "migrate", Then: "omits edited settings",
			Allows: "mend prod/migrate; set prod/web spec.timeout 5m; push; converge -e prod --yes; prints edited settings of web",
		}},
	}.Run(t)
}

func TestAHoldStopsDelayedManifests(t *testing.T) {
	const (
		direct = "unit dev/migrate; manifests dev/web; set dev/web spec.dependsOn [migrate]; "
		prod   = "unit prod/migrate; manifests prod/web; set prod/web spec.dependsOn [migrate]; " +
			"set dev spec.promotionPolicy.minimumEvidence materialized; set prod spec.policy.promote proven; "
	)
	enginetest.Table{
		Steps: orderSteps(),
		Rows: []enginetest.Row{{
			Name: "a push", Given: direct + "deploy dev; " + releaseBoth + "; apply -e dev --authored; hold -e dev --unit web --reason test",
			LeavesOut: "job", Prints: "a hold stops", Then: "live dev/migrate v2; published dev/web v1; " + deployBranch + "; published dev/web v1",
			Allows: "lift-hold -e dev; " + deployBranch + "; published dev/web v2",
		}, {
			Name: "a promotion", Given: direct + prod + "ship; " + releaseBoth + "; deploy dev; promote -e prod; hold -e prod --unit web --reason test",
			LeavesOut: "converge -e prod --yes", Says: "a hold stops its manifests", Then: "live prod/migrate v2; published prod/web v1",
			Allows: "lift-hold -e prod; converge -e prod --yes; published prod/web v2",
		}},
	}.Run(t)
}
