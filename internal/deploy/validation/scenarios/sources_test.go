package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestWarningsAboutUnits(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/db",
		Rows: []enginetest.Row{{
			Name:   "a document in a hidden directory",
			Given:  "copy dev/db deployment/environments/dev/units/.old/db.yaml; remove dev/db",
			Skips:  "validate",
			Says:   "is in a hidden folder or file, but is deployed like any other document",
			Allows: "remove deployment/environments/dev/units/.old; unit dev/db; validate; omits WARN",
		}, {
			Name:   "a kind without a driver",
			Given:  "image dev/img; remove-driver OciImages",
			Skips:  "validate",
			Says:   "has no driver for Units of kind OciImages: apply takes the Unit",
			Allows: "reset-engine; validate; omits no driver for",
		}, {
			Name: "an output that a Command Unit does not record",
			Given: `write deployment/environments/dev/units/job.yaml {apiVersion: unit.gitopsctr.io/v1, kind: Command, metadata: {name: job}, ` +
				`spec: {commands: {apply: exit 0}}}
				set dev/db spec.secretEnv {PASSWORD: {fromOutput: {unit: job, name: password}}}`,
			Skips:  "validate",
			Says:   `Unit job declares no output "password"…add it to that Unit's observeOutputs`,
			Allows: "set dev/job spec.observeOutputs [password]; validate; omits declares no output",
		}},
	}.Run(t)
}

func TestUnusedValuesOfStacks(t *testing.T) {
	const artifact = "name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages"
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"import": enginetest.Macro("set prod/shop spec.artifactImports [{unit: $1, " + artifact + ", fromPromotion: {stack: shop}}]"),
		},
		Given: `stack prod/shop; import img
			set template spec.unitTemplates.api.spec.terraform.variables.image {fromArtifact: {unit: img, ` + artifact + `}}`,
		Rows: []enginetest.Row{{
			Name:   "an import of the Stack's own Unit",
			Given:  "import web",
			Skips:  "validate",
			Says:   "/spec/artifactImports/0: the Stack makes the Unit web itself",
			Allows: "import img; validate; omits artifactImports",
		}, {
			Name:   "an import of a Unit of the environment",
			Given:  "image prod/img",
			Skips:  "validate",
			Says:   "/spec/artifactImports/0: the environment has a Unit img of its own",
			Allows: "remove prod/img; validate; omits artifactImports",
		}, {
			Name:   "an import that no Unit reads",
			Given:  "import other",
			Skips:  "validate",
			Says:   "/spec/artifactImports/0: no Unit of the Stack reads this artifact",
			Allows: "import img; validate; omits artifactImports",
		}, {
			Name:   "a parameter of the Environment that no template declares",
			Given:  "set prod spec.parameters.domain example.test",
			Skips:  "validate",
			Says:   `no template of this environment's Stacks declares the parameter "domain"`,
			Allows: "set template spec.parameters [{name: domain, type: string}]; validate; omits no template of",
		}},
	}.Run(t)
}
