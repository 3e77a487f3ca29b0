package bench

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// BenchmarkTerragrunt compares gitopsctr with `terragrunt run --all` on four root modules, two at a time, with the AWS
// provider against moto. Each metric is our wall time divided by Terragrunt's. hack/bench-terragrunt.sh installs the tools.
//
// GITOPSCTR_BENCH_BINARY names a prebuilt program. -short checks the benchmark itself, with one module and no provider.
func BenchmarkTerragrunt(b *testing.B) {
	program, terragrunt := benchedProgram(b), hosttest.Tool(b, "terragrunt")
	ours, theirs := map[string]time.Duration{}, map[string]time.Duration{}
	record := func(row string, our, their time.Duration) {
		b.Logf("%s: gitopsctr %.1f s, terragrunt %.1f s", row, our.Seconds(), their.Seconds())
		ours[row] += our
		theirs[row] += their
	}
	for b.Loop() {
		e := newEstate(b)
		gitopsctr := func(args ...string) time.Duration {
			return e.run(e.clone, program, append(args, "--environment", "dev", "--max-parallel", "2")...)
		}
		runAll := func(dir string, args ...string) time.Duration {
			return e.run(dir, terragrunt, append([]string{"run", "--all", "--parallelism", "2"}, args...)...)
		}
		e.edit(e.modules, "v1", "")
		record("plan-all-change", gitopsctr("plan"), runAll(e.checkout("plain"), "--", "plan"))
		apply := gitopsctr("converge", "--yes")
		record("apply-all-change", apply, runAll(e.checkout("plain"), "--", "apply"))
		dir, plans := e.checkout("saved"), b.TempDir()
		record("apply-saved-plan", apply,
			runAll(dir, "--out-dir", plans, "--json-out-dir", plans, "--", "plan")+runAll(dir, "--out-dir", plans, "--", "apply"))
		e.edit(e.modules, "v1", "a comment")
		record("plan-no-diff", gitopsctr("plan"), runAll(e.checkout("plain"), "--", "plan"))
		record("apply-no-diff", gitopsctr("converge", "--yes"), runAll(e.checkout("plain"), "--", "apply"))
		e.edit(1, "v2", "a comment")
		record("apply-one-changes", gitopsctr("converge", "--yes"), runAll(e.checkout("plain"), "--", "apply"))
	}
	for row := range ours {
		b.ReportMetric(float64(ours[row])/float64(theirs[row]), "x/"+row)
	}
}

func benchedProgram(b *testing.B) string {
	b.Helper()
	if program := os.Getenv("GITOPSCTR_BENCH_BINARY"); program != "" {
		return program
	}
	program := filepath.Join(b.TempDir(), "gitopsctr")
	if out, err := exec.Command("go", "build", "-o", program, "../..").CombinedOutput(); err != nil {
		b.Fatalf("go build: %v\n%s", err, out)
	}
	return program
}

const awsResources = `provider "aws" {
  skip_metadata_api_check    = true
  skip_requesting_account_id = true
}
resource "aws_ssm_parameter" "p" {
  count          = 5
  name           = "/NAME/${count.index}"
  type           = "String"
  insecure_value = "VALUE"
}
output "id" { value = aws_ssm_parameter.p[0].arn }
`

const builtinResources = `resource "terraform_data" "p" { input = "VALUE" }
output "id" { value = terraform_data.p.id }
`

// An estate holds three copies of the same modules, each with its own states: "ours" for gitopsctr, and "plain" and "saved"
// for Terragrunt.
type estate struct {
	environment
	b         *testing.B
	env       []string
	modules   int
	resources string
	lock      string
}

