//go:build !light

package faults

import (
	"encoding/json"
	"flag"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

var chaosRounds = flag.Uint("chaos", 0, "number of steps of the chaos test, each a round of all writers (default: 2, or 20 at the level full)")

// TestChaos lets three writers at a time do to one environment what they like: converge, apply, delete, bring back, change kinds,
// roll back, while runs are killed, terminated and cut off from the server. It is the soak test with all of it at once, and with
// a world: the states of the stub for terraform. Effects never overlap, a run never tears down beside its applies, no evidence
// and no state is lost, and whenever the writers rest the environment settles.
//
//	GITOPSCTR_TESTS=full go test ./test/faults -run Chaos -chaos 1000 -timeout 0 -v
func TestChaos(t *testing.T) {
	hosttest.Long(t)
	t.Parallel()
	rounds, seed := chosenSteps(t, *chaosRounds, 2, 20), chosenSeed(t)
	c := newChaos(t, seed)
	defer func() {
		if t.Failed() {
			t.Logf("seed %d; the last actions:\n%s", seed, strings.Join(c.history, "\n"))
		}
	}()
	for c.rounds < rounds && !t.Failed() {
		for range min(1+c.schedule.IntN(3), rounds-c.rounds) {
			c.round(t)
		}
		if !t.Failed() {
			c.rest(t)
		}
	}
	deployed := c.counts["converge"] > 0 && len(c.shop.tool.effects(t)) > 0
	if isDefaultRun(*chaosRounds) && !deployed {
		t.Errorf("want convergences and effects, got the actions %v and the effects %v", c.counts, c.shop.tool.effects(t))
	}
	for why, n := range c.reasons {
		t.Logf("%d runs failed by themselves: %s", n, why)
	}
	overlaps := len(overlapping(c.shop.tool.log(t))) + len(c.shop.tool.mixed(t))
	t.Logf("seed %d: %d rounds and %d rests: %v; runs ended: %v; %d effects, %d overlaps; %s desired and %s observed commits, %d leases recovered, %d Units finalized",
		seed, c.rounds, c.rests, c.counts, c.ends, len(c.shop.tool.log(t))/2, overlaps,
		c.commits(t, desiredRef), c.commits(t, observedRef), c.recovered, c.graves(t))
}

// writers is how many do something at the same time.
const writers = 3

// chaosUnits are those of the soak test, and two that nothing reads and whose kind changes.
var chaosUnits = map[string]string{"k1": "", "k2": ""}

// chaos is the soak test's generator with several writers. What they share is locked.
type chaos struct {
	*generator
	// schedule seeds the rounds. It is separate from the generator's source, of which a rest uses more or less depending on timing.
	schedule *rand.Rand

	mu     sync.Mutex // over the source, the generator and what follows
	images map[string]bool
	inputs map[string]string // of authored Terraform Units: the input, or "@NAME"
	counts map[string]int
	ends   map[string]int
	// reasons are why runs failed to which nothing was done.
	reasons map[string]int
	rounds  int
	rests   int
}

func newChaos(t *testing.T, seed uint64) *chaos {
	t.Helper()
	c := &chaos{generator: newGenerator(t, seed), images: map[string]bool{}, inputs: map[string]string{}, counts: map[string]int{}, ends: map[string]int{}, reasons: map[string]int{}}
	c.schedule = rand.New(rand.NewPCG(seed, 0))
	for name, producer := range soakUnits {
		c.inputs[name] = "v0"
		if producer != "" {
			c.inputs[name] = "@" + producer
		}
	}
	c.shop.withImages(t)
	for name := range chaosUnits {
		c.author(t, name)
	}
	c.shop.publish(t, "second")
	return c
}

// round lets each writer do some things, all at the same time, and inspects what that left.
func (c *chaos) round(t *testing.T) {
	t.Helper()
	c.rounds++
	c.history = nil
	var all sync.WaitGroup
	for range writers {
		chance := rand.New(rand.NewPCG(c.schedule.Uint64(), 0))
		all.Go(func() {
			for range 1 + chance.IntN(3) {
				c.act(t, chance)
			}
		})
	}
	all.Wait()
	c.quiet(t)
	c.inspect(t)
	for _, fault := range c.shop.tool.mixed(t) {
		t.Error(fault)
	}
}

// quiet ends all mishaps and waits for the tools of killed runs.
func (c *chaos) quiet(t *testing.T) {
	t.Helper()
	c.shop.remote.disturb()
	for name := range allChaosUnits() {
		for _, hook := range killHooks {
			c.shop.tool.mark(t, "kill-"+hook+"-"+name, false)
		}
	}
	c.shop.tool.gone(t)
	c.shop.tool.quiet(t)
}

// act does one thing. The more a thing happens in real life, the more it does here.
func (c *chaos) act(t *testing.T, chance *rand.Rand) {
	actions := []struct {
		weight int
		name   string
		do     func(*testing.T, *rand.Rand)
	}{
		{8, "converge", c.convergeSomehow},
		{2, "apply", func(t *testing.T, r *rand.Rand) {
			c.launch(t, r, 0, "apply", "--environment", "dev", "--authored", "--source-revision", "HEAD")
		}},
		{1, "reconcile", func(t *testing.T, r *rand.Rand) {
			c.launch(t, r, 2, "reconcile", "--environment", "dev", "--unit", pick(r, allChaosUnits()), "--yes")
		}},
		{1, "plan", func(t *testing.T, r *rand.Rand) {
			c.launch(t, r, 0, "plan", "--environment", "dev", "--source-revision", "HEAD")
		}},
		{4, "change", c.changeSome},
		{3, "delete", c.removeOne},
		{3, "add", c.addOne},
		{2, "kind", c.changeKind},
		{1, "rollback", c.rollback},
	}
	total := 0
	for _, a := range actions {
		total += a.weight
	}
	n := chance.IntN(total)
	for _, a := range actions {
		if n -= a.weight; n < 0 {
			c.mu.Lock()
			c.counts[a.name]++
			c.mu.Unlock()
			a.do(t, chance)
			return
		}
	}
}

// rest lets everything settle: in the end each authored Unit is clean and the world is as it says, every other one is gone
// from the branches and from the world, no lease is left, and a further run moves nothing.
func (c *chaos) rest(t *testing.T) {
	t.Helper()
	c.rests++
	c.note("rest")
	c.run(t, true, "lift-hold", "--environment", "dev")
	for round := 0; ; round++ {
		before := gittest.Run(t, c.shop.bare, "for-each-ref")
		last := c.run(t, true, c.convergeArgs()...)
		c.shop.tool.gone(t)
		commands := recoveries(last.stderr)
		c.recover(t, commands)
		stands := standing(last.stderr)
		for name := range allChaosUnits() {
			if (!c.authored[name] || stands[name]) && len(commands) == 0 {
				c.recover(t, c.mark(t, name)) // the lease of a run that had nothing more to do is told by who wants the Unit
			}
		}
		var told struct{ Result string }
		if err := json.Unmarshal([]byte(last.stdout), &told); err != nil {
			t.Fatalf("the run's JSON: %v\n%s", err, last.stdout)
		}
		if t.Failed() || told.Result == "clean" && gittest.Run(t, c.shop.bare, "for-each-ref") == before {
			break
		}
		if round == 8 {
			t.Errorf("wedged: after %d runs there is still something to do", round)
			return
		}
	}
	if !t.Failed() {
		c.settled(t)
		c.inspect(t)
	}
}

var neededBy = regexp.MustCompile(`still needed by ([^:]+): delete that first`)

// standing are the Units that the output says stand before a deletion, to be deleted first.
func standing(output string) map[string]bool {
	out := map[string]bool{}
	for _, match := range neededBy.FindAllStringSubmatch(output, -1) {
		for name := range strings.SplitSeq(match[1], ", ") {
			out[name] = true
		}
	}
	return out
}

// settled compares the branches and the world with what is authored.
func (c *chaos) settled(t *testing.T) {
	t.Helper()
	var want []string
	for name := range c.authored {
		want = append(want, "units/"+name+".yaml")
	}
	slices.Sort(want)
	if got := c.shop.currentReceipts(t); !slices.Equal(got, want) {
		t.Errorf("convergence: current Receipts: want %v, got %v", want, got)
	}
	for _, f := range listTree(t, c.shop.bare, leaseRef) {
		if strings.HasPrefix(f.path, ".gitopsctr/effect-leases/units/") {
			t.Errorf("leases: %s is left, and no run told of it", f.path)
		}
	}
	for name := range allChaosUnits() {
		want, exists := "", c.authored[name] && !c.images[name]
		if exists {
			want = c.value(name)
		}
		got, err := os.ReadFile(c.shop.tool.dir + "/state-" + name)
		switch {
		case err == nil && !exists:
			t.Errorf("lost: the state of Unit %s, which is gone, is still there: %s", name, got)
		case err != nil && exists:
			t.Errorf("lost: the state of Unit %s is gone: %v", name, err)
		case strings.TrimSpace(string(got)) != want:
			t.Errorf("lost: the state of Unit %s: want %q, got %q", name, want, got)
		}
	}
}

// value is what the state of a Terraform Unit holds in the end.
func (c *chaos) value(name string) string {
	if producer, ok := strings.CutPrefix(c.inputs[name], "@"); ok {
		return producer + ":" + c.value(producer)
	}
	return c.inputs[name]
}

func allChaosUnits() map[string]string {
	all := map[string]string{}
	for _, units := range []map[string]string{soakUnits, chaosUnits} {
		maps.Copy(all, units)
	}
	return all
}

// pick is one of the keys.
func pick[T any](chance *rand.Rand, from map[string]T) string {
	var names []string
	for name := range from {
		names = append(names, name)
	}
	slices.Sort(names)
	return names[chance.IntN(len(names))]
}
