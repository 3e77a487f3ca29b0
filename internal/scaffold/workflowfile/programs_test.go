package workflowfile

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform"
)

const (
	terraformUnit  = "Terraform source: {path: live/app}, terraform: {backend: {}, variables: {}, observeOutputs: []}"
	terragruntUnit = "Terraform source: {path: live/app}, terraform: {backend: {}, variables: {}, observeOutputs: [], terragrunt: {}}"
	externalData   = `data "external" "zip" { program = ["python3", "zip.py"] }`
)

// workflowFor returns the workflow of one Unit. files alternates names and contents.
func workflowFor(t *testing.T, unit string, files ...string) Workflow {
	t.Helper()
	tree := sourceTree{fstest.MapFS{}}
	for i := 0; i < len(files); i += 2 {
		tree.MapFS[files[i]] = &fstest.MapFile{Data: []byte(files[i+1])}
	}
	drivers := driver.NewRegistry(terraform.New(terraform.Options{}), &manifests.Driver{})
	w := New(tree, drivers, []Environment{environmentOf(t, "dev", unit)})
	w.Leases = true
	return w
}

func TestNewWorkflowRunsOnTheHostIfARootMayStartAProgram(t *testing.T) {
	t.Parallel()
	const (
		main, config, include = "live/app/main.tf", "live/app/terragrunt.hcl", `include { path = find_in_parent_folders("root.hcl") }`
		callsLocal            = `module "m" { source = "../../modules/m" }`
		localSource           = `terraform { source = "../../modules//m" }`
		plain                 = `resource "terraform_data" "a" {}`
		plugin                = "provider \"kubernetes\" {\nhost = \"${dependency.eks.outputs.host}\"\nexec {\ncommand = \"aws\"\n}\n}\n"
	)
	for name, test := range map[string]struct {
		unit  string
		files []string
		want  bool
	}{
		"a plain root":                  {terraformUnit, []string{main, callsLocal, "modules/m/main.tf", plain}, false},
		"the root":                      {terraformUnit, []string{main, externalData}, true},
		"its module":                    {terraformUnit, []string{main, callsLocal, "modules/m/main.tf", externalData}, true},
		"a module that it doesn't call": {terraformUnit, []string{main, plain, "modules/m/main.tf", externalData}, false},
		"a plain Terragrunt unit": {terragruntUnit, []string{config, include + "\n" + localSource, "modules/m/main.tf", plain,
			"live/root.hcl", "generate \"p\" {\ncontents = <<E\nprovider \"random\" {}\nE\n}"}, false},
		"Terragrunt's local module":  {terragruntUnit, []string{config, localSource, "modules/m/main.tf", externalData}, true},
		"Terragrunt's remote module": {terragruntUnit, []string{config, `terraform { source = "tfr:///acme/m/aws?version=1.0.0" }`}, true},
		"an included hook": {terragruntUnit, []string{config, include, main, plain,
			"live/root.hcl", "terraform {\nbefore_hook \"lint\" { execute = [\"tflint\"] }\n}"}, true},
		"run_cmd in a file that is read": {terragruntUnit, []string{config, `locals { a = read_terragrunt_config("../env.hcl") }`, main, plain,
			"live/env.hcl", `locals { id = run_cmd("aws", "sts") }`}, true},
		"a generated provider": {terragruntUnit, []string{config, include, main, plain,
			"live/root.hcl", "generate \"p\" {\ncontents = <<E\n" + plugin + "E\n}"}, true},
		"a provider from a template": {terragruntUnit, []string{config, `generate "p" { contents = templatefile("../p.tftpl", {}) }`, main, plain,
			"live/p.tftpl", plugin}, true},
	} {
		text, _ := updated(t, workflowFor(t, test.unit, test.files...), "")
		if strings.Contains(text, "/host@") != test.want || strings.Contains(text, setupOpenTofu) != test.want {
			t.Errorf("%s: want the host variant with the container's tool: %t", name, test.want)
		}
	}
}

func TestAProgramOfARootDoesNotSwitchAnExistingWorkflow(t *testing.T) {
	t.Parallel()
	container, _ := updated(t, workflowFor(t, terraformUnit), "")
	ownRunner := strings.NewReplacer("gitopsctr@", "gitopsctr/host@", "ubuntu-latest", "self-hosted").Replace(container)
	ownRunner, _ = updated(t, workflowFor(t, terraformUnit), ownRunner)
	w := workflowFor(t, terraformUnit, "live/app/main.tf", externalData)
	for name, existing := range map[string]string{"the container": container, "a runner with its own tools": ownRunner} {
		if text, _ := updated(t, w, existing); text != existing {
			t.Errorf("%s: the workflow changed:\n%s", name, text)
		}
		notes := fmt.Sprint(w.ProgramNotes([]byte(existing)))
		if named := strings.HasPrefix(notes, "[live/app: ") && strings.Contains(notes, "live/app/main.tf:1"); named != (existing == container) {
			t.Errorf("%s: want the root named only for the container, got %s", name, notes)
		}
	}
}

