package report

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/remedy"
)

// An Explanation is a problem in the words of a page: one fact of at most 25 words, and then its remedies. A page shows it in place of
// the problem's Message and Fix, which are the released text of logs, annotations and JSON. No method modifies its receiver.
type Explanation struct {
	// Fact is a clause in which backticks enclose code. It is "" for a problem that pages omit.
	Fact string
	// Quotes are texts that were not written for the page, such as the reason of a hold, a list of commits or an error.
	Quotes   []string
	Remedies []remedy.Remedy
	// Advice has the remedies that are none of our operations, in the format of Fact.
	Advice []string
	// Details are long texts of the log, which a page folds.
	Details []string
	// About are the Units that the problem concerns, or nil for the environment or the job. See Run.IsAbout.
	About []string
}

// Explain returns the Explanation with a formatted Fact.
func Explain(format string, arguments ...any) *Explanation {
	return &Explanation{Fact: fmt.Sprintf(format, arguments...)}
}

// Omitted returns the Explanation of a problem that pages omit, because their other parts say the same.
func Omitted() *Explanation { return &Explanation{} }

// FromTool returns the Explanation of a warning that a driver or its tool has worded.
func FromTool(warning string) *Explanation { return Explain("the Unit reports").Quoting(warning) }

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
	e.Advice = withTexts(e.Advice, []string{fmt.Sprintf(format, arguments...)})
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

func withTexts(list, more []string) []string {
	return slices.DeleteFunc(slices.Concat(list, more), func(text string) bool { return text == "" })
}

// Names lists some names as code for an Explanation, and counts the others.
func Names(names []string) string {
	const most = 5
	var codes []string
	for _, name := range names {
		codes = append(codes, "`"+name+"`")
	}
	if len(codes) > most {
		return wording.Some(codes, most)
	}
	return wording.All(codes)
}

// Day formats a date for an Explanation.
func Day(t time.Time) string { return t.UTC().Format("2 January") }

// An Explainer is an error that has an Explanation.
type Explainer interface {
	error
	Explain() *Explanation
}

// ExplanationOf returns the Explanation of an error, or nil if it has none.
func ExplanationOf(err error) *Explanation {
	explainer, ok := errors.AsType[Explainer](err)
	if !ok || explainer.Error() != err.Error() { // the Explanation would lack the text that a wrapper adds
		return nil
	}
	return explainer.Explain()
}

// Explained returns the problem with an Explanation.
func (p Problem) Explained(e *Explanation) Problem {
	p.Explanation = e
	return p
}

// Explained returns the note with the Explanation of its Problem.
func (n Note) Explained(e *Explanation) Note {
	n.Explanation = e
	return n
}

// Warn adds a warning with its Explanation. It does not modify the lists of a copy of the result.
func (u *UnitResult) Warn(message string, e *Explanation) {
	u.Warnings = append(slices.Clip(u.Warnings), message)
	u.Explained = append(slices.Clip(u.Explained), Problem{Message: message, Explanation: e})
}

// explanationOf returns the Explanation of one of the Warnings.
func (u UnitResult) explanationOf(warning string) *Explanation {
	for _, p := range u.Explained {
		if p.Message == warning {
			return p.Explanation
		}
	}
	return FromTool(warning)
}

// SameAs reports whether two problems have the same place and text.
func (p Problem) SameAs(other Problem) bool { return p.Explained(nil) == other.Explained(nil) }

func (e *Explanation) masked(hide func(string) string) *Explanation {
	if e == nil {
		return nil
	}
	hidden := *e
	hidden.Fact = hide(e.Fact)
	hidden.Quotes = masked(e.Quotes, hide, maskedText)
	hidden.Advice = masked(e.Advice, hide, maskedText)
	hidden.Details = masked(e.Details, hide, maskedText)
	return &hidden
}
