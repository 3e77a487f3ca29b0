package bench

import (
	"bytes"
	"fmt"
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

// BenchmarkTerragrunt compares gitopsctr with `terragrunt run --all`, with the AWS provider against moto, and prints the table of
// docs/internals/performance.md. hack/suites/bench-terragrunt.sh installs the tools. Each iteration runs both contenders in turn, and the
// table has the medians and ranges of all iterations.
//
// GITOPSCTR_BENCH_BINARY names a prebuilt program. -short checks the benchmark itself, with few modules and no provider.
func BenchmarkTerragrunt(b *testing.B) {
	c := &comparison{program: benchedProgram(b)}
	b.Run("one", c.oneModule)
	b.Run("twelve-plans", c.twelvePlans)
	b.Run("twelve-applies", c.twelveApplies)
	b.Run("units", c.terragruntUnits)
	b.Run("graph", c.graph)
	b.Run("waiting", c.waitingModules)
	fmt.Print("\n", c.table())
}

// A comparison collects the wall times of both contenders.
type comparison struct {
	program string
	rows    []*row
}

// A row holds the runs of one scenario, in seconds. The contenders take turns, so a slow minute of the machine affects both times of a ratio.
type row struct {
	scenario             string
	ours, theirs, ratios []float64
}

func (c *comparison) record(scenario string, ours, theirs time.Duration) {
	i := slices.IndexFunc(c.rows, func(r *row) bool { return r.scenario == scenario })
	if i < 0 {
		i = len(c.rows)
		c.rows = append(c.rows, &row{scenario: scenario})
	}
	r := c.rows[i]
	r.ours = append(r.ours, ours.Seconds())
	r.theirs = append(r.theirs, theirs.Seconds())
	r.ratios = append(r.ratios, ours.Seconds()/theirs.Seconds())
}

func (c *comparison) table() string {
	text := "| Scenario | gitopsctr | Terragrunt | Ratio |\n| --- | --- | --- | --- |\n"
	for _, r := range c.rows {
		text += fmt.Sprintf("| %s | %s | %s | %s |\n", r.scenario, spread(r.ours, 1, " s"), spread(r.theirs, 1, " s"), spread(r.ratios, 2, ""))
	}
	return text
}

// spread returns the median of some values with its unit, and their range if there are several.
func spread(values []float64, decimals int, unit string) string {
	text := fmt.Sprintf("%.*f%s", decimals, median(values), unit)
	if len(values) == 1 {
		return text
	}
	return fmt.Sprintf("%s (%.*f to %.*f)", text, decimals, slices.Min(values), decimals, slices.Max(values))
}

// oneModule ends with the ordinary job: the deployed module changes, and the workflow has restored the cache of downloads.
func (c *comparison) oneModule(b *testing.B) {
	for b.Loop() {
		e := newEstate(b, c.program, 1, nil)
		e.edit("v1", "", 0)
		c.record("One module: plan", e.plan(), e.runAll("plan"))
		c.record("One module: first apply", e.converge(), e.runAll("apply"))
		e.edit("v1", "a comment", 0)
		c.record("One module: apply after only a comment changed", e.converge(), e.runAll("apply"))
		e.cacheProviders()
		e.edit("v2", "", 0)
		c.record("One module: apply of a change, with a restored provider cache", e.converge(), e.runAll("apply"))
	}
}

// maxUntestedRatio bounds the time of a plan with an untested release, relative to the same tool as a tested one.
const maxUntestedRatio = 1.15

func (c *comparison) twelvePlans(b *testing.B) {
	asUntested := "GITOPSCTR_TERRAFORM=" + untestedTerraform(b)
	var ratios []float64
	for b.Loop() {
		e := newEstate(b, c.program, 12, nil)
		e.edit("v1", "", e.all()...)
		theirs := e.runAll("plan")
		// In this order, a machine that slows down or warms up affects both alike.
		tested := e.plan()
		untested := e.plan(asUntested)
		untested += e.plan(asUntested)
		tested += e.plan()
		c.record("Twelve modules: plan", tested/2, theirs)
		c.record("Twelve modules: plan with an untested release", untested/2, theirs)
		ratios = append(ratios, untested.Seconds()/tested.Seconds())
	}
	ratio := median(ratios)
	b.ReportMetric(ratio, "untested/tested")
	if ratio > maxUntestedRatio && !testing.Short() {
		b.Errorf("an untested release takes %.2f times as long, want at most %.2f", ratio, maxUntestedRatio)
	}
}

func (c *comparison) twelveApplies(b *testing.B) {
	for b.Loop() {
		e := newEstate(b, c.program, 12, nil)
		e.edit("v1", "", e.all()...)
		c.record("Twelve modules: apply", e.converge(), e.runAll("apply"))
	}
}

// terragruntUnits measures Units that run through Terragrunt themselves, as in an adopted repository.
func (c *comparison) terragruntUnits(b *testing.B) {
	for b.Loop() {
		e := newEstate(b, c.program, 4, nil)
		for _, i := range e.all() {
			e.declare(i, "variables: {}, terragrunt: {}")
		}
		e.edit("v1", "", e.all()...)
		theirs := e.runAll("plan")
		c.record("Four Terragrunt Units: plan", e.plan(), theirs)
		c.record("Four Terragrunt Units: plan without the schema cache", e.plan("GITOPSCTR_SCHEMA_CACHE=false"), theirs)
		c.record("Four Terragrunt Units: apply", e.converge(), e.runAll("apply"))
		e.edit("v2", "", 0)
		c.record("Four Terragrunt Units: apply after one changed", e.converge(), e.runAll("apply"))
	}
}

// graph measures seven modules in three levels, under equalInputs: carry.
func (c *comparison) graph(b *testing.B) {
	for b.Loop() {
		e := newEstate(b, c.program, 7, map[int]int{1: 0, 2: 0, 3: 1, 4: 1, 5: 2, 6: 2})
		e.edit("v1", "", e.all()...)
		c.record("Seven modules in three levels: apply", e.converge(), e.runAll("apply"))
		e.edit("v2", "", 0) // its output stays the same
		c.record("Seven modules in three levels: plan after the top one changed", e.plan(), e.runAll("plan"))
	}
}

// waitingModules measures applies that mostly wait, as those for a real cloud do.
func (c *comparison) waitingModules(b *testing.B) {
	for b.Loop() {
		e := newBuiltinEstate(b, c.program, 8, nil)
		e.resources += waitingResource
		e.edit("v1", "", e.all()...)
		c.record("Eight modules without a provider that each wait 40 s: apply", e.converge(), e.runAll("apply"))
	}
}

// untestedTerraform returns a copy of terraform that has a later version number.
func untestedTerraform(b *testing.B) string {
	b.Helper()
	tool := hosttest.Tool(b, "terraform")
	program, err := os.ReadFile(tool)
	if err != nil {
		b.Fatal(err)
	}
	version := versionOf(b, tool)
	later := "1.99" + version[len("1.99"):]
	path := filepath.Join(b.TempDir(), "terraform")
	gittest.Program(b, path, string(bytes.ReplaceAll(program, []byte(version+"\n"), []byte(later+"\n")))) // its embedded file VERSION
	if got := versionOf(b, path); got != later {
		b.Fatalf("want a copy of terraform with the version %s, got %s", later, got)
	}
	return path
}

func versionOf(b *testing.B, program string) string {
	b.Helper()
	command := exec.CommandContext(b.Context(), program, "--version")
	command.Env = append(os.Environ(), "CHECKPOINT_DISABLE=1")
	out, err := command.Output()
	if err != nil {
		b.Fatal(err)
	}
	line, _, _ := strings.Cut(string(out), "\n")
	return strings.TrimPrefix(line, "Terraform v")
}
