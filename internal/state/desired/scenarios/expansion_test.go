package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestExpansionOfATemplate(t *testing.T) {
	enginetest.Table{
		Given: `stack prod/orders; stack prod/billing; stack dev/orders; set prod spec {parameters: {domain: example.test}}
			set template spec.parameters [{name: domain, type: string, default: "${{ environment }}.example.test"}, {name: replicas, type: integer, default: 1}]
			set template spec.unitTemplates.web.spec.terraform.variables.image "${{ stack }}.${{ parameters.domain }}"
			set template spec.unitTemplates.web.spec.terraform.variables.size "${{ parameters.replicas }}"
			set prod/orders spec {template: service, parameters: {replicas: 3}, overrides: {web: {terraform: {variables: {disk: gold}}}}}
			push`,
		Rows: []enginetest.Row{{
			Name:     "validate prints the plain Units only if it is verbose",
			Given:    "validate; omits WARN; validate deployment/environments/prod/stacks/orders.yaml; omits # orders/web",
			Succeeds: "validate --verbose deployment/environments/prod/stacks/orders.yaml",
			Prints:   "¶# orders/web¶",
			Then: `stdout ¶image: orders.example.test¶; stdout ¶size: 3¶; stdout ¶unit: orders/api¶
				dependencies -e prod --unit orders/web --list --from worktree; stdout ¶orders/api¶`,
		}, {
			Name:    "none of these settings is portable",
			Refuses: "validate --portable",
			Says:    "service.yaml:…: /spec/interpolate",
			Then: `stderr ¶…/spec/parameters/0/default; stderr ¶…prod/environment.yaml:…: /spec/parameters
				stderr ¶…orders.yaml:…: /spec/overrides`,
			Allows: "validate",
		}, {
			Name:     "the desired branch has all that a run without documents needs",
			Given:    "apply -e prod --authored --yes",
			Succeeds: "converge -e prod --authored=false --yes",
			Then: `live prod/orders/web v1 disk=gold image=orders.example.test input=v1 size=3
				live prod/billing/web v1 image=billing.example.test input=v1 size=1
				unchanged deploy prod; deploy dev; live dev/orders/web v1 image=orders.dev.example.test input=v1 size=1`,
		}, {
			Name: "an error names the origin of its value, and unused values are reported",
			Given: `set prod/orders spec.overrides.web {timeout: long, retries: null}; set prod spec.parameters {domian: example.test}
				push`,
			Refuses: "validate",
			Says:    "service.yaml:…: /spec/unitTemplates/web/spec/timeout: …(with the override at deployment/environments/prod/stacks/orders.yaml:",
			Then: `stderr orders.yaml:…: /spec/overrides/web/retries: removes nothing
				stderr environment.yaml:…: /spec/parameters/domian: no template of this environment's Stacks declares
				unchanged ! converge -e prod --yes; stderr /spec/unitTemplates/web/spec/timeout: …(with the override at`,
			Allows: "unset prod/orders spec.overrides; unset prod spec.parameters; validate",
		}, {
			Name: "an override can give a source to a template that has none",
			Given: `write deployment/stack-templates/jobs.yaml {apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: jobs}, spec: {parameters: []}}
				set deployment/stack-templates/jobs.yaml spec.unitTemplates.job {apiVersion: unit.gitopsctr.io/v1, kind: Command}
				set deployment/stack-templates/jobs.yaml spec.unitTemplates.job.spec.commands.apply cat release
				set dev/orders spec {template: jobs, overrides: {job: {source: {path: modules/orders}}}}; push
				apply -e dev --authored --yes`,
			Succeeds: "converge -e dev --authored=false --yes",
			Says:     "SUCCEEDED: orders/job",
		}},
	}.Run(t)
}