func TestHostWorkflowGainsTheToolOfALaterUnit(t *testing.T) {
	t.Parallel()
	pinned, _ := updated(t, workflowFor(t, terraformUnit, "live/app/main.tf", externalData, ".opentofu-version", "1.10.0"), "")
	wantInJob(t, pinned, "deploy-dev", "-"+setupOpenTofu, "/host@")
	text, _ := updated(t, workflowFor(t, terraformUnit, "live/app/main.tf", externalData), pinned)
	wantInJob(t, text, "deploy-dev", setupOpenTofu, "/host@")
}

func TestSwitchToTheHostVariantInstallsTheTool(t *testing.T) {
	t.Parallel()
	w := workflowFor(t, terraformUnit)
	container, _ := updated(t, w, "")
	w.Action = splitUses("acme/gitopsctr/host@v1")
	text, _ := updated(t, w, container)
	for _, id := range []string{"check", "deploy-dev"} {
		wantInJob(t, text, id, setupOpenTofu, "acme/gitopsctr/host@v1")
	}
}

func TestCredentialPluginsAreInstalledOrNamed(t *testing.T) {
	t.Parallel()
	const manifests = "KubernetesManifests source: {path: k}, materialize: {type: plain}, delivery: {mode: direct, "
	withPlugin := func(command string) Workflow {
		return workflowFor(t, manifests+"cluster: {server: https://k, exec: {command: "+command+"}}}")
	}
	provider := func(command string) Workflow {
		return workflowFor(t, terraformUnit, "live/app/main.tf", `provider "helm" { kubernetes = { exec = { command = "`+command+`" } } }`)
	}
	for name, test := range map[string]struct {
		w           Workflow
		step, setup string
	}{
		"GKE":               {w: withPlugin("gke-gcloud-auth-plugin"), step: "install_components: gke-gcloud-auth-plugin"},
		"AKS":               {w: withPlugin("kubelogin"), step: "azure/use-kubelogin"},
		"GKE in a provider": {w: provider("gke-gcloud-auth-plugin"), step: "install_components: gke-gcloud-auth-plugin"},
		"AKS in a provider": {w: provider("kubelogin"), step: "azure/use-kubelogin"},
		"another plugin":    {w: withPlugin("doctl"), setup: "need steps for the program doctl"},
		"a kubeconfig":      {w: workflowFor(t, manifests+"kubeContext: dev}"), setup: "gke-gcloud-auth-plugin for GKE or kubelogin for AKS"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text, _ := updated(t, test.w, "")
			for _, id := range []string{"check", "deploy-dev"} {
				wantInJob(t, text, id, test.step, "/host@")
			}
			if got := strings.Join(test.w.loginSetup(), "\n"); !strings.Contains(got, test.setup) || (got == "") != (test.setup == "") {
				t.Errorf("want %q to set up, got %q", test.setup, got)
			}
		})
	}
}

func TestUpdateRaisesTheKubeloginActionUnlessItIsPinned(t *testing.T) {
	t.Parallel()
	const action = "azure/use-kubelogin@"
	w := workflowFor(t, terraformUnit, "live/app/main.tf", `provider "helm" { kubernetes = { exec = { command = "kubelogin" } } }`)
	fresh, _ := updated(t, w, "")
	for old, want := range map[string]string{"v1": "v1.3", "v1.2": "v1.2", "v2": "v2"} {
		text, _ := updated(t, w, strings.ReplaceAll(fresh, action+"v1.3", action+old))
		wantInJob(t, text, "deploy-dev", action+want+"\n")
	}
}

func TestAWSLoginTakesItsDurationFromAVariable(t *testing.T) {
	t.Parallel()
	const role, duration = "role-to-assume: ${{ vars.AWS_ROLE }}", "          role-duration-seconds: ${{ vars.AWS_ROLE_DURATION || 3600 }}\n"
	w := workflowFor(t, terraformUnit, "live/app/main.tf", `provider "aws" {}`)
	fresh, _ := updated(t, w, "")
	wantInJob(t, fresh, "deploy-dev", role, duration)
	text, _ := updated(t, w, strings.ReplaceAll(fresh, duration, "          role-duration-seconds: 900\n"))
	wantInJob(t, text, "deploy-dev", "900", "-_DURATION")
}
