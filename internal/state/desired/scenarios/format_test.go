package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

const (
	// formatted makes app and the Stack's api read the release of db inside a string.
	formatted = `var ENV/app input {fromReceipt: {unit: db, pointer: /outputs/release, format: "pg://{}/app"}}
		set template spec.unitTemplates.api.spec.terraform.variables.input {fromReceipt: {unit: db, pointer: /outputs/release, format: "pg://{}/${{ stack }}"}}`
	appFormat = "set dev/app spec.terraform.variables.input.fromReceipt.format "
	onlyDB    = "push; apply -e dev --source-revision HEAD -f deployment/environments/dev/units/db.yaml; reconcile -e dev --unit db --yes"
	settled   = "; unchanged converge -e dev --yes --fail-on waiting"
)

var formatSteps = map[string]enginetest.Step{
	"estate": func(w *enginetest.World, environment string) {
		w.Do(strings.ReplaceAll("unit ENV/db; unit ENV/app; stack ENV/shop; "+formatted, "ENV", environment))
	},
	// "reads ENV RELEASE HOST" asserts the release and the string of both consumers.
	"reads": func(w *enginetest.World, args string) {
		words := strings.Fields(args)
		w.Do(strings.NewReplacer("ENV", words[0], "RELEASE", words[1], "HOST", words[2]).
			Replace("live ENV/app RELEASE input=pg://HOST/app; live ENV/shop/api RELEASE input=pg://HOST/shop"))
	},
}

func TestFormatIsAppliedOnce(t *testing.T) {
	const converge = "converge -e dev --yes"
	enginetest.Table{
		Steps: formatSteps,
		Given: "estate dev; deploy dev; reads dev v1 v1; mark good desired/dev",
		Rows: []enginetest.Row{{
			Name:   "a new Receipt with the same value outdates nothing",
			Given:  "var dev/db size 2; " + onlyDB,
			Skips:  "status -e dev",
			Prints: "¶CLEAN app",
			Then:   "omits db has changed",
			Allows: "release db v2; " + onlyDB + "; status -e dev; stdout db has changed /outputs/release; deploy dev; reads dev v1 v2" + settled,
		}, {
			Name:      "a Receipt is carried",
			Given:     "var dev/db size 2; set dev spec.policy.equalInputs carry; push",
			LeavesOut: converge,
			Says:      "did not have to run",
			Then:      "ran dev/db; reads dev v1 v1",
			Allows:    appFormat + `"pg://{}/other"; var dev/db size 3; deploy dev; live dev/app v1 input=pg://v1/other`,
		}, {
			Name:     "a plan with an unchanged value changes no consumer",
			Given:    "var dev/db size 2; push",
			Succeeds: "plan -e dev -o json",
			Then:     `omits "address": "input"; release db v2; push; plan -e dev -o json; stdout "address": "input"`,
		}, {
			Name:     "an edit of the format is an edit of the Unit",
			Given:    appFormat + `"pg://{}/other"; push`,
			Succeeds: "status -e dev",
			Prints:   "pushed /terraform/variables/input",
			Then:     "deploy dev; ran dev/app; live dev/app v1 input=pg://v1/other; rollback -e dev --unit app --to previous --reason wrong --converge --yes; reads dev v1 v1",
		}, {
			Name:     "a rollback of everything reads the restored producer again",
			Given:    "release db v2; release app v2; release shop v2; deploy dev; reads dev v2 v2",
			Succeeds: "rollback -e dev --to ${good} --reason errors --converge --yes",
			Then:     "reads dev v1 v1" + settled,
		}, {
			Name:     "a rollback of the producer reaches its consumers",
			Given:    "release db v2; release app v2; release shop v2; deploy dev",
			Succeeds: "rollback -e dev --unit db --to ${good} --reason errors --converge --yes",
			Then:     "live dev/app v1 input=pg://v1/app; live dev/shop/api v2 input=pg://v1/shop" + settled,
		}, {
			Name: "a restored consumer takes the value that its restored producer has now",
			Given: `release db v2; deploy dev; rollback -e dev --to ${good} --reason errors --yes; reconcile -e dev --unit db --yes
				checkout observed/dev; set units/db.yaml status.result.outputs.release moved; push; checkout main`,
			Succeeds: converge + " --authored=false",
			Then:     "reads dev v1 moved",
		}, {
			Name:     "a producer in another environment",
			Given:    `unit prod/site; var prod/site input {fromReceipt: {environment: dev, unit: db, pointer: /outputs/release, format: "<{}>"}}; deploy prod`,
			Succeeds: "status -e prod",
			Prints:   "¶CLEAN site",
			Then: `var dev/db size 2; deploy dev; status -e prod; stdout ¶CLEAN site
				release db v2; deploy dev; status -e prod; stdout db has changed; deploy prod; live prod/site v1 input=<v2>`,
		}},
	}.Run(t)
}

