package inputs_test

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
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
			u, edited := unitOf(t, c.kind, c.spec), f.commits[c.edit]
			if got := f.files.Edit(t.Context(), u, f.first, edited); got != c.want {
				t.Errorf("want %v, got %v", c.want, got)
			}
			want := c.want == inputs.IncidentalEdit
			if got := f.files.OnlyForeign(t.Context(), u, f.first, edited); got != want {
				t.Errorf("only foreign: want %v, got %v", want, got)
			}
			if got := inputs.NewForeignEdits(f.files).Only(t.Context(), u, f.first, edited); got != want {
				t.Errorf("needs no run: want %v, got %v", want, got)
			}
		})
	}
	t.Run("a run asks for more", func(t *testing.T) {
		for _, spec := range []string{app + "prepare: [make]", app + "mayRead: app/dev.tfvars", "source: {path: app, inputs: [main.tf], extraInputs: [app/d*]}"} {
			if inputs.NewForeignEdits(f.files).Only(t.Context(), unitOf(t, "Terraform", spec), f.first, f.commits["app/dev.tfvars"]) {
				t.Errorf("want a run for:\n%s", spec)
			}
		}
	})
	t.Run("the other environment was removed", func(t *testing.T) {
		files, u := newComparer(t, f.store, f.withoutSandbox), unitOf(t, "Terraform", app+"terraform: {varFiles: [stack.tfvars]}")
		for _, commit := range []string{f.commits["app/dev.tfvars"], f.withoutSandbox} {
			if !files.Same(t.Context(), u, f.first, commit) || !inputs.NewForeignEdits(files).Only(t.Context(), u, f.first, commit) {
				t.Error("want the same version, and no run")
			}
			if files.WithSettingsOf(nil).Same(t.Context(), u, f.first, commit) {
				t.Error("want only the chosen documents to count")
			}
		}
	})
}

func unitOf(t *testing.T, kind, text string) inputs.Unit {
	t.Helper()
	spec, err := document.Decode("spec.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return inputs.OfSpec("prod", kind, spec)
}

// countingModules counts the analyses of its Units.
type countingModules struct {
	modules
	analyses *int
}

func (d countingModules) Analyze(s driver.Subject) driver.Analysis {
	*d.analyses++
	return d.modules.Analyze(s)
}

func TestComparersShareTheSettingsOfACommit(t *testing.T) {
	t.Parallel()
	f, settings := newFixture(t), &inputs.SettingsCache{}
	compare := func(checkout string, hidden ...string) (foreign bool, analyses int) {
		repository := &environment.Repository{Store: f.store, Work: authored.Follow(gitstate.EmptySnapshot())}
		tree, err := repository.TreeAt(t.Context(), checkout)
		if err != nil {
			t.Fatal(err)
		}
		if len(hidden) > 0 {
			tree = tree.Without(hidden...)
		}
		drivers := driver.Registry{"Terraform": countingModules{analyses: &analyses}}
		files := inputs.NewComparer(repository, ownership.NewAnalyzer(repository, drivers), drivers, settings).WithSettingsOf(tree)
		foreign = files.Same(t.Context(), unitOf(t, "Terraform", "source: {path: app}"), f.first, f.commits["app/dev.tfvars"])
		return foreign, analyses
	}
	_, first := compare(f.first)
	if foreign, second := compare(f.first); !foreign || second >= first {
		t.Errorf("the same commit: want a foreign setting and fewer than %d analyses, got %v and %d", first, foreign, second)
	}
	if foreign, _ := compare(f.withoutSandbox); foreign {
		t.Error("another commit: want its own documents to decide")
	}
	if foreign, _ := compare(f.first, "deployment/environments/sandbox"); foreign {
		t.Error("a part of the commit: want its own documents to decide")
	}
}
