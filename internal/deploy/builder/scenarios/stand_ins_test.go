package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// The rows write the dollar sign of ${…} as \x24, which YAML decodes, because steps expand that form themselves.
func TestTextInPlaceOfAValue(t *testing.T) {
	const (
		converge = "converge -e dev --yes"
		password = `"${{ secrets.PASSWORD }}"`
		asText   = "${{ secrets.PASSWORD }} is deployed as text…name that variable in secretEnv…put it into a var file"
		source   = "{fromOutput: {unit: net, name: release}}"
		// old gives dev the text, as a release without this rule would have done.
		old = "publish " + password + "; var dev/app input " + password + "; deploy dev; "
	)
	refused := func(name, given, says string) enginetest.Row {
		return enginetest.Row{Name: name, Given: given + "; push", Refuses: converge, Says: says, Then: "! plan -e dev; prints " + says,
			Allows: "checkout main valid; release app v2; deploy dev; live dev/app v2"}
	}
	enginetest.Table{
		Steps: map[string]enginetest.Step{
			"publish": enginetest.Macro("var dev/app input earlier; deploy dev; checkout desired/dev\n" +
				"set units/app.yaml spec.terraform.variables.input $1; push; checkout main"),
		},
		Given: "unit dev/net; unit dev/app; stack dev/shop; deploy dev; tag valid",
		Rows: []enginetest.Row{
			refused("an expression of GitHub", "var dev/app input "+password, "app.yaml:…/spec/terraform/variables/input: "+asText),
			refused("a format", `var dev/app input {fromReceipt: {unit: net, pointer: /outputs/release, format: "{}:${{ secrets.PASSWORD }}"}}`, asText),
			refused("a value of the Environment", "set dev spec.parameters.password "+password+
				"; var dev/app input {fromEnvironment: {pointer: /parameters/password}}", asText),
			refused("a parameter of a Stack", `set template spec.parameters [{name: word, type: string}]; set dev/shop spec.parameters.word `+password+
				`; set template spec.unitTemplates.api.spec.terraform.variables.input "a-${{ parameters.word }}"`, "secrets.PASSWORD…the parameter word"),
			refused("the name of the environment", `var dev/app input "shop-${{ environment }}"`, "app.yaml:…${{ environment }} is deployed as text"),
			refused("the name of a Stack", `var dev/app input "${{stack}}"`, "${{ stack }} is deployed as text…make this Unit from a template"),
			refused("a parameter in a direct Unit", `var dev/app input "${{ parameters.size }}"`, "${{ parameters.size }} is deployed as text"),
			refused("an output", `var dev/app input "\x24{net.outputs.release}"`, "{fromReceipt: {unit: net, pointer: /outputs/release}}"),
			refused("an output of the same Stack", `set template spec.unitTemplates.web.spec.terraform.variables.size "\x24{api.outputs.release}"`,
				"service.yaml:…{fromReceipt: {unit: api"),
			refused("a secret source", "var dev/app input "+source, "a secret source is not read here"),
			refused("a source that another Unit reads properly", "unit dev/job; set dev/job spec.secretEnv.A "+source+"; deploy dev; var dev/app input "+source,
				"a secret source is not read here"),
			refused("another expression than the deployed one", old+`var dev/app input "${{ secrets.OTHER }}"`, "secrets.OTHER"),
			refused("an expression that only a deployed workflow has", `var dev/net input "jobs:\x0a  a: ${{ secrets.PASSWORD }}"; deploy dev
				var dev/app input `+password, asText),
			{
				Name: "the text of other programs",
				Given: `var dev/app input "\x24{net.release} \x24{aws:username} \x24{HOME} \x24{other.outputs.id} ${{ variables.pool }} $${{ stack }}"
					var dev/net input "steps:\x0a  - ${{ parameters.pool }}"; set template spec.unitTemplates.web.spec.terraform.variables.size "$${{ stack }}"
					set template spec.unitTemplates.api.spec.terraform.variables.input "$${{ github.sha }}"; push`,
				Succeeds: converge,
				Then:     "live dev/shop/api v1 input=${{ github.sha }}",
			}, {
				Name:     "a fallback is not deployed",
				Given:    "var dev/app input {fromReceipt: {unit: net, pointer: /outputs/release, dryFallback: " + password + "}}; push",
				Succeeds: converge,
				Then:     "live dev/app v1 input=v1",
			}, {
				Name:     "deployed text is released, edited and promoted",
				Given:    old + "release app v2; push",
				Succeeds: converge,
				Says:     "is deployed as text",
				Then: `var dev/app input "a ${{ secrets.PASSWORD }}"; unit prod/app; var prod/app size "a ${{ secrets.PASSWORD }}"; ship
					live prod/app v2 size=a ${{ secrets.PASSWORD }}`,
			}, {
				Name:     "a deployed expression of a template is released",
				Given:    `publish "${{ stack }}"; var dev/app input "${{ stack }}"; release app v2; push`,
				Succeeds: converge,
				Then:     "live dev/app v2 input=${{ stack }}",
			}, {
				Name:     "a rollback restores removed text",
				Given:    old + "var dev/app input new; deploy dev",
				Succeeds: "rollback -e dev --to previous --reason broken --converge --yes",
				Then:     "live dev/app v1 input=${{ secrets.PASSWORD }}",
			}, {
				Name:      "a frozen Unit stops no other service",
				Given:     "hold -e dev --service app --reason freeze; var dev/app input " + password + "; release net v2; push",
				LeavesOut: converge,
				Says:      "is on hold",
				Then:      "live dev/net v2; live dev/app v1; ! " + converge + " --lift-hold; stderr " + asText,
				Allows:    "var dev/app input new; deploy dev --lift-hold; live dev/app v1 input=new",
			},
		},
	}.Run(t)
}