func TestFormatInPromotions(t *testing.T) {
	const (
		ship     = "promote -e prod --converge --yes"
		rollBack = "rollback -e prod --to previous --reason errors --converge --yes --service "
	)
	enginetest.Table{
		Steps: formatSteps,
		Given: "estate dev; estate prod; set prod spec.policy {promote: proven}; tag v1; deploy dev; " + ship + "; reads prod v1 v1",
		Rows: []enginetest.Row{{
			Name:     "a promoted producer",
			Given:    "release db v2; deploy dev",
			Succeeds: ship + " --service db",
			Then:     "reads prod v1 v2",
		}, {
			Name:     "a rolled-back service follows the producer of another",
			Given:    "release shop v2; deploy dev; " + ship + "; " + rollBack + "shop; release db v2; deploy dev",
			Succeeds: ship + " --service db",
			Then:     "reads prod v1 v2",
		}, {
			Name:     "a promoted format is rolled back",
			Given:    `set template spec.unitTemplates.api.spec.terraform.variables.input.fromReceipt.format "<{}>"; deploy dev`,
			Succeeds: ship,
			Then:     "live prod/shop/api v1 input=<v1>; " + rollBack + "shop; reads prod v1 v1",
		}, {
			Name:     "a hotfix",
			Given:    "release db v2; deploy dev; checkout fix v1; release app fixed; commit Fix; push; checkout main; ! " + ship + " --hotfix fix",
			Succeeds: "converge -e prod --yes --approve ${code}",
			Then:     "live prod/app fixed input=pg://v1/app; live prod/shop/api v1 input=pg://v1/shop",
		}, {
			Name:     "a promoted field is taken as it is",
			Given:    "var prod/app size {fromPromotion: {pointer: /terraform/variables/input}}; deploy dev",
			Succeeds: ship,
			Then:     "live prod/app v1 input=pg://v1/app size=pg://v1/app",
		}, {
			Name: "each field keeps its own string when the output is removed",
			Given: `var prod/app size {fromReceipt: {unit: db, pointer: /outputs/release}}; deploy dev; ` + ship + `
				set dev/db spec.terraform.observeOutputs []; set prod/db spec.terraform.observeOutputs []; release db v2
				var dev/app input none; var prod/app input none; var prod/app size none
				set template spec.unitTemplates.api.spec.terraform.variables.input none; deploy dev`,
			Succeeds: ship + " --service db",
			Then: `prints app keeps the last value of release; live prod/db v2; deploy prod; deploy prod
				live prod/app v1 input=pg://v1/app size=v1; live prod/shop/api v1 input=pg://v1/shop`,
		}},
	}.Run(t)
}

func TestFormatAfterTheRollbackOfAnOutput(t *testing.T) {
	const reads = `{fromReceipt: {unit: db, pointer: /outputs/size, format: "<{}>"}}`
	enginetest.Table{
		Given: `unit dev/db; unit dev/app; set dev spec.policy {serviceUnits: {data: [db], orders: [app]}}; deploy dev; mark good desired/dev
			var dev/db size big; set dev/db spec.terraform.observeOutputs [release, size]; var dev/app input ` + reads + `
			var dev/app size {fromReceipt: {unit: db, pointer: /outputs/size}}; deploy dev
			rollback -e dev --unit db --to ${good} --reason errors --converge --yes`,
		Rows: []enginetest.Row{{
			Name:     "a new release keeps the string",
			Given:    "release app v2; push",
			Succeeds: "converge -e dev --yes",
			Then:     "live dev/app v2 input=<big> size=big",
		}, {
			Name:   "another format waits for the value",
			Given:  appFormat + `"[{}]"; push`,
			Skips:  "converge -e dev --yes",
			Says:   "app needs the new version of db",
			Allows: "lift-hold -e dev; deploy dev; live dev/app v1 input=[big] size=big",
		}},
	}.Run(t)
}

