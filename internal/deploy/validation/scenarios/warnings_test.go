package scenarios

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

var warningSteps = map[string]enginetest.Step{
	// count N TEXT asserts how often the last command printed a text to standard error.
	"count": func(w *enginetest.World, args string) {
		want, text, _ := strings.Cut(args, " ")
		if got := strconv.Itoa(strings.Count(w.Stderr, text)); got != want {
			w.T.Fatalf("want %q %s times, got it %s times in:\n%s", text, want, got, w.Stderr)
		}
	},
	// follow COMMAND runs the command in plan.md that starts with these words.
	"follow": func(w *enginetest.World, command string) {
		page := w.Read("plan.md")
		match := regexp.MustCompile("gitopsctr (" + command + " [a-z0-9 -]*)").FindStringSubmatch(page)
		if match == nil {
			w.T.Fatalf("want the command %q in:\n%s", command, page)
		}
		w.Do(match[1])
	},
	// add-texts adds a Unit whose inputs only look like expressions: a whole workflow, a Helm template and escaped forms.
	"add-texts": func(w *enginetest.World, _ string) {
		w.Write("deployment/environments/dev/units/texts.yaml", `apiVersion: unit.gitopsctr.io/v1
kind: Command
metadata: {name: texts}
spec:
  inputs:
    WORKFLOW: "steps:\n- run: echo ${{ github.sha }} ${{ inputs.environment }}"
    HELM: "{{ .Values.environment }} {{ environment }}"
    ESCAPED: "$${{ stack }} ${environment} ${{"
  commands: {apply: exit 0}
`)
	},
}

func TestUnexpandedExpressions(t *testing.T) {
	enginetest.Table{
		Steps: warningSteps,
		Given: `stack dev/orders; stack prod/orders; unit dev/job; add-texts
			set template spec.parameters [{name: domain, type: string, default: example.test}]
			set template spec.unitTemplates.api.spec.terraform.variables.input "${{ parameters.domain }}"`,
		Rows: []enginetest.Row{{
			Name:     "workflows, Helm templates and escapes are meant as text",
			Succeeds: "validate",
			Then:     "omits WARN",
		}, {
			Name: "in a Unit, an Environment and a Stack",
			Given: `var dev/job input "acme-${{ environment }}"; set prod spec.parameters.domain "${{ stack }}.test"
				set dev/orders spec.parameters.domain "${{environment}}.test"; push`,
			Succeeds: "validate",
			Then: `count 3 is deployed as text
				stderr job.yaml:…/variables/input: ${{ environment }} is deployed as text, because only a StackTemplate expands…¶
				stderr prod/environment.yaml:…/spec/parameters/domain: ${{ stack }} is deployed as text…¶
				stderr orders.yaml:…not expanded write the value itself, or move the expression to the parameter's default
				var dev/job input acme; push; plan -e dev --documents-only; count 1 is deployed as text
				deploy dev --unit job; count 1 is deployed as text; live dev/job v1 input=acme`,
		}, {
			Name:     "an override is expanded with its template",
			Given:    `set prod/orders spec.overrides.web.inputs.TIER "${{ stack }}"`,
			Succeeds: "validate",
			Then:     "omits overrides",
		}, {
			Name:     "a template without interpolate has one finding",
			Given:    `set prod/orders spec.overrides.web.inputs.TIER "${{ stack }}"; set template spec.interpolate false`,
			Succeeds: "validate",
			Says:     "does not interpolate any of its 5 strings with expressions set spec.interpolate to true",
			Then:     "count 1 service.yaml; stderr /spec/overrides/web/inputs/TIER: … StackTemplate service does not interpolate…¶",
		}, {
			Name:     "an expression of GitHub",
			Given:    `var dev/job input "shop:${{ github.sha }}"`,
			Succeeds: "validate",
			Says:     "job.yaml:…/variables/input: ${{ github.sha }} is deployed as text, because GitHub…commit the value",
		}},
	}.Run(t)
}

