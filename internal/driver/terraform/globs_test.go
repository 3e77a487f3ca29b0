package terraform_test

import (
	"slices"
	"testing"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

func TestTerragruntUnitFollowsTheFilesetOfItsModule(t *testing.T) {
	t.Parallel()
	tree := treeOf(map[string]string{
		"app/terragrunt.hcl":  "terraform { source = \"..//modules/app\" }\ninputs = { dir = \"config\" }",
		"modules/app/main.tf": "variable \"dir\" {}\nlocals { queues = fileset(\"${path.module}/../../${var.dir}\", \"*/queue.yaml\") }",
	})
	analysis := terraform.New(terraform.Options{}).Analyze(driver.Subject{Spec: analyzedSpec(t, "{backend: {}, terragrunt: {}}"), Tree: tree})
	globs := analysis.Files().Enumerated()
	for file, want := range map[string]bool{
		"config/push/queue.yaml": true, "config/push/owner.txt": false, "app/a.auto.tfvars.json": true, "app/prod.tfvars": false,
	} {
		if got := slices.ContainsFunc(globs, func(glob string) bool { return doublestar.MatchUnvalidated(glob, file) }); got != want {
			t.Errorf("%s: want a match: %t, got %t in %q", file, want, got, globs)
		}
	}
}
