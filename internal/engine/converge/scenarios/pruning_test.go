package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	// withClaim publishes web with a claim and an object without data.
	withClaim = `set dev spec.policy {destroy: data, services: named}; manifests dev/web; release web v1+claim+map; manifests dev/api
		set dev spec.promotionPolicy.minimumEvidence materialized; deploy dev`
	dropClaim   = "release web v2+map; push"
	deletesData = "publishing its manifests deletes data (destroy: data)…destroy claim"
	hasClaim    = "show desired/dev:materialized/web/release; stdout v1+claim+map"
	lostClaim   = "show desired/dev:materialized/web/release; stdout v2+map"
	readsDB     = "spec.materialize {type: helm, releaseName: web, namespace: shop, values: {db: {fromReceipt: {unit: db, pointer: /outputs/release}}}}"
)

func TestPublishingDeletesNoDataWithoutAnApproval(t *testing.T) {
	const approve = "deploy dev --approve ${code}; "
	enginetest.Table{
		Steps: externalSteps,
		Given: withClaim,
		Rows: []enginetest.Row{{
			Name:   "a converge publishes the other Units",
			Given:  "release api v2; " + dropClaim,
			Blocks: "converge -e dev --yes",
			Says:   deletesData,
			Allows: "! converge -e dev --yes; " + hasClaim + "; show desired/dev:materialized/api/release; stdout v2; " + approve + lostClaim,
		}, {
			Name:   "a dependent waits",
			Given:  "unit dev/smoke; set dev/smoke spec.dependsOn [web]; deploy dev; release smoke v2; " + dropClaim,
			Blocks: "converge -e dev --yes",
			Says:   "smoke…web",
			Allows: "live dev/smoke v1; " + approve + "live dev/smoke v2",
		}, {
			Name:   "the observer of the old manifests succeeds",
			Given:  "observe; release web v1+claim+map+more; push; apply -e dev --authored; " + dropClaim,
			Blocks: "converge -e dev --yes",
			Says:   deletesData,
			Allows: approve + lostClaim,
		}, {
			Name:   "the code is for one loss",
			Given:  "release web v1+claim+claim2; deploy dev; release web v2+claim2; push; ! converge -e dev --yes; release web v2; push",
			Blocks: "converge -e dev --yes --approve ${code}",
			Says:   "destroy claim destroy claim2",
			Allows: "release web v3; " + approve + "show desired/dev:materialized/web/release; stdout v3",
		}, {
			Name:    "a rename is refused as a whole",
			Given:   "rename dev/web shop; " + dropClaim,
			Refuses: "converge -e dev --yes",
			Says:    deletesData,
			Allows:  approve + "show desired/dev:materialized/shop/release; stdout v2+map",
		}, {
			Name:    "so is the rename of a dependent",
			Given:   "unit dev/smoke; set dev/smoke spec.dependsOn [web]; deploy dev; rename dev/smoke check; " + dropClaim,
			Refuses: "converge -e dev --yes",
			Says:    deletesData,
			Allows:  approve + lostClaim,
		}, {
			Name:    "apply advises a converge",
			Given:   "release api v2; " + dropClaim,
			Refuses: "apply -e dev --authored",
			Says:    deletesData + "…to approve these losses: gitopsctr converge…--approve web:",
			Allows:  approve + lostClaim,
		}, {
			Name:    "a rollback",
			Given:   "release web v1+claim+claim2+map; deploy dev",
			Refuses: "rollback -e dev --to previous --reason bad --yes",
			Says:    "destroy claim2…--approve, set to web:…needs --converge",
			Allows:  "rollback -e dev --to previous --reason bad --yes --converge --approve ${code}; " + hasClaim,
		}, {
			Name:    "a promotion",
			Given:   "manifests prod/web; set prod spec.policy {destroy: data}; push; promote -e prod --yes; " + dropClaim + "; ! converge -e dev --yes; " + approve,
			Refuses: "promote -e prod --converge --yes",
			Says:    deletesData + "…--approve, set to web:…needs --converge",
			Allows:  "promote -e prod --converge --yes --approve ${code}; show desired/prod:materialized/web/release; stdout v2+map",
		}, {
			Name: "a later level of a promotion stays blocked",
			Given: "unit dev/db; unit prod/db; manifests prod/web; set dev/web " + readsDB + "; set prod/web " + readsDB + `
				set prod spec.policy {destroy: data, changesBy: promotion}; deploy dev; promote -e prod --converge --yes
				release db v2; ` + dropClaim + "; ! converge -e dev --yes; " + approve + "! promote -e prod --converge --yes; live prod/db v2",
			Blocks: "converge -e prod --yes",
			Says:   deletesData,
			Allows: "converge -e prod --yes --approve ${code}; show desired/prod:materialized/web/release; stdout v2+map",
		}, {
			Name:     "an object without data",
			Given:    "release web v2+claim; push",
			Succeeds: "converge -e dev --yes",
			Then:     "show desired/dev:materialized/web/release; stdout v2+claim",
		}, {
			Name:   "that object under destroy: approve",
			Given:  "set dev spec.policy.destroy approve; release web v2+claim; push",
			Blocks: "converge -e dev --yes",
			Says:   "publishing its manifests destroys resources…destroy map",
			Allows: "set dev spec.policy.disposable [map]; deploy dev",
		}, {
			Name:     "destroy: allow",
			Given:    "set dev spec.policy.destroy allow; " + dropClaim,
			Succeeds: "converge -e dev --yes",
			Then:     lostClaim,
		}, {
			Name:     "a proposal",
			Given:    "set dev spec.changeGate pullRequest; " + dropClaim + "; plan -e dev; omits approve",
			Succeeds: "converge -e dev --yes",
			Then:     "merge dev; deploy dev; " + lostClaim,
		}, {
			Name:     "the page of a blocked job",
			Given:    dropClaim,
			Succeeds: "job",
			Prints:   "blocked…To delete that data and deploy `web`…--approve web:",
			Then:     hasClaim,
		}},
	}.Run(t)
}