func TestFormatOfAnImage(t *testing.T) {
	enginetest.Table{
		Given: `unit dev/app; image dev/build app; set dev/app spec.terraform.variables.image.fromArtifact.format "run {} now"
			unit dev/cron; image dev/build cron
			deploy dev; mark good desired/dev; release build v2; deploy dev`,
		Rows: []enginetest.Row{{
			Name:     "status names the image",
			Succeeds: "status",
			Prints:   "¶app…v2@",
			Then:     "live dev/app v1 image=run registry.invalid/v2",
		}, {
			Name:     "a rollback restores it",
			Succeeds: "rollback -e dev --unit app --to ${good} --reason errors --converge --yes",
			Then:     "deploy dev; live dev/app v1 image=run registry.invalid/v1",
		}, {
			Name: "a lift warns that the producer has published the rolled-back image again",
			Given: `rollback -e dev --unit app --to ${good} --reason errors --converge --yes
				write modules/build/notes x; deploy dev; ran dev/build dev/cron`,
			Succeeds: "apply -e dev --authored --lift-hold --dry-run",
			Says:     "build still has the build that was rolled back",
		}},
	}.Run(t)
}

func TestMistakesInReferences(t *testing.T) {
	const (
		inTemplate = "set template spec.unitTemplates.api.spec.terraform.variables.input"
		fixed      = "var dev/app image {fromArtifact: {unit: build, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, " +
			"pointer: /images/main/uri}}; deploy dev; live dev/app v1 image=v1 input=pg://v1/app"
	)
	enginetest.Table{
		Steps: formatSteps,
		Given: "estate dev; image dev/build; push",
		Rows: []enginetest.Row{{
			Name:    "a format without {}",
			Given:   appFormat + "pg://host; " + inTemplate + ".fromReceipt.format pg://host",
			Refuses: "validate",
			Says:    "app.yaml:…/input/fromReceipt/format:…write {} where the value belongs",
			Then:    "stderr service.yaml:…/input/fromReceipt/format:…write {} where the value belongs",
			Allows:  "estate dev; validate",
		}, {
			Name:    "a format is not portable",
			Refuses: "validate --portable",
			Says:    "not portable…service.yaml:…/input/fromReceipt/format…app.yaml:…/input/fromReceipt/format",
			Allows:  "validate",
		}, {
			Name:    "a format of a mapping",
			Given:   "deploy dev; set dev/app spec.terraform.variables.input.fromReceipt.pointer /outputs; push",
			Refuses: "converge -e dev --yes",
			Says:    "app.yaml:…format needs a string, a number or a boolean, not mapping",
			Then:    "! plan -e dev; prints not mapping; var dev/db size 2; push; ! plan -e dev; prints not mapping",
			Allows:  "estate dev; deploy dev; reads dev v1 v1",
		}, {
			Name:    "an incomplete fromArtifact",
			Given:   "var dev/app image {fromArtifact: {unit: build, pointer: /images/main/uri}}",
			Refuses: "validate",
			Says:    `add "name: containers" INVALID…add "apiVersion: artifact.gitopsctr.io/v1"…add "kind: ContainerImages" FAILED`,
			Allows:  fixed,
		}, {
			Name:    "an incomplete fromArtifact in a template",
			Given:   inTemplate + " {fromArtifact: {unit: site, name: frontend}}",
			Refuses: "validate",
			Says:    `add "kind: FrontendBundle"¶`,
			Allows:  "estate dev; validate",
		}, {
			Name:    "a fromArtifact with only its Unit",
			Given:   "var dev/app image {fromArtifact: {unit: build}}",
			Refuses: "validate",
			Says:    `add "name: containers" for OciImages, or "name: frontend" for ViteOciBundle`,
			Allows:  fixed,
		}},
	}.Run(t)
}
