package adopt

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

func TestToolOfExistingUnits(t *testing.T) {
	t.Parallel()
	const (
		own           = ".github/workflows/gitopsctr.yml"
		other         = ".github/workflows/deploy.yml"
		terraformLock = `provider "registry.terraform.io/hashicorp/aws" {}`
		tofuLock      = `provider "registry.opentofu.org/hashicorp/aws" {}`
	)
	type tool = workflowfile.DefaultTool
	container := tool{Name: "opentofu"}
	latest := tool{Name: "terraform"}
	pinned := tool{Name: "terraform", Version: "1.9.0"}
	for name, c := range map[string]struct {
		files files
		// common is the choice for a new workflow, and provided the tool of the jobs.
		common, provided tool
		note             string
	}{
		"nothing":                   {files{}, tool{}, container, noteUnknownTool},
		"the generated workflow":    {files{own: "uses: opentofu/setup-opentofu@v2"}, tool{}, container, noteUnknownTool},
		"OpenTofu":                  {files{"app/" + lockFile: tofuLock}, container, container, noteOpenTofuVersion},
		"Terraform":                 {files{"app/" + lockFile: terraformLock}, latest, latest, noteLatestTerraform},
		"a version in CI":           {files{other: "terraform_version: 1.9.0"}, pinned, pinned, noteInstalledTool},
		"Atlantis":                  {files{atlantisFile: "projects: [{dir: app, terraform_version: v1.9.0}]"}, pinned, pinned, noteInstalledTool},
		"Terragrunt":                {files{"app/terragrunt.hcl": `terraform_binary = "terraform"`}, latest, latest, noteLatestTerraform},
		"two tools":                 {files{"app/" + lockFile: terraformLock, "db/" + lockFile: tofuLock}, tool{}, container, noteOtherTool + noteOpenTofuVersion},
		"two versions":              {files{"app/mise.toml": `terraform = "1.9.0"`, "db/mise.toml": `terraform = "1.8.0"`}, latest, latest, noteOtherTool},
		"the jobs run another tool": {files{other: "terraform_version: 1.9.0"}, pinned, container, noteOtherTool},
		"the jobs have a range":     {files{other: "terraform_version: 1.9.0"}, pinned, tool{Name: "terraform", Version: "1.9.x"}, noteInstalledTool},
		"the team's own program":    {files{"app/" + lockFile: terraformLock}, latest, tool{}, ""},
		"required_version": {files{"app/v.tf": `terraform { required_version = "1.9.0" }`, "app/" + lockFile: tofuLock},
			container, container, noteOpenTofuVersion + noteRequiredOfTerraform},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.files["app/main.tf"] = s3("app")
			c.files["db/main.tf"] = "" // it is no root by its files
			choice, err := ChooseTools(treeOf(c.files), []string{"app", "db"}, own)
			if err != nil {
				t.Fatal(err)
			}
			note := ""
			for _, n := range choice.Notes(map[string][]tool{"app": {c.provided}, "db": {c.provided}}, true) {
				note += n.Text
			}
			if choice.Common() != c.common || note != c.note {
				t.Errorf("want %v with %q, got %v with %q", c.common, c.note, choice.Common(), note)
			}
		})
	}
}
