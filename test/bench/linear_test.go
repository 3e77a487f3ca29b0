package bench

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// sizes are the numbers of Units; 10,000 is left out with -short.
func sizes() []int {
	if testing.Short() {
		return []int{100, 1000}
	}
	return []int{100, 1000, 10000}
}

// BenchmarkEngine measures first and later runs with a driver inside the process that does nothing: the engine's own cost.
//
//	go test -run - -bench Engine -benchtime 1x -timeout 60m ./test/bench
func BenchmarkEngine(b *testing.B) {
	benchmark(b, func(e environment, command string) *exec.Cmd { return engineCommand(b, e, command) }, nil)
}

// engineCommand runs one operation in a copy of this process; see TestMain.
func engineCommand(b *testing.B, e environment, command string) *exec.Cmd {
	b.Helper()
	self, err := os.Executable()
	if err != nil {
		b.Fatal(err)
	}
	c := exec.Command(self)
	c.Dir, c.Env = e.clone, append(os.Environ(), childCommand+"="+command)
	return c
}

// BenchmarkTool measures the built program with a stub in the place of terraform: four processes a Unit that do nothing.
// The stubs' own time is that of the same processes, run by a loop that does nothing else, as many at once.
//
//	go test -run - -bench Tool -benchtime 1x -timeout 60m ./test/bench
func BenchmarkTool(b *testing.B) {
	dir := b.TempDir()
	for name, source := range map[string]string{"gitopsctr": "../..", "terraform": "./testdata/stub"} {
		if out, err := exec.Command("go", "build", "-o", filepath.Join(dir, name), source).CombinedOutput(); err != nil {
			b.Fatalf("go build: %v\n%s", err, out)
		}
	}
	run := func(e environment, command string) *exec.Cmd {
		args := map[string][]string{
			"converge": {"converge", "--environment", "dev", "--authored", "--source-revision", "HEAD", "--yes"},
			"apply":    {"apply", "--environment", "dev", "--authored", "--source-revision", "HEAD"},
			"status":   {"status", "--environment", "dev"},
			"plan":     {"plan", "--environment", "dev", "--authored", "--source-revision", "HEAD"},
			"get":      {"get", "units", "--environment", "dev"},
		}[command]
		c := exec.Command(filepath.Join(dir, "gitopsctr"), args...)
		c.Dir = e.clone
		c.Env = append(os.Environ(), "GITOPSCTR_TOKEN=", "GITHUB_OUTPUT=", "GITHUB_STEP_SUMMARY=", "GITOPSCTR_TERRAFORM="+filepath.Join(dir, "terraform"))
		return c
	}
	benchmark(b, run, func(b *testing.B) time.Duration { return stubTime(b, filepath.Join(dir, "terraform")) })
}

// stubTime is what the stub's four processes of one Unit take, as many Units at once as there are CPUs.
func stubTime(b *testing.B, stub string) time.Duration {
	b.Helper()
	const units = 200
	dir := b.TempDir()
	start := time.Now()
	var group sync.WaitGroup
	next := make(chan int, units)
	for i := range units {
		next <- i
	}
	close(next)
	for range runtime.NumCPU() {
		group.Go(func() {
			for unit := range next {
				place := filepath.Join(dir, fmt.Sprint(unit)) // as a Unit has its own, in which init finds nothing
				if err := os.Mkdir(place, 0o700); err != nil {
					b.Error(err)
				}
				for _, step := range []string{"init", "plan", "show", "apply"} {
					c := exec.Command(stub, step, "-out=plan")
					c.Dir = place
					if out, err := c.CombinedOutput(); err != nil {
						b.Errorf("stub %s: %v\n%s", step, err, out)
					}
				}
			}
		})
	}
	group.Wait()
	return time.Since(start) / units
}

// benchmark runs the commands over all shapes and sizes. stub measures the tool's own time a Unit, nil for none.
func benchmark(b *testing.B, run func(environment, string) *exec.Cmd, stub func(*testing.B) time.Duration) {
	for _, s := range []shape{tree, independent, stacks} {
		for _, n := range sizes() {
			b.Run(fmt.Sprintf("%s/%d", s, n), func(b *testing.B) { commands(b, newEnvironment(b, n, s), n, run, stub) })
		}
	}
}

// commands measures each command on one environment.
func commands(b *testing.B, e environment, n int, run func(environment, string) *exec.Cmd, stub func(*testing.B) time.Duration) {
	measured := func(name, command string, first bool) {
		b.Run(name, func(b *testing.B) {
			var walls, cpus, stubs []time.Duration // of which the median counts: the machine has bad moments
			var peak int64
			for b.Loop() {
				var own time.Duration
				if stub != nil && name == "first-converge" { // before and after: the machine is not always as fast
					own = stub(b)
				}
				if first {
					e.reset(b)
				}
				c := measure(b, run(e, command))
				walls, cpus, peak = append(walls, c.wall), append(cpus, c.cpu), max(peak, c.peak)
				if own > 0 {
					stubs = append(stubs, (own+stub(b))*time.Duration(n)/2)
				}
			}
			wall := median(walls)
			b.ReportMetric(float64(wall.Milliseconds()), "wall-ms")
			b.ReportMetric(float64(median(cpus).Milliseconds()), "cpu-ms")
			b.ReportMetric(float64(wall.Microseconds())/float64(n), "µs/Unit")
			b.ReportMetric(float64(peak)/1024, "MiB-peak")
			if len(stubs) > 0 {
				b.ReportMetric(float64(median(stubs).Milliseconds()), "stub-ms")
				b.ReportMetric(float64(wall)/float64(median(stubs)), "x/stub")
			}
			if name == "first-converge" {
				desired, observed := e.commits(b)
				b.ReportMetric(float64(desired), "desired-commits")
				b.ReportMetric(float64(observed), "observed-commits")
			}
		})
	}
	measured("first-apply", "apply", true)
	measured("first-plan", "plan", true)
	measured("first-converge", "converge", true)
	if _, observed := e.commits(b); observed == 0 {
		return // the first converge was not asked for
	}
	gittest.Run(b, e.remote, "gc", "--quiet")
	measured("noop-converge", "converge", false)
	measured("status", "status", false)
	measured("plan", "plan", false)
	if stub != nil {
		measured("get", "get", false)
	}
}

func median[T time.Duration | float64](all []T) T {
	slices.Sort(all)
	return all[len(all)/2]
}
