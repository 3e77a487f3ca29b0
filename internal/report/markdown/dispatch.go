package markdown

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Below each step that starts a manual run, a page has the same run as a command of the GitHub CLI.

// A Dispatch has the arguments that select a workflow for the GitHub CLI.
type Dispatch struct {
	// File is the name of the workflow's file, Repository is "[HOST/]OWNER/NAME", and Branch is the source branch.
	File, Repository, Branch string
}

// longestDispatch limits the bytes of that command.
const longestDispatch = 4000

// command returns the command that starts a run, or "" if a page cannot show it unchanged.
func (w Workflow) command(run dispatch.Run) string {
	d := w.Dispatch
	words := []string{"gh", "workflow", "run", d.File, "--repo", d.Repository, "--ref", d.Branch,
		"--raw-field", "operation=" + string(run.Operation()), "--raw-field", "environment=" + run.Environment()}
	for _, e := range run.Entries() {
		words = append(words, "--raw-field", string(e.Field)+"="+e.Value)
	}
	for i, word := range words {
		words[i] = wording.ShellWord(word)
	}
	command := strings.Join(words, " ")
	if run.IsZero() || d == (Dispatch{}) || len(command) > longestDispatch || sanitize.Line(command) != command {
		return ""
	}
	return command
}

// recordingRuns returns options that remember the runs which they word, for withCommandLines.
func (o Options) recordingRuns() Options {
	o.advised = map[string]dispatch.Run{}
	return o
}

// recorded returns the words for a run, and remembers them if the options do that. The zero Run gets no command.
func (o Options) recorded(words string, run dispatch.Run) string {
	if o.advised != nil && !o.Workflow.Form.Lacks(run.Operation()) {
		o.advised[words] = run
	}
	return words
}

// withCommandLines returns a step with the command of each run that it advises. Each has a code block of its own, because a run must end
// before the next starts.
func (o Options) withCommandLines(step, indent string) string {
	for words, rest := o.firstAdvised(step); words != ""; words, rest = o.firstAdvised(rest) {
		step += o.commandBlock(o.advised[words], indent)
	}
	return step
}

// firstAdvised returns the words of the first run that a text advises, or "", and the text after them.
func (o Options) firstAdvised(text string) (first, rest string) {
	at := len(text)
	for words := range o.advised {
		i := strings.Index(text, words)
		isLonger := i == at && len(words) > len(first) // the words of one run may be a prefix of another's
		if (i >= 0 && i < at) || isLonger {
			first, at = words, i
		}
	}
	return first, text[at+len(first):]
}

// commandBlock returns a code block with the command for a run, or "". It starts with a line break, and each line with the indent.
func (o Options) commandBlock(run dispatch.Run, indent string) string {
	command := o.Workflow.command(run)
	if command == "" {
		return ""
	}
	return strings.ReplaceAll("\n"+strings.TrimSuffix(fenced(command, "sh"), "\n"), "\n", "\n"+indent)
}