func TestMisspeltPathsOfStacks(t *testing.T) {
	enginetest.Table{
		Steps: warningSteps,
		Given: "stack dev/orders; stack dev/billing; stack prod/orders; stack prod/billing",
		Rows: []enginetest.Row{{
			Name:     "a source is reported once for all Stacks",
			Given:    "set template spec.unitTemplates.web.spec.source.path module/orders",
			Succeeds: "validate",
			Says:     `there is no directory "module/orders"…did you mean "modules/orders"`,
			Then:     "count 1 service.yaml",
		}, {
			Name:     "the name of a template",
			Given:    "set dev/billing spec.template servce",
			Succeeds: "validate",
			Says:     `the StackTemplate "servce" is not in deployment/stack-templates did you mean "service"`,
		}, {
			Name:     "the directory of the templates",
			Given:    "copy template deployment/templates/service.yaml; remove template",
			Succeeds: "validate",
			Says:     "there is one in deployment/templates",
		}, {
			Name:     "the file of a deployed template",
			Given:    "deploy dev; copy template deployment/stack-templates/web.yaml; remove template; push",
			Succeeds: "apply -e dev --authored",
			Says:     `the StackTemplate "service" is not in`,
			Then:     "stderr stack-templates/web.yaml",
		}, {
			Name:    "a Stack among the Units is invalid, but can be deployed",
			Given:   "copy dev/orders deployment/environments/dev/units/orders.yaml; remove deployment/environments/dev/stacks/orders.yaml; push",
			Refuses: "validate",
			Says:    "a Stack does not belong in deployment/environments/dev/units move it to deployment/environments/dev/stacks/",
			Then:    "count 1 orders.yaml",
			Allows:  "plan -e dev --documents-only; stderr move it to deployment/environments/dev/stacks/",
		}},
	}.Run(t)
}

func TestRemovedStackIsReportedWithItsDeletion(t *testing.T) {
	enginetest.Table{
		Steps: warningSteps,
		Given: "stack dev/shop; deploy dev; remove dev/shop template; push",
		Rows: []enginetest.Row{{
			Name:     "by status",
			Succeeds: "status -e dev",
			Prints:   "STAYS shop/api: not authored any more…gitopsctr delete stack --environment dev --name shop --uid…¶",
		}, {
			Name:  "by converge, and by a plan whose commands delete it and its template",
			Skips: "converge -e dev --authored --yes",
			Says:  "STAYS shop/api",
			Allows: `plan -e dev --markdown plan.md; follow delete stack; deploy dev; live dev/shop/api none
				plan -e dev --markdown plan.md; follow delete stacktemplate; deploy dev --authored; omits not authored`,
		}},
	}.Run(t)
}

const environmentWithServices = `apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec:\n` +
	`  policy:\n    serviceUnits:\n      shared: [network]\n      web: [web]`

func TestDeclaredServices(t *testing.T) {
	enginetest.Table{
		Given: "unit dev/net; set dev/net spec.movedFrom network; unit dev/web; stack dev/orders; write dev " + environmentWithServices,
		Rows: []enginetest.Row{{
			Name:     "a Unit under its former name",
			Succeeds: "validate -e dev",
			Then:     "omits serviceUnits; ! validate -e dev --portable; stderr environment.yaml:5:3: /spec/policy: not portable",
		}, {
			Name:     "a service with the name of one of its Units",
			Given:    "replace dev shared: net:",
			Succeeds: "validate -e dev",
			Then:     "omits serviceUnits",
		}, {
			Name:     "a service with the name of another Unit",
			Given:    "replace dev web: site: [network] #; replace dev shared: net: [web] #",
			Succeeds: "validate -e dev",
			Says: "environment.yaml:7:7: /spec/policy/serviceUnits/net: the service net does not contain the Unit net…" +
				"add the Unit to it, or give the service another name",
		}, {
			Name:     "a misspelt Unit",
			Given:    "replace dev [web] [weeb]",
			Succeeds: "validate -e dev",
			Says:     `environment.yaml:8:13: /spec/policy/serviceUnits/web/0: dev has no direct Unit "weeb" did you mean "web"`,
		}, {
			Name:    "a service with the name of a Stack",
			Given:   "replace dev web: orders:",
			Refuses: "validate -e dev",
			Says:    "environment.yaml:8:7: …the Stack orders is a service of this name already give this service another name",
			Allows:  "replace dev orders: site:; validate -e dev",
		}},
	}.Run(t)
}

