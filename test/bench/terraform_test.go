package bench

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// BenchmarkTerraform compares the first converge of 20 Units by real terraform, two at once, with a shell loop that runs init,
// plan, apply and output for each. The ratio to the loop should stay below 1. The ratio to two such loops at once shows what the
// controller itself adds: a fifth process a Unit, which reads the plan before it is applied, and the publications.
//
//	go test -run - -bench Terraform -benchtime 3x ./test/bench
func BenchmarkTerraform(b *testing.B) {
	tool, err := exec.LookPath("terraform")
	if err != nil {
		b.Skip("terraform is not on PATH")
	}
	const units = 20
	program := benchedProgram(b)
	var ours, shell, twice time.Duration
	for b.Loop() {
		states := b.TempDir()
		e := terraformEnvironment(b, units, states)
		env := append(os.Environ(), "TF_CLI_CONFIG_FILE=", "CHECKPOINT_DISABLE=1", "GITOPSCTR_TOKEN=", "GITHUB_OUTPUT=", "GITHUB_STEP_SUMMARY=")
		c := exec.Command(program, "converge", "--environment", "dev", "--authored", "--source-revision", "HEAD", "--yes", "--max-parallel", "2")
		c.Dir, c.Env = e.clone, slices.Concat(env, []string{"GITOPSCTR_TERRAFORM=" + tool})
		ours += measure(b, c).wall
		loop := func(atOnce int) time.Duration {
			c := exec.Command("sh", "-ec", fmt.Sprintf(`seq -f %%05g 0 %d | xargs -P %d -I N sh -ec 'cd units/N
rm -rf .terraform*
terraform init -input=false -no-color -backend-config=path=%s/shell-%d-N.tfstate
terraform plan -input=false -no-color -out=plan -var name=N
terraform apply -input=false -no-color -auto-approve plan
terraform output -no-color -json'`, units-1, atOnce, states, atOnce))
			c.Dir, c.Env = e.clone, env
			return measure(b, c).wall
		}
		shell += loop(1)
		twice += loop(2)
	}
	b.ReportMetric(float64(ours.Milliseconds())/float64(b.N), "converge-ms")
	b.ReportMetric(float64(shell.Milliseconds())/float64(b.N), "shell-ms")
	b.ReportMetric(float64(ours)/float64(shell), "x/shell")
	b.ReportMetric(float64(ours)/float64(twice), "x/two-shells")
}

// terraformEnvironment makes an environment of Units that real terraform applies, with their states in a directory.
func terraformEnvironment(tb testing.TB, n int, states string) environment {
	tb.Helper()
	e := newEnvironment(tb, n, independent)
	for i := range n {
		e.write(tb, fmt.Sprintf("units/%05d/main.tf", i), `terraform {
  backend "local" {}
}
variable "name" {}
resource "terraform_data" "it" { input = var.name }
output "url" { value = terraform_data.it.output }
`)
		e.write(tb, fmt.Sprintf("deployment/environments/dev/units/unit-%05d.yaml", i), fmt.Sprintf(`apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: unit-%05d}
spec:
  source: {path: units/%05d, inputs: ["**/*.tf"]}
  terraform:
    backend: {path: %s/unit-%05d.tfstate}
    variables: {name: unit-%05d}
    observeOutputs: [url]
`, i, i, states, i, i))
	}
	gittest.Run(tb, e.clone, "-c", "user.name=b", "-c", "user.email=b@example.test", "commit", "--quiet", "--all", "--message=real")
	gittest.Run(tb, e.clone, "push", "--quiet", "origin", "main")
	return e
}