func TestPreviewsPrintTheCodeOfAPublication(t *testing.T) {
	const (
		needsCode = "deploying these manifests deletes data, so it needs an approval…web:"
		converge  = "deploy dev --approve ${code}; " + lostClaim
		grown     = "release web v1+claim+claim2+map; deploy dev"
		rollback  = "rollback -e dev --to previous --reason bad"
		promoted  = "manifests prod/web; set prod spec.policy {destroy: data}; push; promote -e prod --yes; set dev spec.policy.destroy allow; " +
			dropClaim + "; deploy dev"
		promote = "promote -e prod --converge --yes --approve ${code}; show desired/prod:materialized/web/release; stdout v2+map"
	)
	enginetest.Table{
		Steps: externalSteps,
		Given: withClaim,
		Rows: []enginetest.Row{{
			Name: "a plan", Given: dropClaim,
			Succeeds: "plan -e dev", Says: needsCode, Then: converge,
		}, {
			Name: "a plan with an observer", Given: "observe; " + dropClaim,
			Succeeds: "plan -e dev", Says: needsCode, Then: converge,
		}, {
			Name: "a plan with a new value of a producer", Given: "unit dev/db; set dev/web " + readsDB + "; deploy dev; release db v2; " + dropClaim,
			Succeeds: "plan -e dev", Says: needsCode, Then: converge,
		}, {
			Name: "the page of a plan", Given: dropClaim,
			Succeeds: "job operation=plan", Prints: "[!CAUTION]…`claim`…`approve`, set to `web:", Then: hasClaim,
		}, {
			Name: "a dry run of apply", Given: dropClaim,
			Succeeds: "apply -e dev --authored --dry-run", Says: needsCode, Then: converge,
		}, {
			Name: "the plan of a rollback", Given: grown,
			Succeeds: rollback + " --plan", Says: needsCode, Then: rollback + " --yes --converge --approve ${code}; " + hasClaim,
		}, {
			Name: "a dry run of a rollback", Given: grown,
			Succeeds: rollback + " --dry-run", Says: needsCode, Then: rollback + " --yes --converge --approve ${code}; " + hasClaim,
		}, {
			Name: "the plan of a promotion", Given: promoted,
			Succeeds: "promote -e prod --plan", Prints: "gitopsctr promote…--converge --approve web:", Then: promote,
		}, {
			Name: "a dry run of a promotion", Given: promoted,
			Succeeds: "promote -e prod --dry-run", Says: needsCode, Then: promote,
		}},
	}.Run(t)
}
