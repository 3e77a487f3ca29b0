package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestDependencyInATemplate(t *testing.T) {
	enginetest.Table{
		Given: `stack dev/shop; unset template spec.unitTemplates.web.spec.terraform.variables.input
			set template spec.unitTemplates.web.dependsOn [api]; deploy dev; ran dev/shop/api dev/shop/web`,
		Rows: []enginetest.Row{{
			Name:      "a Unit does not overtake a dependency that waits",
			Given:     "release shop v2; set template spec.unitTemplates.api.spec.dependsOn [backup]; push",
			LeavesOut: "converge -e dev --authored --yes",
			Says:      "WAIT shop/web: its dependency shop/api waits…RESULT WAIT",
			Then:      "ran none; live dev/shop/web v1",
			Allows:    "unit dev/backup; deploy dev; ran dev/backup dev/shop/api dev/shop/web; live dev/shop/api v2; live dev/shop/web v2",
		}},
	}.Run(t)
}

func TestDryFallback(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"damage-receipt": enginetest.Macro(`deploy dev --unit db
				checkout observed/dev; replace units/db.yaml Terraform Command; unset units/db.yaml status.result.applied.path
				push; checkout main`),
		},
		Given: `unit dev/db; unit dev/app; var dev/app input {fromReceipt: {unit: db, pointer: /outputs/release, dryFallback: none}}
			unit prod/reader; var prod/reader input {fromReceipt: {environment: dev, unit: db, pointer: /outputs/release, dryFallback: none}}
			push`,
		Rows: []enginetest.Row{{
			Name:   "stands in for a missing Receipt",
			Skips:  "apply -e dev --authored --dry-run",
			Says:   "app: /spec/terraform/variables/input is the dryFallback",
			Allows: "deploy dev; live dev/app v1 input=v1",
		}, {
			Name:    "does not hide an invalid Receipt",
			Given:   "damage-receipt",
			Refuses: "apply -e dev --authored --dry-run",
			Says:    "app.yaml…the Receipt or an Artifact of db is invalid…¶",
			Then:    "! plan -e dev; stderr the Receipt or an Artifact of db is invalid",
			Allows:  "reconcile -e dev --unit db --reapply --yes; plan -e dev",
		}, {
			Name:    "does not hide an invalid Receipt of another environment",
			Given:   "damage-receipt",
			Refuses: "apply -e prod --authored --dry-run",
			Says:    "reader.yaml…the Receipt or an Artifact of …db is invalid…¶",
			Allows:  "reconcile -e dev --unit db --reapply --yes; apply -e prod --authored --dry-run",
		}, {
			Name: "reads the sibling Unit from within another fallback",
			Given: `stack dev/shop
				set template spec.unitTemplates.web.spec.terraform.variables.input ` +
				`{fromPromotion: {dryFallback: {fromPromotion: {dryFallback: {fromReceipt: {unit: api, pointer: /outputs/release}}}}}}
				deploy dev; omits WARN; omits STAYS`,
			Succeeds: "plan -e dev",
			Prints:   "SUCCEEDED: shop/web",
		}},
	}.Run(t)
}

// lookalikes is a producer whose outputs odd and env have the keys of references, with a consumer for each output, and one of odd.
const lookalikes = `write deployment/environments/dev/units/net.yaml {apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: net}, ` +
	`spec: {source: {path: net}, observeOutputs: [odd, env, fine], ` +
	`commands: {apply: cp outputs.json $GITOPSCTR_OUTPUTS, plan: cp outputs.json $GITOPSCTR_OUTPUTS && exit 2}}}
	write net/outputs.json {"odd": {"a": [{"fromReceipt": {"unit": "x"}}]}, "env": {"fromEnvironment": {"pointer": ""}}, ` +
	`"fine": {"from": "here", "fromage": "cheese"}}
	unit dev/odd net; replace dev/odd /outputs/release /outputs/odd; unit dev/env net; replace dev/env /outputs/release /outputs/env
	unit dev/fine net; replace dev/fine /outputs/release /outputs/fine; unit dev/after odd; push; validate`

