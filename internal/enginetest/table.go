package enginetest

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

// A Table is a list of rows that start from one situation.
type Table struct {
	// Given are the steps that lead to the situation.
	Given string
	// Steps adds steps by their first word. They replace the standard steps of the same name.
	Steps map[string]Step
	// Programs leaves PATH as it is, for rules that need Git or a shell. Otherwise gitopsctr reads the clone without Git.
	Programs bool
	// Worktree leaves only Git on PATH, for rules about uncommitted, new or ignored files. Users' worktrees are listed by Git.
	Worktree bool
	Rows     []Row
}

// A Row tests one rule. It sets exactly one of Succeeds, Refuses, Blocks, Skips and LeavesOut to a gitopsctr command.
type Row struct {
	Name string
	// Given are the steps before the command.
	Given string
	// Succeeds must succeed. Then asserts its result.
	Succeeds string
	// Refuses must fail, move no branch and change no resource.
	Refuses string
	// Blocks must fail and change no resource. It may publish the desired state and record its attempt.
	Blocks string
	// Skips must succeed, move no branch and change no resource.
	Skips string
	// LeavesOut must succeed, and may do a part of its work. Then or Allows asserts the part that it has not done.
	LeavesOut string
	// Exit is the exit code of Refuses or Blocks, if it is not cli.ExitFailure.
	Exit int
	// Says is a TEXT in the command's standard error, and Prints one in its standard output. A guard needs one of them.
	Says, Prints string
	// Then are the steps that assert the result of the command.
	Then string
	// Allows are the last steps, which a guard needs: the nearest legitimate use, or the remedy.
	Allows string
}

// Run runs the rows as parallel subtests. The test itself must not be parallel, because Run clears PATH.
func (table Table) Run(t *testing.T) {
	t.Helper()
	switch {
	case table.Worktree:
		OnlyGit(t)
	case !table.Programs:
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

// OnlyGit leaves Git as the only program on PATH.
func OnlyGit(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	git, err := exec.LookPath("git")
	if err == nil {
		err = os.Symlink(git, filepath.Join(dir, "git"))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir)
}

func (row Row) run(w *World) {
	command, err := row.command()
	w.Check(err)
	w.Do(row.Given)
	run := func() { w.Do(command) }
	switch {
	case row.Refuses+row.Skips != "":
		w.expectUnchanged(run)
	case row.Blocks != "":
		w.expectSameResources(run)
	default:
		run()
	}
	w.expectText("standard error", w.Stderr, w.expand(row.Says))
	w.expectText("standard output", w.Stdout, w.expand(row.Prints))
	w.Do(row.Then)
	w.Do(row.Allows)
}

// command returns the row's command as a step that asserts its exit code. It returns an error for a row that asserts too little.
func (row Row) command() (string, error) {
	commands := []string{row.Succeeds, row.Refuses, row.Blocks, row.Skips, row.LeavesOut}
	commands = slices.DeleteFunc(commands, func(command string) bool { return command == "" })
	isGuard, fails, hasMessage := row.Succeeds == "", row.Refuses+row.Blocks != "", row.Says+row.Prints != ""
	switch {
	case len(commands) != 1:
		return "", errors.New("a row needs exactly one command")
	case isGuard && (!hasMessage || row.Allows == ""):
		return "", errors.New("the row of a guard needs its message and a legitimate use")
	case !hasMessage && row.Then == "":
		return "", errors.New("a row needs a message or a result")
	case fails:
		return fmt.Sprintf("exits %d %s", cmp.Or(row.Exit, cli.ExitFailure), commands[0]), nil
	case row.Exit != 0:
		return "", errors.New("only a command that fails has an exit code")
	}
	return commands[0], nil
}
