// Package questions checks that "no" changes nothing, and "yes" only what was shown (docs/spec/invariants.md). It runs every command that
// writes and asks on a pseudo-terminal, lets colleagues interfere while a question waits, and compares the screen with the branches and
// with simulated infrastructure.
//
//	go test ./test/questions -seed 100 -seeds 50 -timeout 0
package questions

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

var (
	firstSeed = flag.Uint64("seed", 1, "first seed")
	seeds     = flag.Uint64("seeds", 0, "number of seeds; 0 chooses it by the level of the run")
)

// A command is a command line that writes to prod and asks first.
type command struct {
	line string
	// prepare, if set, gives the command something to do.
	prepare func(*team)
}

func commandsOf(h habits) []command {
	const back = "rollback --to previous --reason slow"
	drift := func(m *team) { m.cloud.edit("prod/db", "release", "drifted") }
	freeze := func(m *team) { m.Do("hold -e prod --reason freeze") }
	mark := func(m *team) { m.write("delete unit cache -e prod --yes") }
	commands := []command{
		{"converge --authored=false", (*team).publish},
		{"converge --authored=false --unit cache", mark},
		{"converge --authored=false --repair-drift", drift},
		{"reconcile --unit db", (*team).publish},
		{"reconcile --unit db --reapply", drift},
		{"reconcile --unit cache", mark},
		{back, nil},
		{back + " --converge", nil},
		{back + " --converge --unit db", nil},
		{"delete unit app", nil},
		{"delete stack shop", nil},
		{"delete unit cache --keep-resources", nil},
		{"delete unit cache --cancel", mark},
		{"delete unit cache --torn-down-by-hand", mark},
		{"delete removed", func(m *team) { m.Do("remove prod/cache; push") }},
	}
	if h.promotes {
		return append(commands,
			command{"promote", nil},
			command{"promote --lift-hold", freeze},
			command{"promote --converge", nil},
			command{"promote --converge --unit db", nil})
	}
	prune := func(m *team) {
		m.write("apply -e prod --authored --partition all")
		m.Do("remove prod/cache; push")
	}
	return append(commands,
		command{"converge", nil},
		command{"converge --unit app", nil},
		command{"converge --lift-hold", freeze},
		command{"converge --authored --partition all", prune},
		command{"apply --authored --partition all", prune})
}

func TestAnswers(t *testing.T) {
	if *seeds == 0 {
		hosttest.Long(t)
	}
	t.Setenv("PATH", "") // gitopsctr then reads the clone without starting Git
	for i := range cmp.Or(*seeds, hosttest.Sized[uint64](t, 6, 6, 60)) {
		seed := *firstSeed + i
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			start := newTeam(t, seed)
			// A seed takes a third of the commands, so any six consecutive seeds run all of them, with and without promotions.
			commands := commandsOf(start.habits)
			for n := seed % 3; n < uint64(len(commands)); n += 3 {
				c := commands[n]
				own := start.random.Uint64()
				t.Run(c.line, func(t *testing.T) { c.check(start.fork(t, own)) })
			}
		})
	}
}

// check holds several conversations with a command, each from the same situation.
func (c command) check(m *team) {
	if c.prepare != nil {
		c.prepare(m)
	}
	args := strings.Fields(c.line + " -e prod")
	for i, turns := range c.conversations(m) {
		seed := m.random.Uint64()
		m.T.Run(fmt.Sprint(i), func(t *testing.T) { converse(m.fork(t, seed), args, turns...) })
	}
	if asked, _ := converse(m, args, turn{nothing, no}); asked != 1 {
		m.T.Fatalf("want one question, got %d:\n%s", asked, m.Output())
	}
	// Behind a gate, the next level of a deployment is a proposal with its own question.
	if asked, exit := converse(m, args, turn{nothing, yes}, turn{nothing, yes}); exit != 0 || (asked != 1 && !m.gated) {
		m.T.Fatalf("undisturbed: want success after one question, got exit code %d after %d:\n%s", exit, asked, m.Output())
	}
}

// conversations chooses the disturbed conversations. The first has a hotfix of a Unit that the command changes.
func (c command) conversations(m *team) [][]turn {
	module := pick(m, []string{"db", "app"})
	for _, named := range modules {
		if slices.Contains(strings.Fields(c.line), named) {
			module = named
		}
	}
	all := [][]turn{{{hotfixOf(module), yes}}}
	if runsDrivers := strings.Contains(c.line, "converge") || strings.Contains(c.line, "reconcile"); !runsDrivers {
		return all
	}
	turns := []turn{{pick(m, []interference{manualEditOf(module), strayResourceIn(module)}), yes}}
	for range m.random.IntN(3) {
		other := pick(m, []interference{hotfixOf(pick(m, modules)), rollback, job, manualEditOf(pick(m, units)), strayResourceIn(pick(m, units))})
		turns = slices.Insert(turns, m.random.IntN(2), turn{other, yes})
	}
	return append(all, turns)
}
