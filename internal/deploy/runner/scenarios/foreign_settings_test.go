package scenarios

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// In both environments, app has a var file of its own in the shared root, and web reads app.
const sharedRoot = `write modules/app/dev.tfvars size = 1; write modules/app/prod.tfvars size = 1
	unit dev/app; set dev/app spec.terraform.varFiles [dev.tfvars]; unit dev/web app
	unit prod/app; set prod/app spec.terraform.varFiles [prod.tfvars]; unit prod/web app
	set prod spec.policy.equalInputs carry
	`

var foreignSteps = map[string]enginetest.Step{
	"edit-dev":   enginetest.Macro("write modules/app/dev.tfvars size = 2"),
	"deploy-all": enginetest.Macro("deploy dev; deploy prod"),
	"stack-files": enginetest.Macro(`write modules/shop/dev.tfvars size = 1; write modules/shop/prod.tfvars size = 1
		set template spec.unitTemplates.api.spec.terraform.varFiles ["${{ environment }}.tfvars"]`),
}

func TestForeignSettingsRunNothing(t *testing.T) {
	const (
		converge = "converge -e prod --yes"
		incident = "deploy-all; drift prod/app fixed; edit-dev; push"
		kept     = "ran none; live prod/app fixed"
	)
	enginetest.Table{
		Steps: foreignSteps,
		Given: sharedRoot + "unset prod spec.promotion",
		Rows: []enginetest.Row{{
			Name:     "carry",
			Given:    incident,
			Succeeds: converge,
			Says:     "2 Units did not have to run",
			Then:     kept + "; show desired/prod:units/app.yaml; prints ${HEAD}; deploy dev; ran dev/app dev/web",
		}, {
			Name:     "the plan predicts it",
			Given:    incident,
			Succeeds: "plan -e prod",
			Prints:   "2 Units will not have to run",
		}, {
			Name:     "also without drivers",
			Given:    incident,
			Succeeds: "plan -e prod --documents-only",
			Prints:   "2 Units will not have to run",
		}, {
			Name:     "status shows no pending work",
			Given:    incident,
			Succeeds: "status -e prod",
			Then:     "omits dev.tfvars; omits undeployed; status -e dev; prints dev.tfvars",
		}, {
			Name:     "a review is required",
			Given:    "deploy-all; set prod spec.policy.reviewedPlan require; drift prod/app fixed; edit-dev; push",
			Succeeds: converge,
			Then:     kept,
		}, {
			Name:     "a consumer reads the commit of the producer",
			Given:    "var prod/web input {fromReceipt: {unit: app, pointer: /applied/sourceRevision}}; " + incident,
			Succeeds: converge,
			Then:     kept,
		}, {
			Name:     "the other environment is removed with its file",
			Given:    "deploy-all; remove modules/app/dev.tfvars dev/web dev/app; push",
			Succeeds: converge,
			Then:     "ran none",
		}, {
			Name:     "another environment gets a file",
			Given:    "deploy-all; write modules/app/more.tfvars size = 3; set dev/app spec.terraform.varFiles [dev.tfvars, more.tfvars]; push",
			Succeeds: converge,
			Then:     "ran none",
		}, {
			Name:     "the Units of Stacks",
			Given:    "stack dev/shop; stack prod/shop; stack-files; deploy-all; write modules/shop/dev.tfvars size = 2; push",
			Succeeds: converge,
			Then:     "ran none; deploy dev; ran dev/shop/api dev/shop/web",
		}, {
			Name:     "a reapply afterwards",
			Given:    incident + "; " + converge,
			Succeeds: "reconcile -e prod --unit app --reapply",
			Then:     "live prod/app v1; " + converge + "; ran none",
		}, {
			Name:     "a rollback afterwards",
			Given:    "deploy-all; edit-dev; deploy prod; mark carried desired/prod; release app v2; deploy prod",
			Succeeds: "rollback -e prod --to-desired-revision ${carried} --reason broken",
			Then:     converge + "; live prod/app v1",
		}, {
			Name:     "plan, without changes",
			Given:    "set prod spec.policy.equalInputs plan; deploy-all; edit-dev; push",
			Succeeds: "plan -e prod",
			Prints:   "2 Units will not have to run",
			Then:     converge + "; ran none",
		}, {
			Name:     "plan, with changes",
			Given:    "set prod spec.policy.equalInputs plan; " + incident,
			Succeeds: "plan -e prod",
			Prints:   "1 to update",
			Then:     converge + "; ran prod/app; live prod/app v1",
		}, {
			Name:     "the default",
			Given:    "unset prod spec.policy; " + incident,
			Succeeds: "status -e prod",
			Prints:   "dev.tfvars",
			Then:     converge + "; ran prod/app prod/web; live prod/app v1",
		}},
	}.Run(t)
}

func TestOtherChangesRunDespiteForeignSettings(t *testing.T) {
	var rows []enginetest.Row
	for _, c := range []struct{ name, before, with string }{
		{name: "its own var file", with: "write modules/app/prod.tfvars size = 2"},
		{name: "its code", with: "write modules/app/more.tf locals {}"},
		{name: "a file that no Unit names", with: "write modules/app/notes text"},
		{name: "its document", with: "var prod/app disk 1"},
		{name: "it starts to use the file", with: "set prod/app spec.terraform.varFiles [dev.tfvars]"},
		{name: "both name the file", before: "set prod/app spec.terraform.varFiles [dev.tfvars, prod.tfvars]"},
		{name: "its code reads the file", before: `write modules/app/more.tf locals { a = file(lower("DEV.TFVARS")) }`},
		{name: "an argument names the file", before: "set prod/app spec.env.TF_CLI_ARGS_plan -var-file=/work/modules/app/dev.tfvars"},
		{name: "an extra input matches the file", before: "set prod/app spec.source.extraInputs [modules/app/*.tfvars]"},
		{name: "it has a prepare command", before: "set prod/app spec.prepare [echo]"},
		{name: "it has an attempt record", with: "drift prod/app fixed; break prod/app; ! reconcile -e prod --unit app --reapply; mend prod/app"},
	} {
		rows = append(rows, enginetest.Row{Name: c.name, Given: c.before + "\ndeploy prod\n" + c.with + "\nedit-dev; push",
			Succeeds: "status -e prod", Prints: "pushed", Then: "converge -e prod --yes; ran prod/app"})
	}
	enginetest.Table{Steps: foreignSteps, Given: sharedRoot + "unset prod spec.promotion", Rows: rows}.Run(t)
}

func TestPromotionOfForeignSettings(t *testing.T) {
	const promote = "promote -e prod; converge -e prod --yes"
	enginetest.Table{
		Steps: foreignSteps,
		Given: sharedRoot + "set prod spec.policy.promote proven; deploy dev; " + promote,
		Rows: []enginetest.Row{{
			Name:     "it runs nothing",
			Given:    "drift prod/app fixed; edit-dev; deploy dev; promote -e prod",
			Succeeds: "converge -e prod --yes",
			Then:     "ran none; live prod/app fixed",
		}, {
			Name:     "the target's own settings pass through a source that carries",
			Given:    "set dev spec.policy.equalInputs carry; write modules/app/prod.tfvars size = 2; deploy dev; ran none; promote -e prod",
			Succeeds: "converge -e prod --yes",
			Then:     "ran prod/app",
		}},
	}.Run(t)
}
