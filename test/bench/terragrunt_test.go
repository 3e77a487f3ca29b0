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
// provider against moto. Each metric is our wall time divided by Terragrunt's. hack/suites/bench-terragrunt.sh installs the tools.
//
// GITOPSCTR_BENCH_BINARY names a prebuilt program. -short checks the benchmark itself, with no provider.
func BenchmarkTerragrunt(b *testing.B) {
	c, modules := newComparison(b), 4
	if testing.Short() {
		modules = 1
	}
	for b.Loop() {
		e := newEstate(b, modules, nil)
		e.edit("v1", "", e.all()...)
		c.record("plan-all-change", e.gitopsctr("plan"), e.runAll(e.checkout("plain"), "--", "plan"))
		apply := e.gitopsctr("converge", "--yes")
		c.record("apply-all-change", apply, e.runAll(e.checkout("plain"), "--", "apply"))
		dir, plans := e.checkout("saved"), b.TempDir()
		c.record("apply-saved-plan", apply,
			e.runAll(dir, "--out-dir", plans, "--json-out-dir", plans, "--", "plan")+e.runAll(dir, "--out-dir", plans, "--", "apply"))
		e.edit("v1", "a comment", e.all()...)
		c.record("plan-no-diff", e.gitopsctr("plan"), e.runAll(e.checkout("plain"), "--", "plan"))
		c.record("apply-no-diff", e.gitopsctr("converge", "--yes"), e.runAll(e.checkout("plain"), "--", "apply"))
		e.edit("v2", "a comment", 0)
		c.record("apply-one-changes", e.gitopsctr("converge", "--yes"), e.runAll(e.checkout("plain"), "--", "apply"))
	}
	c.report()
}

// A comparison sums the wall times of both contenders by scenario.
type comparison struct {
	b            *testing.B
	ours, theirs map[string]time.Duration
}

func newComparison(b *testing.B) comparison {
	b.Helper()
	return comparison{b, map[string]time.Duration{}, map[string]time.Duration{}}
}

func (c comparison) record(row string, our, their time.Duration) {
	c.b.Logf("%s: gitopsctr %.1f s, terragrunt %.1f s", row, our.Seconds(), their.Seconds())
	c.ours[row] += our
	c.theirs[row] += their
}

func (c comparison) report() {
	for row := range c.ours {
		c.b.ReportMetric(float64(c.ours[row])/float64(c.theirs[row]), "x/"+row)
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
	program   string
	modules   int
	producers map[int]int // by consumer
	resources string
	lock      string
}

func newEstate(b *testing.B, modules int, producers map[int]int) *estate {
	b.Helper()
	tool := hosttest.Tool(b, "terraform")
	e := &estate{environment: newEnvironment(b, 0, independent), b: b, program: benchedProgram(b), resources: builtinResources}
	e.modules, e.producers, e.env = modules, producers, []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + b.TempDir(), "CHECKPOINT_DISABLE=1", "AWS_EC2_METADATA_DISABLED=true",
		"TG_TF_PATH=" + tool, "TG_NON_INTERACTIVE=true", "GITOPSCTR_TERRAFORM=" + tool,
	}
	if !testing.Short() {
		e.useAWS(tool)
	}
	for i := range e.modules {
		variables := "{}"
		if producer, ok := producers[i]; ok {
			variables = fmt.Sprintf("{upstream: {fromReceipt: {unit: m%d, pointer: /outputs/id}}}", producer)
		}
		e.declare(i, "variables: "+variables)
	}
	return e
}

// declare writes the Unit of a module, with more fields of spec.terraform.
func (e *estate) declare(i int, fields string) {
	e.write(e.b, fmt.Sprintf("deployment/environments/dev/units/m%d.yaml", i), fmt.Sprintf(`apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: m%[1]d}
spec:
  source: {path: ours/m%[1]d}
  terraform: {backend: {}, %[2]s, observeOutputs: [id]}
`, i, fields))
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
	e.resources, e.lock = awsResources, string(lock)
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

func (e *estate) all() (modules []int) {
	for i := range e.modules {
		modules = append(modules, i)
	}
	return modules
}

// edit rewrites modules in every copy and pushes them.
func (e *estate) edit(value, comment string, modules ...int) {
	for _, owner := range []string{"ours", "plain", "saved"} {
		for _, i := range modules {
			name := fmt.Sprintf("%s/m%d", owner, i)
			head := fmt.Sprintf("# %s\nterraform {\n  backend \"local\" { path = %q }\n}\n", comment, filepath.Join(e.dir, name+".tfstate"))
			config := ""
			if producer, ok := e.producers[i]; ok {
				head += "variable \"upstream\" { type = string }\n"
				config = fmt.Sprintf("dependency \"p\" { config_path = \"../m%d\" }\ninputs = { upstream = dependency.p.outputs.id }\n", producer)
			}
			e.write(e.b, name+"/main.tf", head+strings.NewReplacer("NAME", name, "VALUE", value).Replace(e.resources))
			e.write(e.b, name+"/.terraform.lock.hcl", e.lock)
			e.write(e.b, name+"/terragrunt.hcl", config)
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

func (e *estate) gitopsctr(args ...string) time.Duration {
	return e.run(e.clone, e.program, append(args, "--environment", "dev", "--max-parallel", "2")...)
}

func (e *estate) runAll(dir string, args ...string) time.Duration {
	return e.run(dir, hosttest.Tool(e.b, "terragrunt"), append([]string{"run", "--all", "--parallelism", "2"}, args...)...)
}

func (e *estate) run(dir, program string, args ...string) time.Duration {
	c := exec.Command(program, args...)
	c.Dir, c.Env = dir, e.env
	return measure(e.b, c).wall
}
