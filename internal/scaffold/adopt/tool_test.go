package adopt

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

func TestToolFromEvidence(t *testing.T) {
	t.Parallel()
	const (
		workflow      = ".github/workflows/deploy.yml"
		terraformLock = `provider "registry.terraform.io/hashicorp/aws" {}`
		tofuLock      = `provider "registry.opentofu.org/hashicorp/aws" {}`
	)
	requires := func(constraint string) string { return `terraform { required_version = "` + constraint + `" }` }
	language := func(argument string) string { return "language {\n  compatible_with { " + argument + " }\n}" }
	compatible := language(`opentofu = "1.12.3"`)
	for name, c := range map[string]struct {
		files      files
		tool, note string
	}{
		"nothing":                              {files{}, "", noteUnknownTool},
		"a lock file":                          {files{"app/" + lockFile: terraformLock}, " terraform", noteTerraformVersion},
		"the lock file of another root":        {files{"db/" + lockFile: tofuLock}, " opentofu", noteOpenTofuVersion},
		"its own lock file wins":               {files{"app/" + lockFile: tofuLock, workflow: "uses: hashicorp/setup-terraform@v3"}, " opentofu", noteConflictingPins + noteOpenTofuVersion},
		"a version file keeps the version":     {files{".terraform-version": "1.9.0\n", workflow: "terraform_version: 1.8.0"}, " terraform", noteConflictingPins},
		"the nearest version file":             {files{".terraform-version": "1.9.0", "app/.tool-versions": "opentofu 1.10.0\n"}, " opentofu", ""},
		"mise":                                 {files{"mise.toml": "[tools]\nterraform = \"1.9.0\"\n"}, " terraform=1.9.0", ""},
		"a setup action":                       {files{workflow: "uses: hashicorp/setup-terraform@v3\nwith: {terraform_version: '1.9.0'}"}, " terraform=1.9.0", ""},
		"an image":                             {files{".gitlab-ci.yml": "image: hashicorp/terraform:1.9.0"}, " terraform=1.9.0", ""},
		"a range":                              {files{workflow: "terraform_version: 1.9.x"}, " terraform", noteTerraformVersion},
		"two versions":                         {files{workflow: "TERRAFORM_VERSION: 1.9.0\nterraform_version: 1.8.0"}, " terraform", noteConflictingPins + noteTerraformVersion},
		"two version files":                    {files{".terraform-version": "1.9.0", ".tool-versions": "terraform 1.8.0"}, " terraform", noteConflictingPins},
		"mise and CI differ":                   {files{"mise.toml": "terraform = \"1.9.0\"", workflow: "TF_VERSION: 1.8.0"}, " terraform=1.9.0", noteConflictingPins},
		"pins that agree":                      {files{".terraform-version": "1.9.0", ".tool-versions": "terraform 1.9.0", workflow: "TF_VERSION: 1.9.0"}, " terraform", ""},
		"a job for each root":                  {files{"app/.terraform-version": "1.9.0", workflow: "terraform_version: 1.9.0\nterraform_version: 1.8.0"}, " terraform", ""},
		"required_version":                     {files{"app/v.tf": requires("1.9.0"), "app/" + lockFile: terraformLock}, " terraform=1.9.0", ""},
		"required_version of OpenTofu":         {files{"app/v.tofu": requires(">= 1.6, = 1.10")}, " opentofu=1.10.0", ""},
		"required_version before OpenTofu":     {files{"app/v.tf": requires("1.5.7"), "app/" + lockFile: tofuLock}, " opentofu", noteRequiredOfTerraform + noteOpenTofuVersion},
		"required_version of either tool":      {files{"app/v.tf": requires("1.9.8"), "app/" + lockFile: tofuLock}, " opentofu", noteRequiredOfTerraform + noteOpenTofuVersion},
		"required_version in both files":       {files{"app/a.tf": requires("1.9.8"), "app/v.tofu": requires("1.9.1")}, " opentofu=1.9.1", ""},
		"required_version beside .tofu":        {files{"app/a.tf": requires("1.9.8"), "app/v.tofu": requires(">= 1.6")}, " opentofu", noteRequiredOfTerraform + noteOpenTofuVersion},
		"required_version agrees with CI":      {files{"app/v.tf": requires("1.9.1"), workflow: "tofu_version: 1.9.1"}, " opentofu=1.9.1", ""},
		"required_version in JSON":             {files{"app/v.tofu.json": `{"terraform": {"required_version": "1.9.1"}}`}, " opentofu=1.9.1", ""},
		"required_version is a range":          {files{"app/v.tofu": requires(">= 1.9.0, != 1.9.1")}, " opentofu", noteOpenTofuVersion},
		"required_version is overridden":       {files{"app/v.tofu": requires("1.9.0"), "app/override.tf": requires("~> 1.9")}, " opentofu", noteOpenTofuVersion},
		"required_version without a tool":      {files{"app/v.tf": requires("1.9.0")}, "", noteRequiredVersion + noteUnknownTool},
		"required_version agrees":              {files{"app/v.tf": requires("1.9.0"), ".terraform-version": "1.9.0"}, " terraform", ""},
		"required_version differs":             {files{"app/v.tf": requires("1.9.0"), workflow: "terraform_version: 1.8.0"}, " terraform=1.8.0", noteRequiredVersion},
		"required_version selects a job":       {files{"app/v.tf": requires("1.9.0"), workflow: "terraform_version: 1.9.0\nterraform_version: 1.8.0"}, " terraform=1.9.0", ""},
		"compatible_with":                      {files{"app/v.tf": compatible}, " opentofu=1.12.3", ""},
		"compatible_with in JSON":              {files{"app/v.tf.json": `{"language": {"compatible_with": {"opentofu": "1.12.3"}}}`}, " opentofu=1.12.3", ""},
		"compatible_with is a range":           {files{"app/v.tf": language(`opentofu = ">= 1.12"`)}, " opentofu", noteOpenTofuVersion},
		"compatible_with is no literal":        {files{"app/v.tf": language(`opentofu = var.v`)}, " opentofu", noteOpenTofuVersion},
		"compatible_with another program":      {files{"app/v.tf": language(`other = "1.12.3"`)}, "", noteUnknownTool},
		"compatible_with and required_version": {files{"app/a.tf": requires("1.9.8"), "app/v.tf": compatible}, " opentofu=1.12.3", ""},
		"compatible_with is not overridden":    {files{"app/v.tf": compatible, "app/override.tf": requires("~> 1.9")}, " opentofu=1.12.3", ""},
		"compatible_with differs":              {files{"app/v.tf": compatible, ".opentofu-version": "1.13.0"}, " opentofu", noteRequiredVersion},
		"a series of OpenTofu":                 {files{workflow: `tofu_version: "1.13"`}, " opentofu", noteOpenTofuVersion},
		"a command":                            {files{"Makefile": "# was: terraform apply\nall:\n\ttofu apply\n"}, " opentofu", noteOpenTofuVersion},
		"both tools":                           {files{"a.sh": "terraform plan", "b.sh": "tofu plan"}, "", noteUnknownTool},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.files["app/main.tf"] = s3("app")
			p, err := Propose(treeOf(c.files), Options{Environment: "prod", ForAction: true})
			if err != nil {
				t.Fatal(err)
			}
			note := ""
			for _, n := range p.Notes {
				note += n.Text
			}
			if got := describe(p.Units[0]); got != "prod/app"+c.tool || note != c.note {
				t.Errorf("want%s with %q, got %s with %q", c.tool, c.note, got, note)
			}
		})
	}
}

