package markdown

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/form"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Below the first step that starts a manual run, a page has the same run as a command of the GitHub CLI.

// A Dispatch has the arguments that select a workflow for the GitHub CLI.
type Dispatch struct {
	// File is the name of the workflow's file, Repository is "[HOST/]OWNER/NAME", and Branch is the source branch.
	File, Repository, Branch string
}

// longestDispatch limits the bytes of that command.
const longestDispatch = 4000

// command returns the command that starts a run, or "" if a page cannot show it unchanged.
func (w Workflow) command(run form.Run) string {
	d := w.Dispatch
	words := []string{"gh", "workflow", "run", d.File, "--repo", d.Repository, "--ref", d.Branch,
		"--raw-field", "operation=" + string(run.Operation()), "--raw-field", "environment=" + run.Environment()}
	for _, e := range run.Entries() {
		words = append(words, "--raw-field", string(w.Form.Field(e.Field))+"="+e.Value)
	}
	for i, word := range words {
		words[i] = wording.ShellWord(word)
	}
	command := strings.Join(words, " ")
	if d == (Dispatch{}) || len(command) > longestDispatch || sanitize.Line(command) != command {
		return ""
	}
	return command
}

// recordingRuns returns options that remember the runs which they word, for commandFor.
func (o Options) recordingRuns() Options {
	o.advised = map[string]form.Run{}
	return o
}

// recorded returns the words for a run, and remembers them if the options do that.
func (o Options) recorded(words string, run form.Run) string {
	if o.advised != nil && !o.Workflow.Form.Lacks(run.Operation()) {
		o.advised[words] = run
	}
	return words
}

// commandFor returns a code block with the command for the first run that a text advises, or "". It starts with a line break, and each
// line with the indent.
func (o Options) commandFor(text, indent string) string {
	first, at := "", len(text)
	for _, words := range slices.Backward(slices.Sorted(maps.Keys(o.advised))) { // the words of one run may be a prefix of another's
		if i := strings.Index(text, words); i >= 0 && i < at {
			first, at = words, i
		}
	}
	command := o.Workflow.command(o.advised[first])
	if first == "" || command == "" {
		return ""
	}
	return strings.ReplaceAll("\n"+strings.TrimSuffix(fenced(command, "sh"), "\n"), "\n", "\n"+indent)
}

// withFirstCommand adds the commandFor below the first step that has one.
func (o Options) withFirstCommand(steps []string, indent string) []string {
	steps = slices.Clone(steps)
	for i, step := range steps {
		if command := o.commandFor(step, indent); command != "" {
			steps[i] += command
			break
		}
	}
	return steps
}
