package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	promoteAll = "promote -e prod --converge --yes"
	containers = "name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages"
	// mergeTopic merges the branch of the step comment, and deploys it to dev.
	mergeTopic = "branch main topic; checkout main topic; deploy dev"
)

// promotionPages has steps that print the page of a plan for prod: comment STEPS that of a branch with some edits, and
// promotion [FLAG...] that of a promotion.
var promotionPages = map[string]enginetest.Step{
	"comment": func(w *enginetest.World, edits string) {
		w.Do("checkout topic main; " + edits + "; push; unchanged plan -e prod --markdown plan.md")
		w.Stdout, w.Stderr = w.Read("plan.md"), ""
	},
	"promotion": func(w *enginetest.World, _ string) {
		if w.Job("operation=promote", "from-environment=dev", "to-environment=prod", "plan=true") != 0 {
			w.T.Fatalf("the job failed:\n%s", w.Stdout)
		}
		w.Stdout, w.Stderr = w.Summary(), ""
	},
	"two-edits": enginetest.Macro(`var dev/app size "16.4"; release app v2`),
	"new-key":   enginetest.Macro(`var dev/app size "16.4"; var dev/app disk 1; var prod/app disk {fromPromotion: {}}`),
}

func TestPromotedValuesAreShown(t *testing.T) {
	const (
		raise   = `var dev/app size "16.4"`
		onPage  = "`terraform.variables.size`: 16.3 -…16.4"
		inLog   = "terraform.variables.size: 16.3 -> 16.4"
		nothing = "Plan for `prod`: no changes"
		image   = "image dev/build app; deploy dev; var prod/app image {fromPromotion: {}}; push; " + promoteAll
		stacks  = `stack dev/shop; stack prod/shop; set template spec.parameters [{name: engine, type: string}]
			set template spec.unitTemplates.api.spec.terraform.variables.size {fromParameter: {name: engine}}
			set dev/shop spec.parameters.engine "16.3"; set prod/shop spec.parameters.engine "1.0"
			set prod/shop spec.overrides.api.terraform.variables.size {fromPromotion: {}}; deploy dev; ` + promoteAll
	)
	enginetest.Table{
		Steps: promotionPages,
		Given: `unit dev/app; unit prod/app; var dev/app size "16.3"; var prod/app size {fromPromotion: {}}
			set prod spec.policy.promote proven; deploy dev; ` + promoteAll,
		Rows: []enginetest.Row{{
			Name:     "a version",
			Succeeds: "comment " + raise,
			Prints:   "Next promotion to `prod`…`app`…" + onPage,
			Then: "omits no changes; plan -e prod; prints " + inLog + "; " + mergeTopic + "; plan -e prod; prints " + inLog + "; promotion; prints " + onPage +
				"; promote -e prod --plan; prints " + inLog + "; " + promoteAll + "; live prod/app v1 size=16.4; plan -e prod; omits next promotion",
		}, {
			Name:     "another value may be secret",
			Succeeds: "comment var dev/app size hunter2",
			Prints:   "Next promotion to `prod`…`terraform.variables.size` changed",
			Then:     "omits hunter2",
		}, {
			Name:     "a value that is not promoted",
			Succeeds: "comment var dev/app disk 2",
			Given:    "var dev/app disk 1; deploy dev; " + promoteAll,
			Prints:   nothing,
			Then:     "omits promotion to; " + mergeTopic + "; promote -e prod --plan; omits variables.size",
		}, {
			Name:     "only files",
			Succeeds: "comment release app v2",
			Prints:   "Next promotion to `prod`: 1 Unit changes",
			Then:     "omits variables.size; " + mergeTopic + "; promote -e prod --plan; omits variables.size",
		}, {
			Name:     "files and a value",
			Succeeds: "comment two-edits",
			Prints:   "Next promotion to `prod`: 1 Unit may change…the plan of `app` has the present promoted values…" + onPage,
		}, {
			Name:     "a key that the last promotion lacks",
			Succeeds: "comment new-key",
			Prints:   "Next promotion to `prod`…" + onPage,
			Then:     "omits no changes; " + mergeTopic + "; " + promoteAll + "; live prod/app v1 disk=1 size=16.4",
		}, {
			Name:     "the source's Unit is removed",
			Given:    "unit dev/db; var dev/db disk 1; var prod/app disk {fromPromotion: {unit: db}}; deploy dev; " + promoteAll,
			Succeeds: "comment remove dev/db",
			Prints:   "Next promotion to `prod`…`terraform.variables.disk` changed",
		}, {
			Name:     "the value of an earlier pull request",
			Given:    raise + "; deploy dev",
			Succeeds: "comment write README.md text",
			Prints:   nothing,
			Then:     "omits 16.4",
		}, {
			Name:     "a revert of a value that is not promoted yet",
			Given:    raise + "; deploy dev",
			Succeeds: `comment var dev/app size "16.3"`,
			Prints:   nothing,
			Then:     "omits 16.4",
		}, {
			Name:     "an image that is not built yet",
			Given:    image,
			Succeeds: "comment release build v2",
			Prints:   "Next promotion to `prod`…`terraform.variables.image` may get a new value from `dev:build`",
			Then:     mergeTopic + "; promotion; prints `terraform.variables.image`: v1@… v2@; omits variables.size",
		}, {
			Name:     "an image that stays",
			Given:    image,
			Succeeds: "comment release app v2",
			Prints:   "Next promotion to `prod`: 1 Unit changes",
			Then:     "omits variables.image",
		}, {
			Name:     "a consumer that waits for its producer",
			Given:    "unit dev/db; unit prod/db; var prod/app input {fromReceipt: {unit: db, pointer: /outputs/release}}; deploy dev; " + promoteAll,
			Succeeds: "validate",
			Then:     "release db v2; " + raise + "; deploy dev; promotion; prints " + onPage,
		}, {
			Name:     "a parameter of a Stack",
			Given:    stacks,
			Succeeds: `comment set dev/shop spec.parameters.engine "16.4"`,
			Prints:   "Next promotion to `prod`…`shop/api`…" + onPage,
			Then:     mergeTopic + "; promotion; prints `shop/api`…" + onPage,
		}, {
			Name: "an imported image",
			Given: `stack dev/shop; stack prod/shop; set dev/shop spec.units [img]; set prod/shop spec.units [api]; write modules/shop/Dockerfile FROM scratch
				set template spec.unitTemplates.img {apiVersion: unit.gitopsctr.io/v1, kind: OciImages, spec: {source: {path: modules/shop}, ` +
				`build: {dockerfile: Dockerfile, platform: linux/amd64}, publish: {targets: {main: {type: registry, repository: registry.invalid/a}}}}}
				set template spec.unitTemplates.api.spec.terraform.variables.image {fromArtifact: {unit: img, pointer: /images/main/uri, ` + containers + `}}
				set prod/shop spec.artifactImports [{unit: img, ` + containers + `, fromPromotion: {stack: shop}}]; deploy dev; ` + promoteAll,
			Succeeds: "comment release shop v2",
			Prints:   "`shop/api`…`terraform.variables.image` may get a new value from `dev:shop/img`",
			Then:     mergeTopic + "; promotion; prints `terraform.variables.image`: v1@… v2@",
		}, {
			Name: "through another environment",
			Given: `copy prod deployment/environments/staging/environment.yaml; set staging metadata.name staging; unit staging/app
				var staging/app size {fromPromotion: {}}; set prod spec.promotion.allowedSources [staging]; push
				promote -e staging --converge --yes; ` + promoteAll,
			Succeeds: "comment " + raise,
			Prints:   "Next promotion to `prod`…" + onPage,
		}, {
			Name:     "a hold",
			Given:    "hold -e prod --reason freeze",
			Succeeds: "comment " + raise,
			Prints:   "#### On hold…" + onPage,
		}, {
			Name:     "merges deploy the documents",
			Given:    "unset prod spec.policy; push; " + promoteAll,
			Succeeds: "comment " + raise,
			Prints:   "Next promotion to `prod`…" + onPage,
		}},
	}.Run(t)
}

