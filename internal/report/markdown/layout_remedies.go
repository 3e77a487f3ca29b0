package markdown

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// longestArgument limits the bytes of a command, or of a value in the form. longestApproval replaces it for a remedy with approval codes,
// which may name hundreds of Units.
const (
	longestArgument = 1000
	longestApproval = 30_000
)

// advising returns a Style that also words remedies: as entries of the generated workflow's form if possible, and otherwise as commands.
func (o Options) advising(s phrase.Style) phrase.Style {
	s.Usable = o.usable
	s.Run = func(r remedy.Remedy) string {
		run, command := r.Form(), "run "+whole(s, r.Command(), limitFor(r), "a command that does not fit on this page; the log has it")
		switch {
		case !o.Workflow.Generated && (r.Operation == remedy.UnlockState || r.Operation == remedy.PushUnsavedState):
			return inInputs(s, run) + ", or " + command
		case run.IsZero() || !o.Workflow.Generated || !o.Workflow.Form.Serves(r.Environment):
			return command
		case o.Workflow.Form.Lacks(run.Operation()):
			return command + ", or merge the result of " + s.Code("gitopsctr create workflow --force") + ", which adds the missing entry, and " + o.inForm(s, r)
		}
		return o.inForm(s, r)
	}
	return s
}

// inInputs words the repair of a state as inputs of the Action, which a team's own form passes on. Often only jobs may write a state.
func inInputs(s phrase.Style, run dispatch.Run) string {
	input := func(name, value string) string {
		return s.Code(name) + " set to " + s.Code(shorten(value, longestArgument))
	}
	inputs := []string{input("operation", string(run.Operation())), input("units", run.Get(dispatch.Unit))}
	if id := run.Get(dispatch.ID); id != "" {
		inputs = append(inputs, input("id", id))
	}
	return "start the Action with " + wording.All(inputs)
}

// inForm words a remedy that has entries of the form.
func (o Options) inForm(s phrase.Style, r remedy.Remedy) string {
	words := o.starting(s, o.Workflow.runOf(fitting(r)), limitFor(r))
	if r.HasPlaceholder() {
		return o.recorded(words, dispatch.Run{})
	}
	return words
}

// starting words the start of a manual run. limit is the size of a value in bytes.
func (o Options) starting(s phrase.Style, run dispatch.Run, limit int) string {
	return o.recorded(link("run the workflow", o.Workflow.URL)+" for "+s.Code(shorten(run.Environment(), 100))+" with "+
		wording.All(o.formEntries(s, run, limit)), run)
}

// whole returns a value as code, or the substitute if it is too long. A value without its middle could be copied, and mean something else.
func whole(s phrase.Style, value string, limit int, substitute string) string {
	if len(value) > limit {
		return substitute
	}
	return s.Code(value)
}

// fitting returns a remedy that names its services, if the list of its Units is too long.
func fitting(r remedy.Remedy) remedy.Remedy {
	if len(r.Services) > 0 && len(strings.Join(r.Covered, ",")) > limitFor(r) && r.Operation != remedy.LiftHold {
		r.Covered = nil
	}
	return r
}

// repetition words the step that follows the removal of a hold or a lock. A manual run keeps all its entries, because the same operation
// without them would release something else.
func (o Options) repetition() string {
	if o.Workflow.Run.IsZero() {
		return "run the job again"
	}
	return "repeat this run: " + o.repeating()
}

// repeating words the start of the page's own run. The page need not show the losses that its codes approve, so only the words have them.
// A promotion or a rollback without them asks again. Other runs get no command, because their codes may also select the Units.
func (o Options) repeating() string {
	run := o.Workflow.Run
	words := o.starting(prose, run, longestApproval)
	switch op := run.Operation(); {
	case len(run.Codes()) == 0:
		return words
	case op == dispatch.Promote, op == dispatch.Rollback:
		return o.recorded(words, run.With(dispatch.Approve, ""))
	}
	return o.recorded(words, dispatch.Run{})
}

func limitFor(r remedy.Remedy) int {
	if r.Approval != "" {
		return longestApproval
	}
	return longestArgument
}

// formEntries words the operation and the entries of a run. limit is the size of a value in bytes.
func (o Options) formEntries(s phrase.Style, run dispatch.Run, limit int) []string {
	entries := []string{operationEntry(s.Code(shorten(string(run.Operation()), limit)))}
	for _, e := range run.Entries() {
		entries = append(entries, formEntry(e.Field, whole(s, e.Value, limit, "a value that does not fit on this page (the log has it)")))
	}
	return entries
}

func operationEntry(name string) string { return "the operation " + name }

func formEntry(field dispatch.Field, value string) string {
	return codeSpan(string(field)) + " set to " + value
}

// remedyStep renders a remedy as a sentence.
func (o Options) remedyStep(r remedy.Remedy) string {
	return wording.Capitalize(o.advising(prose).Remedy(r)) + "."
}

// remedySteps renders the remedies of some Units. The Units of a Stack may share one.
func (l layout) remedySteps(units ...report.UnitResult) (steps []string) {
	for _, u := range units {
		for _, r := range l.usable(l.withRecoverySteps(u).Remedies) {
			steps = append(steps, codeSpan(shorten(r.Name, 300))+": "+l.advising(prose).Remedy(r)+".")
		}
	}
	return steps
}

// longestText limits the bytes of each part of a problem.
const longestText = 2000

// belowFact renders the rest of a problem's Explanation, inside the list item of its fact. A notice is no next step, so its runs
// get no commands.
func (o Options) belowFact(p report.Problem) (text string) {
	e := p.Explanation
	var quotes []string
	for _, q := range e.Quotes {
		quotes = append(quotes, "\n  > "+paragraph(logText(q)))
	}
	text = strings.Join(quotes, "\n  >")
	if p.Severity != report.Notice {
		o = o.recordingRuns()
	}
	const indent = "    "
	for _, r := range o.usable(e.Remedies) {
		text += "\n  - " + o.withCommandLines(wording.Capitalize(o.advising(prose).Remedy(r)), indent)
	}
	hasStoppedRun := p.Severity != report.Notice && slices.ContainsFunc(e.Remedies, remedy.Remedy.Unblocks)
	if hasStoppedRun && o.Workflow.Run.Operation().Has(dispatch.Deploys) {
		text += "\n  - Then " + o.withCommandLines(o.repetition(), indent)
	}
	for _, advice := range e.Advice {
		text += "\n  - " + wording.Capitalize(o.withActors(prose).Clause(advice))
	}
	if e.Starts != nil && len(e.Starts.Codes()) == 0 {
		text += o.commandBlock(*e.Starts, indent)
	}
	if len(e.Details) > 0 {
		text += "\n\n  " + strings.ReplaceAll(strings.TrimSpace(foldedDetails(e.Details)), "\n\n", "\n\n  ")
	}
	return text
}

// foldedDetails renders the Details of an Explanation. They get no capital letter, because they may start with a name or a path.
func foldedDetails(details []string) string {
	body := ""
	for _, text := range details {
		body += logText(text) + "\n\n"
	}
	return folded("Details", strings.TrimSuffix(body, "\n"))
}

// paragraph keeps escaped text from starting a list, as a dash or a number does at the start of a line.
func paragraph(text string) string {
	if text != "" && strings.ContainsAny(text[:1], "-+0123456789") {
		return "&#8203;" + text
	}
	return text
}
