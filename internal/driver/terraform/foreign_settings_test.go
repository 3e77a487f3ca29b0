package terraform_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

// isUnread reports whether the analysis of production's Unit rules out that it reads app/env/dev.tfvars.
func isUnread(t *testing.T, code string, more map[string]string, env ...string) bool {
	t.Helper()
	const file = "app/env/dev.tfvars"
	files := map[string]string{"app/main.tf": code + "\n", file: "size = 1\n", "app/env/prod.tfvars": "stage = \"prod\"\n", "app/more.tfvars.json": "{}"}
	maps.Copy(files, more)
	tree := treeOf(files)
	a := terraform.New(terraform.Options{Env: env}).Analyze(driver.Subject{Spec: analyzedSpec(t, "{varFiles: [env/prod.tfvars, more.tfvars.json]}"), Tree: tree})
	for _, read := range a.Files().Reads {
		if slices.Contains(read.Matches(tree), file) {
			return false
		}
	}
	return a.Ignores(file)
}

const callsModule = `module "m" { source = "../m" }`

func TestVarFileThatMayBeReadIsNotIgnored(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		code  string
		files map[string]string
		env   []string
	}{
		"a constant path":           {code: `locals { a = file("env/dev.tfvars") }`},
		"a computed name":           {code: `locals { a = file("${path.module}/env/${lower("DEV")}.tfvars") }`},
		"a computed directory":      {code: `locals { a = filemd5("${lower("ENV")}/dev.tfvars") }`},
		"a computed extension":      {code: `locals { a = file("env/dev.${lower("TFVARS")}") }`},
		"a computed path":           {code: `locals { a = [for f in var.files : file(f)] }`},
		"a listing":                 {code: `locals { a = fileset(path.module, "env/*") }`},
		"a computed listing":        {code: `locals { a = fileset(lower("ENV"), "*") }`},
		"a data source":             {code: `data "local_file" "a" { filename = "${path.module}/env/dev.tfvars" }`},
		"an upload":                 {code: `resource "aws_s3_object" "a" { source = "env/${each.key}.tfvars" }`},
		"a format":                  {code: `resource "aws_s3_object" "a" { source = format("env/%s.tfvars", each.key) }`},
		"a late archive":            {code: "data \"archive_file\" \"a\" {\n source_dir = \"env\"\n depends_on = [null_resource.b]\n}"},
		"a build context":           {code: "resource \"docker_image\" \"a\" {\n build { context = path.root }\n}"},
		"an external program":       {code: `data "external" "a" { program = ["sh", "read.sh"] }`},
		"a provisioner":             {code: "resource \"terraform_data\" \"a\" {\n provisioner \"local-exec\" { command = \"./read.sh\" }\n}"},
		"an argument of a module":   {code: "module \"m\" {\n source = \"acme/m/aws\"\n settings = [\"env/dev.tfvars\"]\n}"},
		"a local module":            {code: callsModule, files: map[string]string{"m/main.tf": `locals { a = file("${path.root}/env/${var.a}") }`}},
		"a program in that module":  {code: callsModule, files: map[string]string{"m/main.tf": `data "external" "a" { program = ["read"] }`}},
		"a template":                {code: `locals { a = templatefile("a.tpl", {}) }`, files: map[string]string{"app/a.tpl": `${file(name)}`}},
		"its own var file":          {files: map[string]string{"app/env/prod.tfvars": `peers = { dev = "env/dev.tfvars" }`}},
		"its own var file in JSON":  {files: map[string]string{"app/more.tfvars.json": `{"peers": ["env/dev.tfvars"]}`}},
		"an automatic var file":     {files: map[string]string{"app/a.auto.tfvars": `peers = ["env/dev.tfvars"]`}},
		"code in JSON":              {files: map[string]string{"app/a.tf.json": `{"locals": {"a": "${file(var.a)}"}}`}},
		"code that cannot be read":  {code: "locals {"},
		"an argument of the job":    {env: []string{"TF_CLI_ARGS_plan=-var-file=env/dev.tfvars"}},
		"a variable of the job":     {code: "variable \"a\" { default = \"a.txt\" }\nlocals { a = file(var.a) }", env: []string{"TF_VAR_a=env/dev.tfvars"}},
		"a local named description": {code: "locals { description = \"env/dev.tfvars\" }\ndata \"local_file\" \"a\" { filename = local.description }"},
	} {
		t.Run(name, func(t *testing.T) {
			if isUnread(t, c.code, c.files, c.env...) {
				t.Error("the file counts as unread")
			}
		})
	}
}

func TestVarFileOfAnotherEnvironmentIsIgnored(t *testing.T) {
	t.Parallel()
	files := map[string]string{"app/a.tpl": "${name}", "app/README.md": "terraform apply -var-file=env/dev.tfvars", "m/main.tf": "locals { a = file(\"${path.module}/${var.a}\") }"}
	for name, code := range map[string]string{
		"a comment":           "# The sizes are in env/dev.tfvars.",
		"a description":       `variable "size" { description = "See env/dev.tfvars" }`,
		"its own file":        `locals { a = file("env/${var.stage}.tfvars") }`,
		"another directory":   `locals { a = file("${path.module}/policies/${each.key}") }`,
		"another extension":   `locals { a = file("${each.key}.json") }`,
		"a template":          `locals { a = templatefile("a.tpl", {}) }`,
		"paths of no files":   "resource \"aws_iam_role\" \"a\" {\n path = \"/\"\n name = \"env\"\n prefix = \"\"\n}",
		"a remote module":     `module "m" { source = "acme/m/aws" }`,
		"a local module":      callsModule,
		"a credential plugin": "provider \"kubernetes\" {\n exec { command = \"aws\" }\n}",
	} {
		t.Run(name, func(t *testing.T) {
			if !isUnread(t, code, files) {
				t.Error("the file counts as read")
			}
		})
	}
}
