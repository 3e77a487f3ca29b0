package bench

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

const (
	maxGrowth  = 1.3     // of the cost per Unit, for ten times as many Units
	maxPeakKiB = 1 << 20 // 1 GiB
)

// BenchmarkLimits fails if the controller exceeds maxGrowth, maxPeakKiB or the time of an init. With -short it uses a hundredth of the
// Units, which only checks the benchmark itself.
//
//	PROVIDERS=MIRROR go test -v -run - -bench Limits -benchtime 1x -timeout 60m ./test/bench
func BenchmarkLimits(b *testing.B) {
	units := 1000
	if testing.Short() {
		units = 10
	}
	for _, s := range []shape{tree, stacks} {
		b.Run(string(s), func(b *testing.B) {
			small, large := newEnvironment(b, units, s), newEnvironment(b, 10*units, s)
			checkGrowth(b, "first-converge", deploy(b, small), deploy(b, large))
			for _, command := range []string{"converge", "plan", "status"} {
				checkGrowth(b, command, medianCost(b, small, command), medianCost(b, large, command))
			}
		})
	}
	b.Run("init", func(b *testing.B) {
		init := awsInitTime(b)
		e := newEnvironment(b, units/2, tree)
		deploy(b, e)
		noop := medianCost(b, e, "converge").wall
		b.ReportMetric(float64(noop)/float64(init), "x/init")
		if noop >= init {
			b.Errorf("a no-op converge takes %s, want less than the %s of terraform init", noop, init)
		}
	})
}

// BenchmarkFirstConverge fails if the first converge of 5,000 Units costs too much more per Unit than that of 500. With -short
// it uses a fiftieth of the Units, which only checks the benchmark itself.
//
//	go test -v -run - -bench FirstConverge -benchtime 1x -timeout 60m ./test/bench
func BenchmarkFirstConverge(b *testing.B) {
	units := 500
	if testing.Short() {
		units = 10
	}
	small, large := newEnvironment(b, units, tree), newEnvironment(b, 10*units, tree)
	checkGrowth(b, "first-converge", deploy(b, small), deploy(b, large))
}

// checkGrowth compares the cost of a command with its cost for ten times as many Units.
func checkGrowth(b *testing.B, name string, small, large cost) {
	b.Helper()
	growth := float64(large.cpu) / float64(10*small.cpu)
	b.Logf("%s: %s, then %s", name, small, large)
	b.ReportMetric(growth, name+"-growth")
	if growth > maxGrowth {
		b.Errorf("%s: CPU time per Unit grows %.2f times, want at most %.1f", name, growth, maxGrowth)
	}
	if large.peak > maxPeakKiB {
		b.Errorf("%s: peak memory is %d MiB, want at most %d", name, large.peak>>10, maxPeakKiB>>10)
	}
}

// deploy runs the first converge, and then packs the remote as a forge would.
func deploy(b *testing.B, e environment) cost {
	b.Helper()
	c := measure(b, engineCommand(b, e, "converge"))
	gittest.Run(b, e.remote, "gc", "--quiet")
	return c
}

// medianCost runs a command three times.
func medianCost(b *testing.B, e environment, command string) cost {
	b.Helper()
	costs := make([]cost, 3)
	for i := range costs {
		costs[i] = measure(b, engineCommand(b, e, command))
	}
	slices.SortFunc(costs, func(x, y cost) int { return cmp.Compare(x.cpu, y.cpu) })
	return costs[1]
}

// awsInitTime measures "terraform init" with the AWS provider from a local mirror, which leaves out the download.
func awsInitTime(b *testing.B) time.Duration {
	b.Helper()
	mirror := os.Getenv("PROVIDERS")
	if mirror == "" {
		b.Fatal("set PROVIDERS to a filesystem mirror that has the hashicorp/aws provider")
	}
	c := exec.Command(hosttest.Tool(b, "terraform"), "init", "-input=false", "-plugin-dir="+mirror)
	c.Dir, c.Env = b.TempDir(), append(os.Environ(), "CHECKPOINT_DISABLE=1")
	gittest.Write(b, filepath.Join(c.Dir, "main.tf"), `provider "aws" {}`)
	return measure(b, c).wall
}