func TestGroupingFields(t *testing.T) {
	const (
		entry   = "{billing: [billing, net, orders], jobs: [cron]}"
		ignored = " has no effect, because each service is released, held and rolled back by itself"
		fix     = "…remove the field to keep connected Units in one service, set serviceUnits: " + entry
	)
	enginetest.Table{
		Given: "unit dev/net; unit dev/orders net; unit dev/billing net; unit dev/cron; set dev spec.policy.serviceUnits {jobs: [cron]}",
		Rows: []enginetest.Row{{
			Name:     "the printed entry keeps the group together",
			Given:    "set dev spec.policy.services together",
			Succeeds: "validate -e dev",
			Says:     "/spec/policy/services: together" + ignored + fix,
			Then: "set dev spec.policy.serviceUnits " + entry + `; validate -e dev; prints remove the field; omits to keep
				unset dev spec.policy.services; validate -e dev; omits no effect
				deploy dev; release orders v2; release billing v2; deploy dev
				rollback -e dev --service orders --to previous --reason bad --converge --yes; live dev/billing v1 input=v1`,
		}, {
			Name:     "a plan",
			Given:    "set dev spec.policy.services independent; push",
			Succeeds: "plan -e dev",
			Says:     "/spec/policy/services: independent" + ignored + fix,
		}, {
			Name:     "promoteService",
			Given:    "set dev spec.policy.promoteService connected",
			Succeeds: "validate -e dev",
			Says:     "/spec/policy/promoteService: connected" + ignored + fix,
		}, {
			Name:     "promoteService beside named services, which had no groups",
			Given:    "set dev spec.policy.promoteService connected; set dev spec.policy.services named",
			Succeeds: "validate -e dev",
			Says:     "connected" + ignored,
			Then:     "omits to keep",
		}, {
			Name:     "named",
			Given:    "set dev spec.policy.promoteService named; set dev spec.policy.services named",
			Succeeds: "validate -e dev",
			Then:     "omits no effect",
		}},
	}.Run(t)
}

func TestReferencesToOtherEnvironments(t *testing.T) {
	enginetest.Table{
		Steps: warningSteps,
		Given: `unit prod/dns; unit dev/app; replace dev/app {} {input: {fromReceipt: {environment: prod, unit: dns, pointer: /outputs/release}}}
			unit prod/monitor; replace prod/monitor {} {input: [{fromReceipt: {environment: dev, unit: app}}]}`,
		Rows: []enginetest.Row{{
			Name:     "environments may read each other",
			Succeeds: "validate",
			Then:     "omits WARN",
		}, {
			Name:    "Units may not",
			Given:   "var prod/dns input {fromReceipt: {unit: monitor}}",
			Refuses: "validate",
			Says:    "app.yaml:4:…Units wait for each other: dev:app -> prod:dns -> prod:monitor -> dev:app…¶",
			Then:    "count 1 Units wait for each other; ! validate -e prod; stderr Units wait for each other",
			Allows:  "unit prod/dns; validate",
		}, {
			Name:    "in a portable project",
			Refuses: "validate --portable",
			Says:    "app.yaml:4:…/variables/input/fromReceipt/environment: not portable…¶",
			Then:    "stderr monitor.yaml:4:…/variables/input/0/fromReceipt/environment: not portable…¶",
			Allows:  "unit dev/app; unit prod/monitor; validate --portable",
		}, {
			Name:    "an output that is not recorded",
			Given:   "replace dev/app /outputs/release /outputs/size",
			Refuses: "validate -e dev",
			Says:    "app.yaml:4:…prod:dns /outputs/size can never be resolved…¶",
			Allows:  "set prod/dns spec.terraform.observeOutputs [size]; validate -e dev",
		}, {
			Name:     "an unknown Unit is a warning",
			Given:    "replace dev/app dns dnss",
			Succeeds: "validate -e dev",
			Says:     `no document of environment prod defines the Unit "dnss"`,
		}, {
			Name:    "a misspelt environment",
			Given:   "replace dev/app prod prodd",
			Refuses: "validate -e dev",
			Says:    `app.yaml:4:…there is no environment "prodd"…did you mean "prod"`,
			Allows:  "replace dev/app prodd prod; validate -e dev",
		}, {
			Name:    "a path as the environment",
			Given:   "replace dev/app prod ../prod",
			Refuses: "validate -e dev",
			Says:    "app.yaml:4:…/fromReceipt/environment: …¶",
			Allows:  "replace dev/app ../prod prod; validate -e dev",
		}},
	}.Run(t)
}

