package report

import (
	"regexp"
	"strings"
)

// shellLoop matches the semicolons of a for loop in a suggested command.
var shellLoop = regexp.MustCompile(`^; (do gitopsctr|done)\b`)

// remedyBelow puts each clause of a message on its own line. Errors are written as "problem; remedy", which suits JSON,
// annotations and wrapping; logs show the remedy below the problem.
//
// Only the first line is split, because later lines are tool output. Quoted and parenthesized text is kept whole.
// Redact the message first: a secret is not recognized once it is split.
func remedyBelow(message string) string {
	out := []byte{}
	var quote byte
	depth := 0
	for i := 0; i < len(message); i++ {
		c := message[i]
		switch {
		case c == '\n':
			return string(out) + message[i:]
		case quote == '"' && (strings.HasPrefix(message[i:], `\"`) || strings.HasPrefix(message[i:], `\\`)):
			out = append(out, c)
			i++
			c = message[i]
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"', c == '`', c == '\'' && (i == 0 || message[i-1] == ' ' || message[i-1] == '='):
			quote = c
		case c == '(':
			depth++
		case c == ')':
			depth = max(depth-1, 0)
		case depth == 0 && strings.HasPrefix(message[i:], "; ") && !shellLoop.MatchString(message[i:]):
			c = '\n'
			i++
		}
		out = append(out, c)
	}
	return string(out)
}

// isProblem reports whether a note is a warning or an error.
func (n Note) isProblem() bool { return n.Word == "WARN" || wordRole(n.Word, "") == failure }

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

func (ProblemGroup) event() {}
func (g ProblemGroup) note() Note {
	return Note{Word: severityWord(g.First.Severity), Text: g.String()}
}

func (p Problem) location() string {
	return strings.TrimSuffix(Problem{Unit: p.Unit, Position: p.Position}.String(), ": ")
}

// FailureLines renders the error that ends a command, with one FAILED entry per cause.
func FailureLines(err error) []Line {
	problems := Problems(err)
	texts := make([]string, len(problems))
	for i, p := range problems {
		texts[i] = p.String()
	}
	var lines []Line
	add := func(message string) {
		lines = append(lines, Line{Word: "FAILED", spans: []span{{text, "gitopsctr: " + remedyBelow(strings.TrimSpace(message))}}})
	}
	if strings.Join(texts, "\n") != err.Error() { // a wrapper added context that the problems lack
		for _, line := range PlainLines(strings.TrimSpace(err.Error())) {
			add(line)
		}
		return lines
	}
	for _, group := range GroupProblems(problems) {
		add(group.String())
	}
	return lines
}
