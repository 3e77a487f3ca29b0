package enginetest

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A Table is a list of rows that start from one situation.
type Table struct {
	// Given are the steps that lead to the situation.
	Given string
	// Steps adds steps by their first word.
	Steps map[string]Step
	// Programs leaves PATH as it is, for rules that need Git or a shell. Otherwise gitopsctr reads the clone without Git.
	Programs bool
	Rows     []Row
}

// A Row tests one guard. It sets exactly one of Refuses, Blocks, Skips and LeavesOut to a gitopsctr command.
type Row struct {
	Name string
	// Given are the steps before the command.
	Given string
	// Refuses must fail, move no branch and change no resource.
	Refuses string
	// Blocks must fail and change no resource. It may publish the desired state and record its attempt.
	Blocks string
	// Skips must succeed, move no branch and change no resource.
	Skips string
	// LeavesOut must succeed, and may do a part of its work. Allows begins by asserting the part that it has not done.
	LeavesOut string
	// Says is part of the command's output. "…" matches anything, and all white space is equal.
	Says string
	// Allows are the steps after the command: the nearest legitimate use, or the remedy.
	Allows string
}

// Run runs the rows as parallel subtests. The test itself must not be parallel, because Run clears PATH.
func (table Table) Run(t *testing.T) {
	t.Helper()
	if !table.Programs {
		t.Setenv("PATH", "")
	}
	start := New(t)
	start.steps = table.Steps
	start.Do(table.Given)
	for _, row := range table.Rows {
		t.Run(row.Name, func(t *testing.T) {
			t.Parallel()
			row.run(start.Fork(t))
		})
	}
}

func (row Row) run(w *World) {
	command := row.Refuses + row.Blocks + row.Skips + row.LeavesOut
	if command == "" || row.Says == "" || row.Allows == "" {
		w.T.Fatal("a row needs a command, its message and a legitimate use")
	}
	w.Do(row.Given)
	branches, resources := w.Remote.Branches(), w.cloud.describe()
	maps.Copy(branches, w.racing.pending())
	if row.Refuses+row.Blocks != "" {
		command = "! " + command
	}
	w.Do(command)
	w.prints(w.expand(row.Says))
	if diff := cmp.Diff(resources, w.cloud.describe()); diff != "" && row.LeavesOut == "" {
		w.fatalf("resources changed (-before +after):\n%s", diff)
	}
	if diff := cmp.Diff(branches, w.Remote.Branches()); diff != "" && row.Refuses+row.Skips != "" {
		w.fatalf("branches moved (-before +after):\n%s", diff)
	}
	w.Do(row.Allows)
}
