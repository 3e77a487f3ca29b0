package console

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// Fill joins words into lines of at most width columns. A longer word gets a line of its own.
func Fill(words []string, width int) (lines []string) {
	for _, word := range words {
		if last := len(lines) - 1; last >= 0 && sanitize.Width(lines[last]+" "+word) <= width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return lines
}

// WrapStatus breaks the prose of a status line so that it fits beside its label on a screen of the given width. It is for the commands
// that print their lines without a Terminal. It does not wrap if width is 0.
func WrapStatus(prose string, width int) []string { return wrapProse(prose, width-labelWidth) }

// WrapFirstLine breaks the first line of a message without a label. Further lines may be a table, and stay as they are.
func WrapFirstLine(message string, width int) string {
	prose, _, _ := strings.Cut(message, "\n")
	return strings.Join(wrapProse(prose, width), "\n") + message[len(prose):]
}

// wrapProblem is remedyBelow for a screen of the given width, at which the problem and its remedies wrap.
func wrapProblem(message string, width int) string {
	prose, _, _ := strings.Cut(message, "\n")
	var lines []string
	for sentence := range strings.SplitSeq(remedyBelow(prose), "\n") {
		lines = append(lines, WrapStatus(sentence, width)...)
	}
	return strings.Join(lines, "\n") + message[len(prose):]
}
