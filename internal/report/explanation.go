package report

import (
	"reflect"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// An Explanation words a problem: one fact of at most 25 words, and then its remedies. Log lines, annotations, JSON messages, errors and
// pages are all made from it. No method modifies its receiver.
type Explanation struct {
	// Fact is a clause. It is empty for a Quote.
	Fact Text
	// Quotes are texts that were not written for the page, such as the reason of a hold, a list of commits or an error.
	Quotes   []string
	Remedies []remedy.Remedy
	// Advice has the remedies that are none of our operations.
	Advice []Text
	// Hints are advice for the command line, which pages omit.
	Hints []Text
	// Details are long texts, which a page folds.
	Details []string
	// About are the Units that the problem concerns, or nil for the environment or the job. See Run.IsAbout.
	About []string
	// At is the place in the repository that the warning of a Unit's tool names, or the zero value.
	At Position
	// OffPage is set for a problem that pages omit, because their other parts say the same.
	OffPage bool
	// Unannotated is set for a problem that gets no annotation, because other annotations give its cause.
	Unannotated bool
	// Starts is the manual run that the last Advice words, or nil. A page adds its command.
	Starts *dispatch.Run
	// Approval is set if the problem is that the deployment of a plan will need one.
	Approval *RequiredApproval
}

// A RequiredApproval describes the approval that the deployment of a plan will need.
type RequiredApproval struct {
	// Losses are the addresses of the losses that need it. They are nil if it has another cause.
	Losses []string
	// Advice are the sentences that pages and annotations show beside those losses, in place of the fact and the quotes.
	Advice []string
}

// Explain returns the Explanation of a fact, which Textf formats.
func Explain(format string, arguments ...any) *Explanation {
	return &Explanation{Fact: Textf(format, arguments...)}
}

// Quote returns the Explanation of a problem that is only known as text, such as the warning of a tool.
func Quote(text string) *Explanation { return Explanation{}.Quoting(text) }

// After returns a copy with more words before the Fact.
func (e Explanation) After(format string, arguments ...any) *Explanation {
	e.Fact = slices.Concat(Textf(format, arguments...), e.Fact)
	return &e
}

// Quoting returns a copy with more Quotes. It ignores empty ones.
func (e Explanation) Quoting(texts ...string) *Explanation {
	e.Quotes = withTexts(e.Quotes, texts)
	return &e
}

// Offering returns a copy with more Remedies.
func (e Explanation) Offering(remedies ...remedy.Remedy) *Explanation {
	e.Remedies = slices.Concat(e.Remedies, remedies)
	return &e
}

// Advising returns a copy with more Advice, which it formats.
func (e Explanation) Advising(format string, arguments ...any) *Explanation {
	e.Advice = append(slices.Clip(e.Advice), Textf(format, arguments...))
	return &e
}

// Hinting returns a copy with more Hints, which it formats.
func (e Explanation) Hinting(format string, arguments ...any) *Explanation {
	e.Hints = append(slices.Clip(e.Hints), Textf(format, arguments...))
	return &e
}

// Folding returns a copy with more Details. It ignores empty ones.
func (e Explanation) Folding(texts ...string) *Explanation {
	e.Details = withTexts(e.Details, texts)
	return &e
}

// Concerning returns a copy that is About some Units.
func (e Explanation) Concerning(units ...string) *Explanation {
	e.About = units
	return &e
}

// Requiring returns a copy with a RequiredApproval.
func (e Explanation) Requiring(a RequiredApproval) *Explanation {
	e.Approval = &a
	return &e
}

// Locating returns a copy that is At a place.
func (e Explanation) Locating(at Position) *Explanation {
	e.At = at
	return &e
}

// NamingOptions returns a copy in which each Option has the name that a reader knows it by. name returns nil to keep one.
func (e Explanation) NamingOptions(name func(option string) Text) *Explanation {
	e.Fact = e.Fact.namingOptions(name)
	e.Advice = slices.Clone(e.Advice)
	for i, advice := range e.Advice {
		e.Advice[i] = advice.namingOptions(name)
	}
	return &e
}

// OmittedFromPages returns a copy that is OffPage.
func (e Explanation) OmittedFromPages() *Explanation {
	e.OffPage = true
	return &e
}

// OmittedFromAnnotations returns a copy that is Unannotated.
func (e Explanation) OmittedFromAnnotations() *Explanation {
	e.Unannotated = true
	return &e
}

func withTexts(list, more []string) []string {
	return slices.DeleteFunc(slices.Concat(list, more), func(text string) bool { return text == "" })
}

// Problem returns the problem. Its Message has the fact, the quotes and the details. Its Fix has the remedies, as commands, and the advice.
func (e *Explanation) Problem(severity Severity) Problem {
	fix, separator := "", ""
	for _, r := range e.Remedies {
		fix += separator + r.String()
		separator = "; "
	}
	for _, advice := range slices.Concat(e.Advice, e.Hints) {
		fix += separator + advice.String()
		separator = "; "
	}
	return Problem{Severity: severity, Message: e.message(), Fix: fix, Explanation: e}
}

// message puts the quotes and the details after the fact, or below it if one of them has several lines.
func (e *Explanation) message() string {
	texts := slices.Concat(e.Quotes, e.Details)
	switch quoted := strings.Join(texts, "; "); {
	case len(e.Fact) == 0 || quoted == "":
		return e.Fact.String() + quoted
	case strings.Contains(quoted, "\n"):
		return e.Fact.String() + ":\n" + strings.Join(texts, "\n")
	default:
		return e.Fact.String() + ": " + quoted
	}
}

// UnitProblem returns the problem of one Unit. Logs and pages name the Unit, so the fact says "this Unit".
func (e *Explanation) UnitProblem(severity Severity, unit string) Problem {
	p := e.Problem(severity)
	p.Unit = unit
	return p
}

// String returns the Message and the Fix of the Problem.
func (e *Explanation) String() string { return e.Problem(Error).String() }

// Equal reports whether two Explanations have the same parts.
func (e *Explanation) Equal(other *Explanation) bool { return reflect.DeepEqual(e, other) }

// Note returns the log line, after a label.
func (e *Explanation) Note(word string) Note {
	return Note{Word: word, Text: e.String(), Explanation: e}
}

// Err returns the problem as an Explainer.
func (e *Explanation) Err() error { return explainedError{e} }

type explainedError struct{ explanation *Explanation }

func (e explainedError) Error() string         { return e.explanation.String() }
func (e explainedError) Explain() *Explanation { return e.explanation }

// An Explainer is an error whose text is that of its Explanation. Explain may return nil.
type Explainer interface {
	error
	Explain() *Explanation
}

// ExplanationOf returns the Explanation of an error, or nil if it has none. It does not look into a wrapper, because the Explanation of
// the cause would lack the wrapper's text.
func ExplanationOf(err error) *Explanation {
	switch e := err.(type) { //nolint:errorlint // see above
	case Explainer:
		return e.Explain()
	case interface{ Unwrap() []error }:
		if joined := e.Unwrap(); len(joined) == 1 { // errors.Join adds no text to a single error
			return ExplanationOf(joined[0])
		}
	}
	return nil
}

// AddWarning adds a warning about the Unit. It does not modify the list of a copy of the result.
func (t *TaskResult) AddWarning(e *Explanation) { t.Warnings = append(slices.Clip(t.Warnings), e) }

// AddToolWarnings adds warnings that are only known as text.
func (t *TaskResult) AddToolWarnings(texts []string) {
	for _, text := range texts {
		t.AddWarning(Quote(text))
	}
}

// SameAs reports whether two problems have the same place and text.
func (p Problem) SameAs(other Problem) bool {
	p.Explanation, other.Explanation = nil, nil
	return p == other
}

func (e *Explanation) masked(hide func(string) string) *Explanation {
	if e == nil {
		return nil
	}
	hidden := *e
	hidden.Fact = e.Fact.masked(hide)
	hidden.Quotes = masked(e.Quotes, hide, maskedText)
	hidden.Advice = masked(e.Advice, hide, Text.masked)
	hidden.Hints = masked(e.Hints, hide, Text.masked)
	hidden.Details = masked(e.Details, hide, maskedText)
	if a := e.Approval; a != nil {
		hidden.Approval = &RequiredApproval{Losses: masked(a.Losses, hide, maskedText), Advice: masked(a.Advice, hide, maskedText)}
	}
	return &hidden
}
