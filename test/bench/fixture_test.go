package bench

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A shape is how the Units of an environment read from each other.
type shape string

const (
	independent shape = "independent" // no Unit reads from another
	tree        shape = "tree"        // every Unit reads from one, and ten read from it
	stacks      shape = "stacks"      // Stacks of five Units from one template; four read from the first
)

const fanOut = 10

const rootModule = `terraform {
  backend "s3" {}
}
variable "name" { type = string }
variable "size" { type = number }
variable "value" { type = string }
output "url" { value = "x" }
`

// An environment is a bare remote and a clone of it, with the directory that holds both.
type environment struct{ dir, remote, clone string }

// newEnvironment makes an environment dev of n Terraform Units without leases; nothing is applied yet.
func newEnvironment(tb testing.TB, n int, s shape) environment {
	tb.Helper()
	e := emptyEnvironment(tb)
	e.write(tb, "gitopsctr.yaml", "apiVersion: gitopsctr.io/v1\nkind: Project\nmetadata: {name: bench}\nspec: {effectLease: null}\n")
	e.write(tb, "deployment/environments/dev/environment.yaml", "apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec: {}\n")
	if s == stacks {
		e.writeStacks(tb, n/unitsOfStack)
		n = 0
	}
	for i := range n {
		value := "plain"
		if s == tree && i > 0 {
			value = fmt.Sprintf("{fromReceipt: {unit: unit-%05d, pointer: /outputs/url}}", (i-1)/fanOut)
		}
		e.write(tb, fmt.Sprintf("units/%05d/main.tf", i), fmt.Sprintf("# unit %d\n%s", i, rootModule))
		e.write(tb, fmt.Sprintf("deployment/environments/dev/units/unit-%05d.yaml", i), fmt.Sprintf(`apiVersion: unit.gitopsctr.io/v1
kind: Terraform
metadata: {name: unit-%05d}
spec:
  source: {path: units/%05d, inputs: ["**/*.tf"]}
  terraform:
    backend: {bucket: state-of-the-company, key: environments/dev/unit-%05d.tfstate, region: eu-central-1}
    variables: {name: unit-%05d, size: 3, value: %s}
    observeOutputs: [url]
`, i, i, i, i, value))
	}
	e.publish(tb)
	return e
}

func emptyEnvironment(tb testing.TB) environment {
	tb.Helper()
	dir := tb.TempDir()
	return environment{dir: dir, remote: filepath.Join(dir, "remote.git"), clone: filepath.Join(dir, "clone")}
}

// publish creates both repositories, with the files of the clone as their first commit.
func (e environment) publish(tb testing.TB) {
	tb.Helper()
	gittest.Run(tb, "", "init", "--quiet", "--bare", "--initial-branch=main", e.remote)
	gittest.Run(tb, e.remote, "config", "receive.autogc", "false") // a forge collects garbage on its own machines
	gittest.Clone(tb, e.clone, e.remote)
	gittest.Run(tb, e.clone, "config", "gc.auto", "0")
	gittest.Commit(tb, e.clone, "first")
	gittest.Run(tb, e.clone, "push", "--quiet", "origin", "main")
	gittest.Run(tb, e.clone, "gc", "--quiet") // a job's clone is one pack
}

const unitsOfStack = 5

