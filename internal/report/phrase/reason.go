package phrase

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/excerpt"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// longestReason limits the characters of one clause of a reason, and mostClauses their number.
const (
	longestReason = 300
	mostClauses   = 6
)

// Because says in one line why a Unit changes, waits or failed. It may return "".
func (s Style) Because(u report.UnitResult) string {
	if _, message, found := DocumentError(u); found {
		return s.Text(clip(oneLine(errorLine(message)), longestReason))
	}
	switch {
	case u.Is(report.Failed):
		return s.Text(clip(Fields(oneLine(s.failureMessage(u))), longestReason))
	case IsRemoved(u):
		return "its document was removed"
	}
	facts := u.Reason.Or(reason.Text(errorLine(u.Err)))
	var remedies []remedy.Remedy
	if s.Run != nil {
		facts, remedies = facts.Apart()
		remedies = s.Usable(remedies)
	}
	var parts []string
	for _, clause := range s.shown(facts) {
		parts = append(parts, s.clauses(clause)...)
	}
	parts = parts[:min(len(parts), mostClauses)]
	for _, r := range remedies {
		parts = append(parts, s.Remedy(r))
	}
	if u.Forecast != nil {
		parts = append(parts, s.awaited(u), s.fallbacks(u.Forecast.Fallbacks))
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

func (s Style) shown(reasons reason.List) []reason.Clause {
	if s.annotation {
		return reasons.InAnnotation()
	}
	return reasons.OnPage()
}

// clauses escapes and clips the words of one reason.
func (s Style) clauses(c reason.Clause) (parts []string) {
	if edited := c.EditedNames(); edited != nil {
		for _, name := range edited {
			parts = append(parts, s.name(name))
		}
		return []string{wording.List(parts) + c.Unlisted() + " changed"}
	}
	format := s.Marked
	if s.annotation || c.Kind == reason.Opaque {
		format = s.Text
	}
	for text := range strings.SplitSeq(oneLine(c.Text), reason.Separator) {
		parts = append(parts, format(clip(Fields(text), longestReason)))
	}
	return parts
}

// Waiting completes a sentence whose subject is a Unit that waits.
func (s Style) Waiting(u report.UnitResult) string {
	if shown := s.shown(u.Reason); len(shown) > 0 && shown[0].WaitsForProducer() {
		return s.Because(u)
	}
	return "waits: " + s.Because(u)
}

// namedValues limits the values that a reason names.
const namedValues = 3

// awaited names the values and the states that were unknown when the Unit was planned.
func (s Style) awaited(u report.UnitResult) string {
	var names, states, causes []string
	for _, a := range u.Forecast.Awaited {
		switch producer, readsState := stateRead(u, a); {
		case readsState && !slices.Contains(states, producer):
			states = append(states, producer)
		case !readsState && !slices.Contains(names, a.Value):
			names = append(names, a.Value)
		}
		if cause := a.Cause.Plain(nil); !a.Cause.Has(reason.KnownAfterApply) && !slices.Contains(causes, cause) {
			causes = append(causes, cause)
		}
	}
	var parts []string
	if len(names) > 0 {
		parts = append(parts, s.Names(names, namedValues))
	}
	if len(states) > 0 {
		parts = append(parts, "the state of "+s.Names(states, namedValues))
	}
	reads := "it reads " + strings.Join(parts, ", and ")
	switch {
	case len(parts) == 0:
		return ""
	case len(causes) > 0:
		return reads + " (" + s.Text(clip(oneLine(wording.List(causes)), longestReason)) + ")"
	case len(parts) == 1 && len(names) <= 1:
		return reads + ", which is known after apply"
	}
	return reads + ", which are known after apply"
}

// stateRead returns the producer whose state a Unit reads, if an awaited value only declares that. Terraform gets no value of spec.inputs, and
// there a reference below /applied stands for terraform_remote_state or a Terragrunt dependency.
func stateRead(u report.UnitResult, a report.Awaited) (producer string, readsState bool) {
	producer, field, _ := strings.Cut(a.Value, ".")
	onlyOrders := u.Kind == "Terraform" && strings.HasPrefix(a.At, "/spec/inputs/")
	return producer, onlyOrders && strings.HasPrefix(field, "applied.")
}

// fallbacks names the fields that were planned with a dryFallback.
func (s Style) fallbacks(fallbacks []report.Fallback) string {
	var fields []string
	for _, f := range fallbacks {
		fields = append(fields, Field(f.At))
	}
	if len(fields) == 0 {
		return ""
	}
	return "the plan uses the " + s.Code("dryFallback") + " of " + s.Names(fields, namedValues)
}

// Field returns the name of a field as its author knows it: "/spec/terraform/variables/id" becomes "terraform.variables.id".
func Field(pointer string) string {
	return strings.NewReplacer("/", ".", "~1", "/", "~0", "~").Replace(strings.TrimPrefix(strings.TrimPrefix(pointer, "/spec/"), "/"))
}

// specPointer matches a JSON Pointer into a spec, with the character before it, which tells it from the end of a path.
var specPointer = regexp.MustCompile(`(^|[\s(])(/spec(?:/[\w~-]+(?:\.[\w~-]+)*)+)`)

// Fields replaces the JSON Pointers in a message with the names of their fields.
func Fields(message string) string {
	return specPointer.ReplaceAllStringFunc(message, func(match string) string {
		before, pointer, _ := strings.Cut(match, "/")
		return before + Field("/"+pointer)
	})
}

// exitStatus matches the end of the first line of a failed command's error. The command's output follows that line.
var exitStatus = regexp.MustCompile(`exit status \d+:?$`)

// failureMessage returns the cause of a failure in one line. If that line ends with an exit status, the status is replaced
// by the cause in the command's output. An annotation has the whole output of a plan check instead, and a page shows that elsewhere.
func (s Style) failureMessage(u report.UnitResult) string {
	line := report.WithoutBlockedWord(errorLine(u.FailureText()))
	_, output, _ := strings.Cut(strings.TrimSpace(u.Err), "\n")
	message := excerpt.Cause(output)
	switch {
	case !u.Is(report.Blocked), u.CheckOutput == "":
	case s.annotation: // checks print their findings first, and totals last
		message = u.CheckOutput
	default:
		message = "see its output below"
	}
	if words := strings.Fields(message); len(words) > 0 {
		return exitStatus.ReplaceAllLiteralString(line, strings.Join(words, " "))
	}
	return line
}

// errorLine returns the title of the tool's first error, or else the first line. If that is no exit status, the first error follows it.
func errorLine(text string) string {
	if title, ok := strings.CutPrefix(excerpt.FirstError(text), "Error: "); ok {
		return title
	}
	line, output, _ := strings.Cut(strings.TrimSpace(text), "\n")
	if cause := excerpt.FirstError(output); cause != "" && !exitStatus.MatchString(line) {
		return strings.TrimSuffix(line, ":") + ": " + cause
	}
	return line
}

// oneLine returns the first line of text, with single spaces.
func oneLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return strings.Join(strings.Fields(line), " ")
}

// OldValues warns that a plan has used the present values of producers in place of future ones, or returns "". A plan does so if the tool
// cannot plan with unknown values, or if the producer has no plan.
func (s Style) OldValues(run report.Run) string {
	consumers := report.Matching(run, func(u report.UnitResult) bool {
		return u.Approximate() && slices.ContainsFunc(u.Forecast.Awaited, func(a report.Awaited) bool { return !a.Unknown })
	})
	if len(consumers) == 0 {
		return ""
	}
	return "The plan of " + s.Names(consumers, namedValues) + " uses old values for those that are known after apply, so changes and " +
		"replacements may be missing."
}
