package bench

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/cache"
	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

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

// waitingResource stands for one that a cloud takes 40 seconds to create.
const waitingResource = `resource "terraform_data" "slow" {
  provisioner "local-exec" { command = "sleep 40" }
}
`

// An estate holds two copies of the same modules, each with its own states: "ours" for gitopsctr, and "theirs" for Terragrunt.
type estate struct {
	environment
	b         *testing.B
	env       []string
	program   string
	modules   int
	producers map[int]int // by consumer
	resources string
	lock      string
	// mirror has the unpacked providers of lock.
	mirror string
}

// newEstate returns modules that use the AWS provider, unless the benchmark only checks itself.
func newEstate(b *testing.B, program string, modules int, producers map[int]int) *estate {
	b.Helper()
	e := newBuiltinEstate(b, program, modules, producers)
	if !testing.Short() {
		e.useAWS(hosttest.Tool(b, "terraform"))
	}
	return e
}

// newBuiltinEstate returns modules without a provider, in an Environment as create writes it.
func newBuiltinEstate(b *testing.B, program string, modules int, producers map[int]int) *estate {
	b.Helper()
	if testing.Short() {
		modules = min(modules, 2)
	}
	tool := hosttest.Tool(b, "terraform")
	e := &estate{environment: newEnvironment(b, 0, independent), b: b, program: program, resources: builtinResources}
	e.modules, e.producers, e.env = modules, producers, []string{
		"PATH=" + os.Getenv("PATH"), "HOME=" + b.TempDir(), "CHECKPOINT_DISABLE=1", "AWS_EC2_METADATA_DISABLED=true",
		"TG_TF_PATH=" + tool, "TG_NON_INTERACTIVE=true", "GITOPSCTR_TERRAFORM=" + tool,
		"GODEBUG=" + os.Getenv("GODEBUG"), // cpu.sha=off makes all programs hash without the processor's SHA instructions
	}
	e.run(e.clone, nil, program, "create", "environment", "dev", "--force")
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
	e.run(scratch.clone, nil, tool, "init")
	lock, err := os.ReadFile(filepath.Join(scratch.clone, ".terraform.lock.hcl"))
	if err != nil {
		e.b.Fatal(err)
	}
	e.resources, e.lock, e.mirror = awsResources, string(lock), mirror
}

// cacheProviders puts the locked providers into gitopsctr's cache, as a job does that has downloaded them. Terragrunt still links them
// from the mirror, which is as fast as its own cache can be.
func (e *estate) cacheProviders() {
	dir := e.b.TempDir()
	e.env = append(e.env, "GITOPSCTR_CACHE_DIR="+dir)
	for _, provider := range config.ParseLockFile([]byte(e.lock)) {
		name := provider.Address + "/" + provider.Version + "/" + runtime.GOOS + "_" + runtime.GOARCH
		cache.Dir(filepath.Join(dir, "downloads")).Save(name, filepath.Join(e.mirror, name))
	}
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
	for _, owner := range []string{"ours", "theirs"} {
		for _, i := range modules {
			name := fmt.Sprintf("%s/m%d", owner, i)
			head := fmt.Sprintf("# %s\nterraform {\n  backend \"local\" { path = %q }\n}\n", comment, filepath.Join(e.dir, name+".tfstate"))
			dependency := ""
			if producer, ok := e.producers[i]; ok {
				head += "variable \"upstream\" { type = string }\n"
				dependency = fmt.Sprintf("dependency \"p\" { config_path = \"../m%d\" }\ninputs = { upstream = dependency.p.outputs.id }\n", producer)
			}
			e.write(e.b, name+"/main.tf", head+strings.NewReplacer("NAME", name, "VALUE", value).Replace(e.resources))
			e.write(e.b, name+"/.terraform.lock.hcl", e.lock)
			e.write(e.b, name+"/terragrunt.hcl", dependency)
		}
	}
	gittest.Commit(e.b, e.clone, "Edit the modules")
	gittest.Run(e.b, e.clone, "push", "--quiet", "origin", "main")
}

// plan runs gitopsctr plan with more environment variables.
func (e *estate) plan(env ...string) time.Duration {
	return e.run(e.clone, env, e.program, "plan", "--environment", "dev")
}

func (e *estate) converge() time.Duration {
	return e.run(e.clone, nil, e.program, "converge", "--yes", "--environment", "dev")
}

// runAll runs Terragrunt on uninitialized modules, as a CI job finds them.
func (e *estate) runAll(command string) time.Duration {
	dir := e.b.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(e.clone, "theirs"))); err != nil {
		e.b.Fatal(err)
	}
	return e.run(dir, nil, hosttest.Tool(e.b, "terragrunt"), "run", "--all", "--", command)
}

func (e *estate) run(dir string, env []string, program string, args ...string) time.Duration {
	c := exec.Command(program, args...)
	c.Dir, c.Env = dir, slices.Concat(e.env, env)
	return measure(e.b, c).wall
}