func TestValueThatLooksLikeAReference(t *testing.T) {
	const oddError = `ERROR odd: deployment/environments/dev/units/odd.yaml:4:…: /spec/terraform/variables/input/a/0/fromReceipt: ` +
		`a desired document cannot hold the key "fromReceipt"`
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"rename-keys": enginetest.Macro("replace net/outputs.json fromReceipt from_receipt; replace net/outputs.json fromEnv from_env; push"),
			"published": func(w *enginetest.World, want string) {
				w.Do("files desired/dev")
				if got := strings.Join(strings.Fields(w.Stdout), " "); got != want {
					w.T.Fatalf("want the files %s, got %s", want, got)
				}
			},
		},
		Given: lookalikes,
		Rows: []enginetest.Row{{
			Name:    "fails the plan of its consumer",
			Refuses: "plan -e dev",
			Says:    oddError + ": the value is /outputs/odd/a/0/fromReceipt of the Receipt of Unit net rename the key there, or read another value",
			Then:    `stdout PLAN SUCCEEDED: fine; stdout WAIT after: …Unit "odd" reads a value that cannot be stored…¶`,
			Allows:  "rename-keys; plan -e dev",
		}, {
			Name: "is not published, and the other Units are deployed",
			Given: `! converge -e dev --yes; stderr ` + oddError + `
				stderr ERROR env: deployment/environments/dev/units/env.yaml:4:…/variables/input/fromEnvironment: a desired document cannot hold the key "fromEnvironment"
				stderr APPLY SUCCEEDED: fine; stderr RESULT FAILED: env, odd…2/5 units clean…¶; stderr FAILED gitopsctr: 2 Units failed: env, odd
				ran dev/fine; published .gitopsctr/references/fine.json .gitopsctr/transition-blocks.json units/fine.yaml units/net.yaml
				status -e dev; stdout WAIT odd…reason value cannot be stored: net; stdout CLEAN fine`,
			Refuses: "converge -e dev --yes",
			Says:    "no drivers ran",
			Then:    "unchanged ! apply -e dev --authored; stderr FAILED gitopsctr: 2 Units failed: env, odd",
			Allows:  "rename-keys; deploy dev; stderr CLEAN: 5/5 units",
		}, {
			Name: "leaves a deployed consumer as it is",
			Given: `rename-keys; deploy dev; replace net/outputs.json from_receipt fromReceipt; push
				! converge -e dev --yes; stderr Unit odd failed; stderr drivers ran for net, env, fine`,
			Blocks: "converge -e dev --yes",
			Says:   "FAILED gitopsctr: Unit odd failed",
			Then:   "show desired/dev:units/odd.yaml; stdout from_receipt",
			Allows: "replace net/outputs.json fromReceipt from_receipt; deploy dev",
		}},
	}.Run(t)
}

func TestPromotedValue(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db; var dev/db size 2; image dev/img; unit prod/db; deploy dev",
		Rows: []enginetest.Row{{
			Name:    "of a Unit that the source lacks",
			Given:   "var prod/db size {fromPromotion: {unit: cache, pointer: /terraform/variables/size}}; push",
			Refuses: "promote -e prod",
			Says:    `the promoted state of environment dev has no Unit "cache"`,
			Allows:  "replace prod/db cache db; push; promote -e prod --converge --yes; live prod/db v1 size=2",
		}, {
			Name:    "of another kind, without a pointer",
			Given:   "var prod/db size {fromPromotion: {unit: img}}; push",
			Refuses: "promote -e prod",
			Says:    `the Unit "img" is a OciImages, this one is a Terraform`,
			Allows:  "var prod/db size {fromPromotion: {unit: img, pointer: /source/path}}; push; promote -e prod",
		}},
	}.Run(t)
}
