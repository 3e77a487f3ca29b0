package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

func TestDeeplyNestedTerraformFileIsRefused(t *testing.T) {
	nested := func(levels int) string { return strings.Repeat("[", levels) + strings.Repeat("]", levels) }
	var rows []enginetest.Row
	for name, format := range map[string]string{
		"deep.tf":          `\nlocals { x = VALUE }`,
		"deep.tf.json":     `\n{"locals": VALUE}`,
		"deep.auto.tfvars": `\nx = [VALUE]`,
		"named.tfvars":     `\nx = [VALUE]`,
	} {
		write := func(levels int) string {
			return "write modules/app/" + name + " " + strings.Replace(format, "VALUE", nested(levels-1), 1) + "; push"
		}
		refusal := "modules/app/" + name + " line 2: More than 1,000 levels of brackets"
		rows = append(rows, enginetest.Row{
			Name:    name,
			Given:   write(1001),
			Refuses: "converge -e dev --yes",
			Says:    refusal,
			Then:    "! validate; prints " + refusal,
			Allows:  write(1000) + "; validate",
		})
	}
	rows = append(rows, enginetest.Row{
		Name: "an include of Terragrunt",
		Given: `set dev/app spec.terraform {terragrunt: {}, backend: {}, variables: {}, observeOutputs: []}
			write modules/app/terragrunt.hcl include "root" { path = "../root.hcl" }
			write modules/root.hcl inputs = ` + nested(1001) + "; push",
		Refuses: "validate",
		Says:    "modules/root.hcl line 1: More than 1,000 levels of brackets",
		Allows:  "write modules/root.hcl inputs = {}; push; validate",
	})
	enginetest.Table{Given: "unit dev/app; write modules/app/named.tfvars x = 1; set dev/app spec.terraform.varFiles [named.tfvars]", Rows: rows}.Run(t)
}
