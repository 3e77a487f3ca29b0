package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The simulated rebuild of v1 is v1-rebuilt. Only an environment that copies it, or rebuilds, gets that release.
const (
	rebuildInDev = "reconcile -e dev --unit api --rebuild --yes; deploy dev"
	bringsImage  = "¶BRINGS api: registry.invalid/v1-rebuilt@sha256:"
	keepsImage   = "deploy prod; live prod/app v1 image=v1"
	takesImage   = "deploy prod; live prod/app v1 image=v1-rebuilt"
)

func TestPromotedUnitGetsTheTestedImage(t *testing.T) {
	const (
		advice   = "api does not get the image that dev ran…copy: {fromPromotion: {unit: api, artifact: containers, pointer: /images/main/uri}}"
		base     = "{fromArtifact: {unit: base, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/uri}}"
		prepares = "set dev/api spec.prepare ['true']; set prod/api spec.prepare ['true']; deploy dev; "
	)
	enginetest.Table{
		Steps: adviceSteps(),
		Given: "set prod spec.policy.promote proven; both unit app; both image api app; replace prod/api registry.invalid prod.invalid; deploy dev",
		Rows: []enginetest.Row{
			{Name: "with the same build", Given: rebuildInDev, Succeeds: "promote -e prod", Says: bringsImage, Then: takesImage},
			{Name: "without the policy", Given: "unset prod spec.policy; push; " + rebuildInDev, Succeeds: "roll-out", Then: takesImage},
			{Name: "from a reviewed plan", Given: rebuildInDev, Succeeds: "plan-promotion", Prints: bringsImage,
				Then: "promote -e prod --reviewed plan.json; " + takesImage},
			{Name: "behind a gate", Given: "gate prod; " + rebuildInDev, Succeeds: "promote -e prod",
				Then: "accept prod; show desired/prod:units/api.yaml; prints testedImage: registry.invalid/v1-rebuilt@"},
			{Name: "after it has waited for its repository",
				Given: "both unit registry; set prod/api spec.publish.targets.main.repository {fromReceipt: {unit: registry, pointer: /outputs/release}}\n" +
					"deploy dev; " + rebuildInDev, Succeeds: "promote -e prod", Says: bringsImage, Then: takesImage},
			{Name: "on a copied base",
				Given: "both image base; set dev/api spec.build.args.BASE " + base + "; set prod/api spec.build.args.BASE " +
					base + "; deploy dev; " + rebuildInDev, Succeeds: "promote -e prod", Says: bringsImage, Then: takesImage},
			{Name: "by a converge between promotions", Given: "unset prod spec.policy; push; roll-out; release api v2; deploy dev; " + rebuildInDev,
				Succeeds: "deploy prod --authored", Then: "live prod/app v1 image=v2-rebuilt"},
			{Name: "not with an argument of its own", Given: "set prod/api spec.build.args.STAGE prod; push; " + rebuildInDev, Succeeds: "promote -e prod",
				Then: "omits BRINGS api: registry; omits copy:; " + keepsImage},
			{Name: "not with prepare", Given: prepares + rebuildInDev, Succeeds: "promote -e prod", Says: advice,
				Then: keepsImage + "; promote -e prod; omits copy:"},
			{Name: "not with files that dev has not built", Given: "set prod spec.policy.promote head; " + rebuildInDev + "; release api v2; push",
				Succeeds: "roll-out", Then: "live prod/app v1 image=v2"},
		},
	}.Run(t)
}

func TestReleaseTakesARebuiltImage(t *testing.T) {
	const hotfixOfApp = "checkout fix main; release app v2; commit; branch fix HEAD; checkout main"
	enginetest.Table{
		Steps: adviceSteps(),
		Given: "set prod spec.policy.promote proven; both unit app; both image api app; both unit other; deploy dev; roll-out",
		Rows: []enginetest.Row{
			{Name: "of the same code", Given: rebuildInDev, Succeeds: "promote -e prod", Says: bringsImage, Then: takesImage + "; promote -e prod; omits BRINGS; deploy prod; ran none"},
			{Name: "and its plan says so", Given: rebuildInDev, Succeeds: "promote -e prod --unit app --plan", Prints: bringsImage},
			{Name: "and so does status", Given: rebuildInDev, Succeeds: "status", Prints: "would bring:…api: …v1-rebuilt@"},
			{Name: "and its page", Given: rebuildInDev, Succeeds: "page operation=promote from-environment=dev to-environment=prod",
				Prints: "registry.invalid/v1-rebuilt@sha256:"},
			{Name: "without the policy", Given: "unset prod spec.policy; push; " + rebuildInDev, Succeeds: "roll-out", Then: takesImage},
			{Name: "behind a gate", Given: "gate prod; " + rebuildInDev, Succeeds: "promote -e prod",
				Then: "accept prod; show desired/prod:units/api.yaml; prints testedImage: registry.invalid/v1-rebuilt@"},
			{Name: "only once dev has run it", Given: "reconcile -e dev --unit api --rebuild --yes",
				Refuses: "promote -e prod --unit app --converge --yes", Says: "app", Allows: "deploy dev; roll-out; " + takesImage},
			{Name: "not from a plan that was made before", Given: "release other v2; deploy dev; plan-promotion; " + rebuildInDev,
				Succeeds: "promote -e prod --reviewed plan.json", Then: keepsImage},
			{Name: "not for another service", Given: rebuildInDev, Succeeds: "promote -e prod --unit other", Then: "omits BRINGS api; " + keepsImage},
			{Name: "not by a converge", Given: "unset prod spec.policy; push; " + rebuildInDev, Succeeds: "deploy prod --authored", Then: keepsImage},
			{Name: "not by a setting", Given: rebuildInDev + "; var prod/app size 2; push", Succeeds: "promote -e prod --settings",
				Then: "omits BRINGS api; deploy prod; live prod/app v1 image=v1 size=2"},
			{Name: "not by a hotfix", Given: rebuildInDev + "; " + hotfixOfApp, Succeeds: "promote -e prod --unit app --hotfix fix",
				Then: "omits BRINGS api; show desired/prod:units/api.yaml; prints testedImage: registry.invalid/v1@"},
			{Name: "nor behind a gate without the policy", Given: "unset prod spec.policy; gate prod; " + rebuildInDev + "; " + hotfixOfApp,
				Succeeds: "promote -e prod --hotfix fix", Then: "accept prod; show desired/prod:units/api.yaml; prints testedImage: registry.invalid/v1@"},
			{Name: "not during a hold", Given: rebuildInDev + "; hold -e prod --unit app --unit api --reason freeze; release other v2; deploy dev",
				Succeeds: "promote -e prod", Then: "omits BRINGS api; " + keepsImage},
			{Name: "not again after its rollback",
				Given: rebuildInDev + "; roll-out; rollback -e prod --to previous --unit app --reason bad --yes; " + keepsImage +
					"; lift-hold -e prod; release other v2; deploy dev",
				Succeeds: "promote -e prod", Says: "is left out", Then: keepsImage + "; roll-out --unit app; " + takesImage},
		},
	}.Run(t)
}
