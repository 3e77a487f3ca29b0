package adopt

import "testing"

func TestHiddenDirectories(t *testing.T) {
	t.Parallel()
	unusual := files{".ci/a/main.tf": s3("a"), ".ci/b/main.tf": s3("b")}
	checkLayouts(t, map[string]layout{
		"a usual name":      {files: files{".infra/dev/main.tf": s3("dev"), ".infra/prod/main.tf": s3("prod")}, units: list("dev/shop", "prod/shop")},
		"an unusual name":   {files: unusual, notes: list(askHidden)},
		"a Terragrunt unit": {files: files{".ci/a/terragrunt.hcl": ""}, notes: list(askHidden)},
		"one on request":    {files: unusual, answers: Answers{Environments: list(".ci/a:dev")}, units: list("dev/ci-a"), notes: list(askHidden)},
		"all on request":    {files: unusual, answers: Answers{Environments: list(".ci:dev")}, units: list("dev/ci-a", "dev/ci-b")},
		"excluded":          {files: unusual, answers: Answers{Exclude: list(".ci/*")}},
		"with Units":        {files: unusual, existing: []ExistingUnit{{Name: "a", SourcePath: ".ci/a"}, {Name: "b", SourcePath: "./.ci/b"}}},
		"no root":           {files: files{".ci/module/main.tf": sized, ".terraform/modules/a/main.tf": s3("a"), ".ci/.terraform/a/main.tf": s3("a")}},
	})
}
