package checkouts

import (
	"maps"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

// A writer is a command that writes to a branch of prod. FIRST stands for the first desired commit, and UID for that of the Unit spare.
type writer struct {
	// command has the arguments of the command line, and inputs the operation and the inputs of the Action.
	command, inputs string
	// given are the steps that give it something to do. They run before the change.
	given string
	// everyday is set for the commands that run in every situation.
	everyday bool
}

func (c writer) is(command string) bool { return strings.HasPrefix(c.command, command) }

const (
	marked = "delete unit spare -e prod --yes"
	held   = "hold -e prod --unit spare --reason freeze"
)

var writers = []writer{
	{command: "apply --authored --source-revision HEAD", inputs: "apply authored=true source-revision=HEAD"},
	{command: "converge --yes", inputs: "converge", everyday: true},
	{command: "converge --yes --unit app", inputs: "converge unit=app"},
	{command: "converge --yes --authored --lift-hold", inputs: "converge authored=true lift-hold=true", given: held},
	{command: "reconcile --unit app --reapply", inputs: "reconcile unit=app reapply=true"},
	{command: "promote --converge --yes", inputs: "promote", everyday: true},
	{command: "promote --from-environment dev", inputs: "promote from-environment=dev"},
	{command: "promote --settings", inputs: "promote source-desired-revision=last"},
	{command: "promote --hotfix HEAD", inputs: "promote specification-revision=HEAD"},
	{command: "rollback --to-desired-revision FIRST --reason bad --converge --yes", inputs: "rollback rollback-revision=FIRST reason=bad converge=true"},
	{command: "hold --reason freeze", inputs: "hold reason=freeze"},
	{command: "lift-hold", inputs: "lift-hold", given: held},
	{command: "delete unit spare --yes", inputs: "delete kind=unit name=spare uid=UID"},
	{command: "delete unit spare --keep-resources --yes", inputs: "delete kind=unit name=spare uid=UID keep-resources=true"},
	{command: "delete unit spare --cancel --yes", inputs: "delete kind=unit name=spare uid=UID cancel=true", given: marked},
	{command: "delete unit spare --uid UID --torn-down-by-hand", inputs: "delete kind=unit name=spare uid=UID torn-down-by-hand=true", given: marked},
	{command: "delete removed --yes", inputs: "delete kind=removed"},
}

// writersOf returns the writers that run in the situation of a seed. Except in a full run, the three flows of a change share them out.
func writersOf(t *testing.T, seed int) (chosen []writer) {
	t.Helper()
	shares := hosttest.Sized(t, 3, 3, 1)
	for i, c := range writers {
		if c.everyday || i*shares/len(writers) == (seed/len(changes)+seed%len(changes))%shares {
			chosen = append(chosen, c)
		}
	}
	return chosen
}

// The property would also hold for a command that is misspelled, or always refused.
func TestEachWriterWritesFromACurrentCheckout(t *testing.T) {
	hosttest.Long(t)
	t.Setenv("PATH", "")
	base := start(t, byCommit)
	base.Do("var prod/app size 2; remove prod/shop; push; drift prod/app v0")
	for _, c := range writers {
		for _, e := range []entry{commandLine, namingJob} {
			t.Run(c.command+", "+string(e), func(t *testing.T) {
				t.Parallel()
				w := base.Fork(t)
				w.Do(c.given)
				before := w.Remote.Branches()
				if exit := e.run(w, c); exit != 0 || maps.Equal(before, w.Remote.Branches()) {
					t.Errorf("want a branch to move, got exit code %d:\n%s", exit, w.Output())
				}
			})
		}
	}
}
