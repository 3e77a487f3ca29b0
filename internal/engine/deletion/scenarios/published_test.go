package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestKeepResourcesOfPublishedManifests(t *testing.T) {
	const keep, refusal = "delete unit site -e dev --keep-resources", "the manifests of site would be removed, and their controller may prune … map"
	enginetest.Table{
		Given: "manifests dev/site; release site v1+map; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "an object without a marker",
			Refuses: keep + " --yes",
			Says:    refusal,
			Allows:  "release site v2; deploy dev; " + keep + " --yes; files desired/dev; omits materialized",
		}, {
			Name:    "a dry run",
			Refuses: keep + " --dry-run",
			Says:    refusal,
			Allows:  "release site v2; deploy dev; " + keep + " --dry-run",
		}, {
			Name:    "a marked Unit",
			Given:   "remove dev/site; push; delete unit site -e dev --yes",
			Refuses: keep + " --yes",
			Says:    refusal,
			Allows:  "! " + keep + " --yes; run-printed delete; stderr RESULT PUBLISHED; files desired/dev; omits materialized",
		}},
	}.Run(t)
}

func TestHandOverAStackWithPublishedManifests(t *testing.T) {
	const (
		unit = "set template spec.unitTemplates.site {apiVersion: unit.gitopsctr.io/v1, kind: KubernetesManifests, " +
			"spec: {source: {path: modules/site}, materialize: {type: plain}, delivery: {mode: external}}}"
		keep    = "delete stack shop -e dev --keep-resources --yes"
		mark    = "delete unit shop/site -e dev --yes"
		confirm = mark + " --torn-down-by-hand"
		kept    = "deploy dev; live dev/shop/api v1; live dev/shop/web v1 input=v1; files desired/dev; omits materialized; omits ¶units/shop"
		removal = "remove dev/shop; push"
	)
	enginetest.Table{
		Given: "manifests dev/site; remove dev/site; release site v1+map; stack dev/shop; " + unit + "; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "the printed commands",
			Given:   removal,
			Refuses: keep,
			Says:    "--name shop/site --uid ${uid dev/shop/site} … --name shop/site --uid ${uid dev/shop/site} --torn-down-by-hand",
			Allows:  mark + "; " + confirm + "; " + keep + "; " + kept,
		}, {
			Name:    "without a mark",
			Given:   removal,
			Refuses: confirm,
			Says:    "is not marked for deletion",
			Allows:  mark + "; deploy dev; " + confirm + "; " + keep + "; " + kept,
		}, {
			Name:     "another Unit depends on it",
			Given:    "set template spec.unitTemplates.web.dependsOn [site]; deploy dev; " + removal + "; " + mark,
			Succeeds: confirm,
			Then:     keep + "; " + kept,
		}, {
			Name:     "the Stack still has its document",
			Succeeds: mark,
			Says:     "still defines shop/site",
			Then:     confirm + "; deploy dev; show desired/dev:materialized/shop/site/release; live dev/shop/api v1",
		}, {
			Name:     "behind a change gate",
			Given:    "gate dev; " + removal,
			Succeeds: mark,
			Then:     "! " + confirm + "; " + mark + "; accept dev; " + confirm + "; " + keep + "; accept dev; " + kept,
		}, {
			Name:    "a Unit with a teardown",
			Refuses: "delete unit shop/api -e dev --yes",
			Says:    "belongs to the Stack shop",
			Allows:  mark + "; " + mark + " --cancel; deploy dev; ran none; show desired/dev:materialized/shop/site/release",
		}},
	}.Run(t)
}