func TestLackingSettingsAreNamed(t *testing.T) {
	const (
		add     = "set dev/app spec.env.QUEUE_URL queue.example"
		warning = "`prod` lacks settings that `dev` has gained"
		names   = "prints " + warning + "…app: env.QUEUE; omits DEBUG; omits queue.example"
		silent  = "omits lacks settings"
	)
	enginetest.Table{
		Steps: promotionPages,
		Given: `unit dev/app; unit prod/app; stack dev/shop; stack prod/shop; set dev/app spec.env.DEBUG "1"
			set template spec.parameters [{name: queue, type: string, default: none}]; set prod spec.policy.promote proven; deploy dev; ` + promoteAll,
		Rows: []enginetest.Row{{
			Name:     "the pull request and the promotion name it, and nothing is blocked",
			Succeeds: "comment " + add,
			Then: names + "; " + mergeTopic + "; release app v2; deploy dev; promotion; " + names + "; promote -e prod --plan; prints LACKS…app: env.QUEUE_URL; " +
				promoteAll + "; live prod/app v2; release app v3; deploy dev; promotion; " + silent,
		}, {
			Name:     "a later pull request of that Unit",
			Given:    add + "; deploy dev",
			Succeeds: "comment release app v2",
			Then:     names,
		}, {
			Name:     "a pull request of another service",
			Given:    add + "; deploy dev",
			Succeeds: "comment release shop v2",
			Then:     silent + "; " + mergeTopic + "; promote -e prod --stack shop --plan; " + silent,
		}, {
			Name:     "the promotion of another service has not released it",
			Given:    add + "; release shop v2; deploy dev; promote -e prod --stack shop --converge --yes",
			Succeeds: "promotion",
			Then:     names,
		}, {
			Name:     "the target gets it too",
			Given:    add + "; deploy dev",
			Succeeds: "comment set prod/app spec.env.QUEUE_URL other",
			Then:     silent + "; " + mergeTopic + "; promotion; " + silent,
		}, {
			Name:     "a hotfix brings nothing of the source",
			Given:    "checkout fix main; release app fixed; push; checkout main; " + add + "; deploy dev",
			Succeeds: "promote -e prod --unit app --specification-revision ${fix} --plan",
			Then:     silent,
		}, {
			Name:     "a parameter of a Stack",
			Succeeds: "comment set dev/shop spec.parameters.queue orders",
			Prints:   warning + "…shop: parameters.queue",
			Then:     mergeTopic + "; promotion; prints " + warning + "…shop: parameters.queue",
		}, {
			Name:     "the Environment has that parameter",
			Given:    "set prod spec.parameters.queue live; push; " + promoteAll,
			Succeeds: "comment set dev/shop spec.parameters.queue orders",
			Then:     silent + "; " + mergeTopic + "; promotion; " + silent,
		}, {
			Name:     "a template gives it to both",
			Succeeds: "comment set template spec.unitTemplates.web.spec.env.QUEUE_URL queue",
			Then:     silent + "; " + mergeTopic + "; promotion; " + silent,
		}, {
			Name:     "a promotion that needs no proof",
			Given:    "set prod spec.policy {changesBy: promotion, promote: head}; push; " + promoteAll,
			Succeeds: "comment " + add,
			Then:     names + "; " + mergeTopic + "; promotion; " + names,
		}},
	}.Run(t)
}