func TestToolOfACreatedUnit(t *testing.T) {
	t.Parallel()
	const (
		own  = ".github/workflows/gitopsctr.yml"
		size = `variable "size" {}`
	)
	for name, c := range map[string]struct {
		dir             string
		files           files
		tool, has, note string
	}{
		"no evidence":            {"app", files{"app/main.tf": s3("app")}, "", "", noteUnknownTool},
		"a .tofu file":           {"app", files{"app/main.tf": s3("app"), "app/queue.tofu": size}, "opentofu", "# size: any", noteOpenTofuVersion},
		"only .tofu files":       {"app", files{"app/main.tofu": s3("app")}, "opentofu", "", noteOpenTofuVersion},
		"a hidden directory":     {".ci/app", files{".ci/app/main.tf": s3("app"), ".ci/app/queue.tofu.json": "{}"}, "opentofu", "", noteOpenTofuVersion},
		"an unreadable module":   {"app", files{"app/main.tf": "nonsense {", "app/queue.tofu": size}, "opentofu", "", noteOpenTofuVersion},
		"a neighbour's .tofu":    {"app", files{"app/main.tf": s3("app"), "db/main.tofu": s3("db")}, "", "", noteUnknownTool},
		"a version in CI":        {"app", files{"app/main.tf": s3("app"), "a.sh": "TERRAFORM_VERSION=1.9.0"}, "terraform", `version: "1.9.0"`, ""},
		"the generated workflow": {"app", files{"app/main.tf": s3("app"), own: "uses: opentofu/setup-opentofu@v2"}, "", "", noteUnknownTool},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			u, notes, err := Fit(treeOf(c.files), scaffold.Unit{Environment: "dev", Name: "app", Kind: "Terraform", SourcePath: c.dir}, own)
			if err != nil {
				t.Fatal(err)
			}
			fitted, _ := u.(scaffold.TerraformUnit)
			note := ""
			for _, n := range notes {
				note += n.Text
			}
			if fitted.Tool != c.tool || !strings.Contains(u.YAML(), c.has) || note != c.note {
				t.Errorf("want the tool %q, %q and the note %q, got %q and:\n%s", c.tool, c.has, c.note, note, u.YAML())
			}
		})
	}
}
