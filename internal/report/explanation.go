package report

import (
	"errors"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report/remedy"
)

// An Explanation has the fact of a problem apart from its remedies. A page shows it in place of the problem's Message and Fix, which
// are the released text of logs, annotations and JSON.
type Explanation struct {
	Fact     string
	Remedies []remedy.Remedy
	// Advice has the remedies that are none of our operations, as clauses.
	Advice []string
}

// String returns the fact and the advice as one message. It is for an Explanation without Remedies.
func (e Explanation) String() string {
	return strings.Join(append([]string{e.Fact}, e.Advice...), "; ")
}

// An Explainer is an error that has an Explanation.
type Explainer interface {
	error
	Explain() Explanation
}

// Explained returns the problem with an Explanation.
func (p Problem) Explained(fact string, remedies ...remedy.Remedy) Problem {
	p.Explanation = &Explanation{Fact: fact, Remedies: remedies}
	return p
}

// ExplainedBy returns the problem whose message is a lead and an error, with the Explanation of that error if it has one.
func (p Problem) ExplainedBy(lead string, err error) Problem {
	explainer, ok := errors.AsType[Explainer](err)
	if !ok || explainer.Error() != err.Error() { // the Explanation would lack the text that a wrapper adds
		return p
	}
	p.Explanation = new(explainer.Explain())
	p.Explanation.Fact = lead + p.Explanation.Fact
	return p
}

// SameAs reports whether two problems have the same place and text.
func (p Problem) SameAs(other Problem) bool {
	p.Explanation, other.Explanation = nil, nil
	return p == other
}

func (e Explanation) masked(hide func(string) string) Explanation {
	e.Fact = hide(e.Fact)
	e.Advice = masked(e.Advice, hide, maskedText)
	return e
}
