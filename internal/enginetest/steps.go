package enginetest

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

// A Step carries out one step. args is the text after its first word.
type Step func(w *World, args string)

var standardSteps = map[string]Step{
	"unit": (*World).addUnit, "stack": (*World).addStack, "image": (*World).addImage, "manifests": (*World).addManifests,
	"release": (*World).release, "var": (*World).setVariable, "set": (*World).set, "unset": (*World).unset, "rename": (*World).rename,
	"write": (*World).write, "replace": (*World).replace, "copy": (*World).copy, "remove": (*World).remove,
	"share": (*World).share, "zone": (*World).setZone, "cat": (*World).printFile,

	"commit": (*World).commit, "push": (*World).push, "amend": (*World).amend, "deploy": (*World).deploy,
	"checkout": (*World).checkout, "branch": (*World).moveBranch, "tag": (*World).tag, "mark": (*World).mark,
	"merge": (*World).merge, "merge-commit": (*World).mergeCommit, "squash": (*World).squash, "drop": (*World).drop,
	"show": (*World).show, "files": (*World).listFiles, "branches": (*World).listBranches, "at": (*World).isAt,
	"check-proposal": (*World).checkProposal, "same-file": (*World).sameFile,

	"deliver":         func(w *World, flags string) { w.deliver(flags, cli.ExitOK) },
	"deliver-blocked": func(w *World, flags string) { w.deliver(flags, cli.ExitFailure) },
	"job":             func(w *World, inputs string) { w.expectJob(cli.ExitOK, inputs) },
	"failed-job":      func(w *World, inputs string) { w.expectJob(cli.ExitFailure, inputs) },
	"run-printed":     (*World).runPrinted,

	"race": (*World).race, "lock": (*World).lock, "unlock": (*World).unlock,

	"omit-driver": (*World).omitDriver, "remove-driver": (*World).removeDriver,
	"reset-engine": func(w *World, _ string) { w.Configure = nil },

	"break":     func(w *World, unit string) { w.cloud.setFault(unit, failure) },
	"interrupt": func(w *World, unit string) { w.cloud.setFault(unit, cancellation) },
	"undo":      func(w *World, unit string) { w.cloud.setFault(unit, undoneFailure) },
	"crash":     func(w *World, unit string) { w.cloud.setFault(unit, crash) },
	"decay":     func(w *World, unit string) { w.cloud.setFault(unit, preexistingFault) },
	"mend":      func(w *World, unit string) { w.cloud.setFault(unit, noFault) },
	"drift":     (*World).drift, "live": (*World).live, "ran": (*World).ran,

	"!":        func(w *World, command string) { w.expectExit(cli.ExitFailure, command) },
	"exits":    (*World).exits,
	"terminal": (*World).terminal,
	"stdout":   func(w *World, pattern string) { w.expectText("standard output", w.Stdout, pattern) },
	"stderr":   func(w *World, pattern string) { w.expectText("standard error", w.Stderr, pattern) },
	"prints":   func(w *World, pattern string) { w.expectText("the output", w.Output(), pattern) },
	"omits":    (*World).omits,
}

// Do carries out steps, which the package comment describes.
func (w *World) Do(steps string) {
	for line := range strings.Lines(strings.ReplaceAll(steps, "; ", "\n")) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		w.step = line
		w.do(w.expand(line))
	}
}

// do carries out one step without placeholders.
func (w *World) do(step string) {
	switch name, args := firstWord(step); {
	case w.steps[name] != nil:
		w.steps[name](w, args)
	case name == "unchanged":
		w.expectUnchanged(func() { w.do(args) })
	case standardSteps[name] != nil:
		standardSteps[name](w, args)
	case standardMacros[name] != "":
		Macro(standardMacros[name])(w, args)
	default:
		w.succeeds(step)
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
