package report

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// ErrorAt returns the error of a document at this position.
func (at Position) ErrorAt(message, fix string) *document.Error {
	return &document.Error{File: at.File, Line: int32(at.Line), Column: int32(at.Column), Pointer: at.Pointer, Message: message, Fix: fix}
}

// String returns "unit: file:line:column: /pointer: message; fix", omitting unknown parts.
func (p Problem) String() string {
	text := p.Position.ErrorAt(p.Message, p.Fix).Error()
	if p.Unit != "" {
		return p.Unit + ": " + text
	}
	return text
}

// AllProblems returns the run's Problems and the warnings of its Units.
func AllProblems(run Run) []Problem {
	all := slices.Clone(run.Problems)
	for _, u := range run.Units {
		for _, w := range u.Warnings {
			all = append(all, Problem{Severity: Warning, Unit: u.Unit,
				Position: cmp.Or(w.At, Position{File: u.Position.File, Line: u.Position.Line}), Message: w.String(), Explanation: w})
		}
	}
	return all
}

// Problems converts an error into Problems. Each error of an errors.Join becomes a Problem of its own, and a *document.Error keeps its
// position. An error that adds text to its causes stays one Problem with its whole message, unless a cause has a position. The causes are
// then returned without the added text, so that annotations can point at the file.
func Problems(err error) []Problem {
	var inner []Problem
	switch e := err.(type) { //nolint:errorlint // it walks the chain itself, link by link
	case nil:
		return nil
	case *document.Error:
		return []Problem{problemOf(e)}
	case interface{ Unwrap() []error }:
		texts := []string{}
		for _, part := range e.Unwrap() {
			inner = append(inner, Problems(part)...)
			texts = append(texts, part.Error())
		}
		if err.Error() == strings.Join(texts, "\n") { // a plain join adds no text
			return inner
		}
	case interface{ Unwrap() error }:
		inner = Problems(e.Unwrap())
	}
	if slices.ContainsFunc(inner, func(p Problem) bool { return p.Position != Position{} }) {
		return withOffered(err, inner)
	}
	return []Problem{{Severity: Error, Message: err.Error(), Explanation: cmp.Or(ExplanationOf(err), quotingOffer(err))}}
}

// quotingOffer returns the Explanation of an error whose text names remedies, or nil if no link of its chain offers any.
func quotingOffer(err error) *Explanation {
	offered := remedy.Of(err)
	if cause, ok := errors.AsType[Explainer](err); ok && offered == nil {
		offered = cmp.Or(cause.Explain(), &Explanation{}).Remedies
	}
	if len(offered) == 0 {
		return nil
	}
	return Explain("the operation cannot continue").Quoting(err.Error()).Offering(offered...)
}

// withOffered gives the pages of an error's findings the remedies that this link of the chain offers. They replace the Fix there,
// unless the link has an Explanation of its own.
func withOffered(err error, findings []Problem) []Problem {
	if own := ExplanationOf(err); own != nil && len(findings) == 1 {
		findings[0].Explanation = own
		return findings
	}
	offerer, offers := err.(remedy.Offerer) //nolint:errorlint // see Problems
	if !offers || len(offerer.Offered()) == 0 {
		return findings
	}
	for i, p := range findings {
		findings[i].Explanation = Explain("%s", p.Message).Offering(offerer.Offered()...)
	}
	return findings
}

func problemOf(invalid *document.Error) Problem {
	return Problem{
		Severity: Error,
		Position: Position{File: invalid.File, Line: int(invalid.Line), Column: int(invalid.Column), Pointer: invalid.Pointer},
		Message:  invalid.Message,
		Fix:      invalid.Fix,
	}
}

// Word returns the severity as the status word of a log line.
func (s Severity) Word() string {
	switch s {
	case Error:
		return LabelError
	case Warning:
		return LabelWarn
	}
	return LabelNote
}

// A ProblemGroup is one problem and the other places that have it.
type ProblemGroup struct {
	First  Problem
	Others []Problem
}

// minGroup is the number of occurrences from which a problem is printed only once.
const minGroup = 3

// GroupProblems merges problems that differ only in their location. Groups are in order of first occurrence.
func GroupProblems(problems []Problem) []ProblemGroup {
	cause := func(p Problem) Problem { return Problem{Severity: p.Severity, Message: p.Message, Fix: p.Fix} }
	byCause := map[Problem][]Problem{}
	for _, p := range problems {
		if p.location() != "" {
			byCause[cause(p)] = append(byCause[cause(p)], p)
		}
	}
	var groups []ProblemGroup
	grouped := map[Problem]bool{}
	for _, p := range problems {
		switch same := byCause[cause(p)]; {
		case p.location() == "" || len(same) < minGroup:
			groups = append(groups, ProblemGroup{First: p})
		case !grouped[cause(p)]:
			grouped[cause(p)] = true
			groups = append(groups, ProblemGroup{First: p, Others: same[1:]})
		}
	}
	return groups
}

// String returns the first problem, followed by one line for each other location.
func (g ProblemGroup) String() string {
	lines := []string{g.First.String()}
	for _, p := range g.Others {
		lines = append(lines, "also at "+p.location())
	}
	return strings.Join(lines, "\n")
}

// Note returns the log line of the group.
func (g ProblemGroup) Note() Note {
	return Note{Word: g.First.Severity.Word(), Text: g.String()}
}

func (p Problem) location() string {
	return strings.TrimSuffix(Problem{Unit: p.Unit, Position: p.Position}.String(), ": ")
}
