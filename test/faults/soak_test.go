package faults

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

var (
	soakSteps = flag.Uint("soak", 0, "number of steps of the soak test (default: 8, or 100 at the level full)")
	soakSeed  = flag.Uint64("seed", 0, "seed of the soak test's operations (default: 1, or the time at the level full)")
)

// chosenSeed keeps the short form repeatable and lets the long form explore.
func chosenSeed(t *testing.T) uint64 {
	switch {
	case *soakSeed != 0:
		return *soakSeed
	case isFull(t):
		return uint64(time.Now().UnixNano())
	}
	return 1
}

// chosenSteps returns the number of steps that a flag requests, or else the default of the short or the long form.
func chosenSteps(t *testing.T, requested uint, short, long int) int {
	switch {
	case requested != 0:
		return int(requested)
	case isFull(t):
		return long
	}
	return short
}

// isDefaultRun reports whether no flag sets the steps or the seed. Other runs may be too short to include every kind of step.
func isDefaultRun(requestedSteps uint) bool { return requestedSteps == 0 && *soakSeed == 0 }

// TestSoak does to one environment whatever users, other jobs and bad luck do, in a random order, and checks all invariants
// after each step. Now and then everything must settle.
func TestSoak(t *testing.T) {
	hosttest.Long(t)
	hosttest.AnyBuild(t)
	t.Parallel()
	steps, seed := chosenSteps(t, *soakSteps, 8, 100), chosenSeed(t)
	g := newGenerator(t, seed)
	counts := map[string]int{}
	defer func() {
		if t.Failed() {
			t.Logf("seed %d; the last steps:\n%s", seed, strings.Join(g.history, "\n"))
		}
	}()
	for range steps {
		counts[g.step(t)]++
		if t.Failed() {
			return
		}
	}
	if isDefaultRun(*soakSteps) && len(g.shop.tool.effects(t)) == 0 {
		t.Errorf("no effect finished in %d steps: %v", steps, counts)
	}
	g.note("calm at the end")
	g.calm(t)
	g.inspect(t)
	t.Logf("seed %d: %d steps: %v; %d effects, %s desired and %s observed commits, %d leases recovered, %d Units finalized", seed, steps, counts,
		len(g.shop.tool.log(t))/2, g.commits(t, desiredRef), g.commits(t, observedRef), g.recovered, g.graves(t))
}

// soakUnits are the Units of the environment, with the Unit that each reads, "" for none.
var soakUnits = map[string]string{"a": "", "b": "", "c": "a", "d": "c", "e": "", "f": "e"}

// A generator makes up the steps.
type generator struct {
	chance    *rand.Rand
	shop      *shop
	inspector *inspector
	authored  map[string]bool
	version   int
	recovered int
	history   []string // what was done lately
}

func newGenerator(t *testing.T, seed uint64) *generator {
	t.Helper()
	units, authored := map[string]string{}, map[string]bool{}
	for name, producer := range soakUnits {
		authored[name] = true
		units[name] = "v0"
		if producer != "" {
			units[name] = "@" + producer
		}
	}
	s := newShop(t, true, units)
	s.tool.mark(t, "slow", true)
	return &generator{chance: rand.New(rand.NewPCG(seed, 0)), shop: s, inspector: newInspector(s), authored: authored}
}

// step does something and returns its name. The more a thing happens in real life, the more it does here.
func (g *generator) step(t *testing.T) string {
	t.Helper()
	steps := []struct {
		weight int
		name   string
		do     func(*testing.T)
	}{
		{4, "change", g.change},
		{2, "apply", g.apply},
		{4, "converge", func(t *testing.T) { g.converge(t, true) }},
		{3, "kill", g.kill},
		{3, "fault", g.fault},
		{1, "interrupt", g.interrupt},
		{2, "two at once", func(t *testing.T) { g.together(t, false) }},
		{1, "change under way", func(t *testing.T) { g.together(t, true) }},
		{2, "delete", g.remove},
		{2, "add", g.add},
		{1, "calm", g.calm},
	}
	total := 0
	for _, s := range steps {
		total += s.weight
	}
	pick := g.chance.IntN(total)
	for _, s := range steps {
		if pick -= s.weight; pick < 0 {
			g.note("%s", s.name)
			s.do(t)
			g.shop.remote.disturb()
			g.shop.tool.quiet(t)
			g.inspect(t)
			return s.name
		}
	}
	return ""
}

func (g *generator) note(format string, args ...any) {
	g.history = append(g.history, fmt.Sprintf(format, args...))
	if len(g.history) > 12 {
		g.history = g.history[1:]
	}
}

func (g *generator) inspect(t *testing.T) {
	t.Helper()
	for _, fault := range g.inspector.inspect(t) {
		t.Error(fault)
	}
}

// run runs the program, hears what it tells, and with fine set fails when anything but a lease makes it fail.
func (g *generator) run(t *testing.T, fine bool, args ...string) run {
	t.Helper()
	r := g.shop.run(t, args...)
	g.heard(t, r, fine, args)
	return r
}

func (g *generator) heard(t *testing.T, r run, fine bool, args []string) {
	t.Helper()
	g.inspector.hear(t, r)
	g.note("  %s: %d\n%s", strings.Join(args, " "), r.code, r.stderr)
	if fine && r.code != 0 && !r.metLease() {
		t.Errorf("%s ended with %d", strings.Join(args, " "), r.code)
	}
}

func (g *generator) convergeArgs() []string {
	return []string{"converge", "--environment", "dev", "--authored", "--source-revision", "HEAD", "--yes",
		"--max-parallel", fmt.Sprint(1 + g.chance.IntN(3)), "--output", "json"}
}

func (g *generator) converge(t *testing.T, fine bool) { g.run(t, fine, g.convergeArgs()...) }
