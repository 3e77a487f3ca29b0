package inputs_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
)

// otherEnvironment has a direct Unit and a Stack that name var files.
var otherEnvironment = map[string]string{
	"environment.yaml": "{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: sandbox}, spec: {}}",
	"units/app.yaml": `{apiVersion: unit.gitopsctr.io/v1, kind: Terraform, metadata: {name: app},
  spec: {source: {path: app}, terraform: {varFiles: [dev.tfvars, linked.tfvars, ../modules/net/main.tf]}}}`,
	"stacks/web.yaml": "{apiVersion: gitopsctr.io/v1, kind: Stack, metadata: {name: web}, spec: {template: web, parameters: {file: stack.tfvars}}}",
	"stack-templates/web.yaml": `{apiVersion: gitopsctr.io/v1, kind: StackTemplate, metadata: {name: web}, spec: {
  parameters: [{name: file, type: string}],
  unitTemplates: {app: {apiVersion: unit.gitopsctr.io/v1, kind: Terraform,
    spec: {source: {path: app}, terraform: {varFiles: [{fromParameter: {name: file}}]}}}}}}`,
}

func TestForeignSettings(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	commit, err := f.store.SourceSnapshot(t.Context(), f.first)
	if err != nil {
		t.Fatal(err)
	}
	files := f.files.WithoutForeignSettings(authored.Follow(commit))
	const app = "source: {path: app}\n"
	for _, c := range []struct {
		name, kind, spec, edit string
		want                   inputs.Edit
	}{
		{"named by another Unit", "Terraform", app, "app/dev.tfvars", inputs.IncidentalEdit},
		{"named by the Unit of a Stack", "Terraform", app, "app/stack.tfvars", inputs.IncidentalEdit},
		{"named by no Unit", "Terraform", app, "app/README", inputs.OwnEdit},
		{"named by both", "Terraform", app + "terraform: {varFiles: [./dev.tfvars]}", "app/dev.tfvars", inputs.OwnEdit},
		{"named in an argument", "Terraform", app + "env: {TF_CLI_ARGS: -var-file=dev.tfvars}", "app/dev.tfvars", inputs.OwnEdit},
		{"read by the code", "Terraform", app + "reads: app/*.tfvars", "app/dev.tfvars", inputs.OwnEdit},
		{"the target of a link", "Terraform", app, "app/linked.tfvars", inputs.OwnEdit},
		{"an external input", "Terraform", app, "modules/net/main.tf", inputs.OwnEdit},
		{"another kind", "Command", app, "app/dev.tfvars", inputs.OwnEdit},
		{"another directory", "Terraform", "source: {path: .}", "app/dev.tfvars", inputs.OwnEdit},
		{"no input", "Terraform", app, "other/main.tf", inputs.Unedited},
	} {
		t.Run(c.name, func(t *testing.T) {
			spec, err := document.Decode("spec.yaml", []byte(c.spec))
			if err != nil {
				t.Fatal(err)
			}
			if got := files.Edit(t.Context(), inputs.OfSpec("prod", c.kind, spec), f.first, f.commits[c.edit]); got != c.want {
				t.Errorf("want %v, got %v", c.want, got)
			}
		})
	}
}
