package enginetest

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

// A Step carries out one step. args is the text after its first word.
type Step func(w *World, args string)

var standardSteps = map[string]Step{
	"unit": (*World).addUnit, "stack": (*World).addStack, "image": (*World).addImage, "manifests": (*World).addManifests,
	"release": (*World).release, "var": (*World).setVariable, "set": (*World).set, "unset": (*World).unset, "rename": (*World).rename,
	"write": (*World).write, "replace": (*World).replace, "copy": (*World).copy, "remove": (*World).remove,

	"commit": (*World).commit, "push": (*World).push, "amend": (*World).amend, "deploy": (*World).deploy,
	"checkout": (*World).checkout, "branch": (*World).moveBranch, "tag": (*World).tag, "mark": (*World).mark,
	"merge": (*World).merge, "merge-commit": (*World).mergeCommit, "squash": (*World).squash, "drop": (*World).drop, "show": (*World).show, "at": (*World).isAt,

	"race": (*World).race, "lock": (*World).lock, "unlock": (*World).unlock,

	"break":       func(w *World, unit string) { w.cloud.setBroken(unit, true) },
	"mend":        func(w *World, unit string) { w.cloud.setBroken(unit, false) },
	"omit-driver": (*World).omitDriver, "remove-driver": (*World).removeDriver,
	"reset-engine": func(w *World, _ string) { w.Configure = nil },
	"drift":        (*World).drift, "live": (*World).live, "prints": (*World).prints, "omits": (*World).omits, "!": (*World).fails,
}

// Do carries out steps, which the package comment describes.
func (w *World) Do(steps string) {
	for line := range strings.Lines(strings.ReplaceAll(steps, "; ", "\n")) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		w.step = line
		line = w.expand(line)
		name, args := firstWord(line)
		switch {
		case w.steps[name] != nil:
			w.steps[name](w, args)
		case standardSteps[name] != nil:
			standardSteps[name](w, args)
		default:
			w.succeeds(line)
		}
	}
}

func firstWord(text string) (word, rest string) {
	word, rest, _ = strings.Cut(text, " ")
	return word, rest
}

var placeholder = regexp.MustCompile(`\$\{[^{}]+\}`)

func (w *World) expand(text string) string {
	return placeholder.ReplaceAllStringFunc(text, func(match string) string {
		switch name, args := firstWord(strings.Trim(match, "${}")); name {
		case "code":
			return w.code
		case "dir":
			return w.Dir
		case "uid":
			return w.uid(args)
		default:
			return w.Revision(name)
		}
	})
}

func (w *World) succeeds(command string) {
	if exit := w.Command(strings.Fields(command)...); exit != 0 {
		w.fatalf("want success, got exit code %d", exit)
	}
}

func (w *World) fails(command string) {
	if w.Command(strings.Fields(command)...) == 0 {
		w.fatalf("want a failure, got success")
	}
}

func (w *World) deploy(args string) {
	w.push("")
	w.succeeds("converge --yes -e " + args)
}

func (w *World) omitDriver(kind string) {
	w.Configure = func(c *engine.Config) {
		c.Drivers[kind] = driver.Omitted{UnitKind: kind, Remedy: "install the complete build"}
	}
}

func (w *World) removeDriver(kind string) {
	w.Configure = func(c *engine.Config) { delete(c.Drivers, kind) }
}

func (w *World) drift(args string) {
	unit, text := firstWord(args)
	w.cloud.set(unit, parseResources(text))
}

// Live returns the resources of ENV/UNIT, in the form of the step live.
func (w *World) Live(unit string) string { return cmp.Or(w.cloud.describe()[unit], none) }

func (w *World) live(args string) {
	unit, want := firstWord(args)
	if got := w.Live(unit); got != want {
		w.fatalf("got %q", got)
	}
}

func (w *World) prints(text string) {
	if !contains(w.Output, text) {
		w.fatalf("want %q in the output", text)
	}
}

func (w *World) omits(text string) {
	if contains(w.Output, text) {
		w.fatalf("want no %q in the output", text)
	}
}

// contains reports whether output has the parts of a pattern in order, however its lines are wrapped.
func contains(output, pattern string) bool {
	oneLine := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	output = oneLine(output)
	for part := range strings.SplitSeq(oneLine(pattern), "…") {
		_, rest, found := strings.Cut(output, part)
		if !found {
			return false
		}
		output = rest
	}
	return true
}

// Macro returns a Step that stands for other steps. "$1" in them is its arguments.
func Macro(steps string) Step {
	return func(w *World, args string) { w.Do(strings.ReplaceAll(steps, "$1", args)) }
}