// The rows write the dollar sign as \x24, which YAML decodes, because steps expand ${…} themselves.
func TestReferenceInTheSyntaxOfTerraform(t *testing.T) {
	enginetest.Table{
		Steps: warningSteps,
		Given: "unit dev/net; unit dev/app; stack dev/shop",
		Rows: []enginetest.Row{{
			Name:     "to a Unit",
			Given:    `var dev/app input "\x24{net.outputs.release}"; push`,
			Succeeds: "validate",
			Then: `stderr app.yaml:…/variables/input: …net.outputs.release} is deployed as text…{fromReceipt: {unit: net, pointer: /outputs/release}}
				! plan -e dev; prints is deployed as text
				var dev/app input {fromReceipt: {unit: net, pointer: /outputs/release}}; deploy dev; omits as text; live dev/app v1 input=v1`,
		}, {
			Name:     "to a recorded output, without the word outputs",
			Given:    `var dev/app input "id-\x24{net.release}"`,
			Succeeds: "validate",
			Then: `count 1 {fromReceipt: {unit: net, pointer: /outputs/release, format: "id-{}"}}
				var dev/app input {fromReceipt: {unit: net, pointer: /outputs/release, format: "id-{}"}}; deploy dev; live dev/app v1 input=id-v1`,
		}, {
			Name:     "to two outputs in one string",
			Given:    `var dev/app input "\x24{net.outputs.release}:\x24{net.outputs.size}"`,
			Succeeds: "validate",
			Then:     "count 2 a format holds only one value; omits format:",
		}, {
			Name:     "to a Unit of the same template",
			Given:    `set template spec.unitTemplates.web.spec.terraform.variables.size "\x24{api.outputs.release}"; stack dev/blog`,
			Succeeds: "validate",
			Then:     "count 1 {fromReceipt: {unit: api, pointer: /outputs/release}}",
		}, {
			Name:     "the placeholders of other programs",
			Given:    `var dev/app input "\x24{net.timeout} \x24{other.outputs.id} \x24\x24{net.outputs.release} \x24{app.release}"`,
			Succeeds: "validate",
			Then:     "omits WARN",
		}},
	}.Run(t)
}

func TestToolAsTheKindOfAUnit(t *testing.T) {
	const hint = "use the kind Terraform, and set spec.terraform.tool to opentofu"
	enginetest.Table{
		Rows: []enginetest.Row{
			{Name: "in a template", Given: "stack dev/shop; set template spec.unitTemplates.api.kind OpenTofu", Succeeds: "! validate", Then: "prints " + hint},
			{Name: "for create", Succeeds: "! create unit app -e dev --kind opentofu", Then: "prints " + hint},
		},
	}.Run(t)
}

func TestSharedVersionFileIsWarnedOfOnce(t *testing.T) {
	w := enginetest.New(t)
	w.Configure = func(c *engine.Config) { c.Drivers["Terraform"] = terraform.New(terraform.Options{}) }
	w.Do("unit dev/net; unit dev/app; write .terraform-version 1.11")
	w.Command("validate")
	if got := strings.Count(w.Stderr, `.terraform-version asks for Terraform "1.11"`); got != 1 {
		t.Errorf("want one warning, got:\n%s", w.Stderr)
	}
}
