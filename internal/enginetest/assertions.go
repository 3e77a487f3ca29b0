package enginetest

import (
	"maps"
	"strconv"
	"strings"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

// expectExit runs a gitopsctr command, and asserts its exit code.
func (w *World) expectExit(want int, command string) {
	if got := w.Command(strings.Fields(command)...); got != want {
		w.fatalf("want exit code %d, got %d", want, got)
	}
}

func (w *World) succeeds(command string) { w.expectExit(cli.ExitOK, command) }

func (w *World) exits(args string) {
	code, command := firstWord(args)
	want, err := strconv.Atoi(code)
	w.Check(err)
	w.expectExit(want, command)
}

// expectUnchanged asserts that an action moves no branch and changes no resource. The pending commits of a rival may arrive.
func (w *World) expectUnchanged(action func()) {
	branches := w.Remote.Branches()
	maps.Copy(branches, w.racing.pending())
	w.expectSameResources(action)
	if diff := cmp.Diff(branches, w.Remote.Branches()); diff != "" {
		w.fatalf("branches moved (-before +after):\n%s", diff)
	}
}

func (w *World) expectSameResources(action func()) {
	resources, commandEffects := w.cloud.describe(), w.commandEffects.Load()
	action()
	if w.commandEffects.Load() != commandEffects {
		w.fatalf("a Command Unit was deployed or destroyed")
	}
	if diff := cmp.Diff(resources, w.cloud.describe()); diff != "" {
		w.fatalf("resources changed (-before +after):\n%s", diff)
	}
}

// Live returns the resources of ENV/UNIT, in the form of the step live.
func (w *World) Live(unit string) string {
	if resources, exists := w.cloud.describe()[unit]; exists {
		return resources
	}
	return none
}

func (w *World) live(args string) {
	unit, want := firstWord(args)
	if got := w.Live(unit); got != want {
		w.fatalf("got %q", got)
	}
}

func (w *World) ran(want string) {
	if got := w.cloud.describeRuns(); got != want {
		w.fatalf("got %q", got)
	}
}

func (w *World) expectText(stream, text, pattern string) {
	if !contains(text, pattern) {
		w.fatalf("want %q in %s", pattern, stream)
	}
}

func (w *World) omits(pattern string) {
	if contains(w.Output(), pattern) {
		w.fatalf("want no %q in the output", pattern)
	}
}

// lineEnd in a pattern restricts it to single lines, and matches the start or the end of one.
const lineEnd = "¶"

// contains reports whether text has the parts of a pattern in order. Without lineEnd, it does not matter how the lines are wrapped.
func contains(text, pattern string) bool {
	if !strings.Contains(pattern, lineEnd) {
		return hasParts(oneLine(text), oneLine(pattern))
	}
	for line := range strings.Lines(text) {
		if hasParts(lineEnd+oneLine(line)+lineEnd, oneLine(pattern)) {
			return true
		}
	}
	return false
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }

func hasParts(text, pattern string) bool {
	for part := range strings.SplitSeq(pattern, "…") {
		_, rest, found := strings.Cut(text, part)
		if !found {
			return false
		}
		text = rest
	}
	return true
}