// writeStacks writes Stacks of one template.
func (e environment) writeStacks(tb testing.TB, n int) {
	tb.Helper()
	e.write(tb, "module/main.tf", rootModule)
	var units strings.Builder
	for i := range unitsOfStack {
		value := "plain"
		if i > 0 {
			value = "{fromReceipt: {unit: unit-0, pointer: /outputs/url}}"
		}
		fmt.Fprintf(&units, `    unit-%d:
      apiVersion: unit.gitopsctr.io/v1
      kind: Terraform
      spec:
        source: {path: module, inputs: ["**/*.tf"]}
        terraform:
          backend: {bucket: state-of-the-company, key: {fromParameter: {name: key-%d}}, region: eu-central-1}
          variables: {name: {fromParameter: {name: name}}, size: 3, value: %s}
          observeOutputs: [url]
`, i, i, value)
	}
	parameters := "    - {name: name, type: string}\n"
	for i := range unitsOfStack {
		parameters += fmt.Sprintf("    - {name: key-%d, type: string}\n", i)
	}
	e.write(tb, "deployment/stack-templates/service.yaml", "apiVersion: gitopsctr.io/v1\nkind: StackTemplate\nmetadata: {name: service}\nspec:\n  parameters:\n"+
		parameters+"  unitTemplates:\n"+units.String())
	for i := range n {
		values := fmt.Sprintf("name: stack-%05d", i)
		for unit := range unitsOfStack {
			values += fmt.Sprintf(", key-%d: environments/dev/%05d-%d.tfstate", unit, i, unit)
		}
		e.write(tb, fmt.Sprintf("deployment/environments/dev/stacks/stack-%05d.yaml", i),
			fmt.Sprintf("apiVersion: gitopsctr.io/v1\nkind: Stack\nmetadata: {name: stack-%05d}\nspec:\n  template: service\n  parameters: {%s}\n", i, values))
	}
}

func (e environment) write(tb testing.TB, name, text string) {
	tb.Helper()
	gittest.Write(tb, filepath.Join(e.clone, name), text)
}

// reset takes the remote back to before the first apply.
func (e environment) reset(tb testing.TB) {
	tb.Helper()
	for ref := range strings.Lines(gittest.Run(tb, e.remote, "for-each-ref", "--format=%(refname)", "refs/heads/gitopsctr")) {
		gittest.Run(tb, e.remote, "update-ref", "-d", strings.TrimSpace(ref))
	}
	gittest.Run(tb, e.remote, "prune", "--expire=now")
}

// commits counts what the runs published.
func (e environment) commits(tb testing.TB) (desired, observed int) {
	tb.Helper()
	count := func(ref string) (n int) {
		out, err := exec.Command("git", "-C", e.remote, "rev-list", "--count", ref).Output()
		if err != nil {
			return 0
		}
		_, _ = fmt.Sscan(string(out), &n)
		return n
	}
	return count("gitopsctr/desired/dev"), count("gitopsctr/observed/dev")
}

// A cost is what one process took, with the processes that it waited for in cpu.
type cost struct {
	wall, cpu time.Duration
	peak      int64 // KiB, of the process itself
}

func (c cost) String() string {
	return fmt.Sprintf("%.2f s (%.2f s CPU, %d MiB)", c.wall.Seconds(), c.cpu.Seconds(), c.peak>>10)
}

// measure runs a command to its end.
func measure(tb testing.TB, c *exec.Cmd) cost {
	tb.Helper()
	var said bytes.Buffer
	c.Stdout, c.Stderr = &said, &said
	start := time.Now()
	if err := c.Start(); err != nil {
		tb.Fatal(err)
	}
	high := watchMemory(c.Process.Pid)
	err := c.Wait()
	out := cost{wall: time.Since(start), peak: high()}
	if err != nil {
		tb.Fatalf("%v\n%s", err, said.Bytes()[max(0, said.Len()-4000):])
	}
	if usage, ok := c.ProcessState.SysUsage().(*syscall.Rusage); ok {
		out.cpu = time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	return out
}

// watchMemory follows the high-water mark of a process's memory in KiB, as Linux shows it, until the returned function is
// called. The usage that the kernel reports at the end will not do: it includes the memory of the parent at the fork.
func watchMemory(pid int) (high func() int64) {
	done, result := make(chan struct{}), make(chan int64)
	go func() {
		var peak int64
		for {
			if status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)); err == nil {
				if _, rest, ok := bytes.Cut(status, []byte("VmHWM:")); ok {
					var kib int64
					if _, err := fmt.Sscan(string(rest), &kib); err == nil {
						peak = max(peak, kib)
					}
				}
			}
			select {
			case <-done:
				result <- peak
				return
			case <-time.After(5 * time.Millisecond):
			}
		}
	}()
	return func() int64 { close(done); return <-result }
}