func newEstate(b *testing.B) *estate {
	b.Helper()
	tool := hosttest.Tool(b, "terraform")
	e := &estate{environment: newEnvironment(b, 0, independent), b: b, modules: 1, resources: builtinResources, env: []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + b.TempDir(), "CHECKPOINT_DISABLE=1", "AWS_EC2_METADATA_DISABLED=true",
		"TG_TF_PATH=" + tool, "TG_NON_INTERACTIVE=true", "GITOPSCTR_TERRAFORM=" + tool,
	}}
	if !testing.Short() {
		e.useAWS(tool)
	}
	for i := range e.modules {
		e.write(b, fmt.Sprintf("deployment/environments/dev/units/m%d.yaml", i), fmt.Sprintf(`apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: m%[1]d}
spec:
  source: {path: ours/m%[1]d}
  terraform: {backend: {}, variables: {}, observeOutputs: [id]}
`, i))
	}
	return e
}

// useAWS starts moto and locks the provider, which also loads it into the page cache for both contenders.
func (e *estate) useAWS(tool string) {
	mirror := os.Getenv("GITOPSCTR_BENCH_PROVIDERS")
	if mirror == "" {
		hosttest.Missing(e.b, "GITOPSCTR_BENCH_PROVIDERS")
	}
	scratch := environment{clone: e.b.TempDir()}
	scratch.write(e.b, "tfrc", fmt.Sprintf("provider_installation {\n  filesystem_mirror { path = %q }\n}\n", mirror))
	scratch.write(e.b, "main.tf", awsResources)
	e.env = append(e.env, "TF_CLI_CONFIG_FILE="+filepath.Join(scratch.clone, "tfrc"), "AWS_ENDPOINT_URL=http://"+e.startMoto(),
		"AWS_ACCESS_KEY_ID=testing", "AWS_SECRET_ACCESS_KEY=testingtesting", "AWS_REGION=us-east-1")
	e.run(scratch.clone, tool, "init")
	lock, err := os.ReadFile(filepath.Join(scratch.clone, ".terraform.lock.hcl"))
	if err != nil {
		e.b.Fatal(err)
	}
	e.modules, e.resources, e.lock = 4, awsResources, string(lock)
}

func (e *estate) startMoto() (address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		e.b.Fatal(err)
	}
	address = listener.Addr().String()
	_ = listener.Close()
	host, port, _ := strings.Cut(address, ":")
	server := exec.CommandContext(e.b.Context(), hosttest.Tool(e.b, "moto_server"), "-H", host, "-p", port)
	server.Env = slices.Clone(e.env)
	if err := server.Start(); err != nil {
		e.b.Fatal(err)
	}
	e.b.Cleanup(func() { _ = server.Wait() })
	for range 600 {
		if connection, err := net.Dial("tcp", address); err == nil {
			_ = connection.Close()
			return address
		}
		time.Sleep(100 * time.Millisecond)
	}
	e.b.Fatal("moto did not start")
	return ""
}

// edit rewrites the first n modules of every copy and pushes them.
func (e *estate) edit(n int, value, comment string) {
	for _, owner := range []string{"ours", "plain", "saved"} {
		for i := range n {
			name := fmt.Sprintf("%s/m%d", owner, i)
			head := fmt.Sprintf("# %s\nterraform {\n  backend \"local\" { path = %q }\n}\n", comment, filepath.Join(e.dir, name+".tfstate"))
			e.write(e.b, name+"/main.tf", head+strings.NewReplacer("NAME", name, "VALUE", value).Replace(e.resources))
			e.write(e.b, name+"/.terraform.lock.hcl", e.lock)
			e.write(e.b, name+"/terragrunt.hcl", "")
		}
	}
	gittest.Commit(e.b, e.clone, "Edit the modules")
	gittest.Run(e.b, e.clone, "push", "--quiet", "origin", "main")
}

// checkout returns uninitialized modules, as a CI job finds them.
func (e *estate) checkout(owner string) string {
	dir := e.b.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(e.clone, owner))); err != nil {
		e.b.Fatal(err)
	}
	return dir
}

func (e *estate) run(dir, program string, args ...string) time.Duration {
	c := exec.Command(program, args...)
	c.Dir, c.Env = dir, e.env
	return measure(e.b, c).wall
}
