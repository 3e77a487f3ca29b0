package console

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// shellLoop matches the semicolons of a for loop in a suggested command.
var shellLoop = regexp.MustCompile(`^; (do gitopsctr|done)\b`)

// remedyBelow replaces each "; " in a message with a line break. Errors are written as "problem; remedy", which suits JSON, annotations
// and wrapped errors, but a log is easier to read with the remedy below the problem.
//
// Only the first line is split, because later lines are tool output. Quoted and parenthesized text is kept whole. Redact the message
// first: a secret is not recognized once it is split.
func remedyBelow(message string) string {
	out := []byte{}
	var quote byte // the character that opened the current quotation, or 0
	depth := 0     // the number of open parentheses
	for i := 0; i < len(message); i++ {
		c := message[i]
		switch {
		case c == '\n':
			return string(out) + message[i:]
		case quote == '"' && (strings.HasPrefix(message[i:], `\"`) || strings.HasPrefix(message[i:], `\\`)):
			out = append(out, c) // copy both characters, so that an escaped quote does not end the quotation
			i++
			c = message[i]
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case opensQuote(message, i):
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

// opensQuote reports whether message[i] starts a quotation. A single quote inside a word is an apostrophe.
func opensQuote(message string, i int) bool {
	switch message[i] {
	case '"', '`':
		return true
	case '\'':
		return i == 0 || message[i-1] == ' ' || message[i-1] == '='
	}
	return false
}

// isProblem reports whether a note is a warning or an error.
func isProblem(n report.Note) bool {
	return n.Word == report.LabelWarn || wordRole(n.Word, "") == failure
}

// FailureLines renders the error that ends a command, with one FAILED entry per cause. Its prose wraps at a positive width.
func FailureLines(err error, width int) []Line {
	problems := report.Problems(err)
	texts := make([]string, len(problems))
	for i, p := range problems {
		texts[i] = p.String()
	}
	var lines []Line
	add := func(message string) {
		lines = append(lines, Line{Word: "FAILED", spans: []span{{text, wrapProblem("gitopsctr: "+strings.TrimSpace(message), width)}}})
	}
	if strings.Join(texts, "\n") != err.Error() { // a wrapper added context that the problems lack
		for _, line := range sanitize.Lines(strings.TrimSpace(err.Error())) {
			add(line)
			width = 0 // further lines may be a tool's output
		}
		return lines
	}
	for _, group := range report.GroupProblems(problems) {
		add(group.String())
	}
	return lines
}
