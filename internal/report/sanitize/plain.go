// Package sanitize makes untrusted text safe to print: it removes terminal escape sequences and escapes workflow commands. It also
// measures the result in the columns of a terminal.
package sanitize

import (
	"strconv"
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/base/visible"
)

// Lines splits untrusted text into valid UTF-8 lines and applies Line to each. As in the Actions runner, a carriage return also
// ends a line; empty lines that result from one are dropped.
func Lines(text string) []string {
	text = strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\r\n", "\n")
	var lines []string
	for line := range strings.SplitSeq(text, "\n") {
		if !strings.Contains(line, "\r") {
			lines = append(lines, Line(line))
			continue
		}
		before := len(lines)
		for piece := range strings.SplitSeq(line, "\r") {
			if piece != "" {
				lines = append(lines, Line(piece))
			}
		}
		if len(lines) == before {
			lines = append(lines, "")
		}
	}
	return lines
}

// Line removes terminal escape sequences and hidden characters; see visible.Line.
func Line(line string) string { return visible.Line(line) }

// Quote puts a text in quotation marks for a reader. Unlike strconv.Quote, it escapes only the characters that Line would remove or
// replace, and tabs.
func Quote(text string) string {
	var b strings.Builder
	var previous rune
	for _, r := range text {
		if visible.IsHidden(r, previous) || unicode.In(r, unicode.Zl, unicode.Zp) {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
			previous = 0
			continue
		}
		b.WriteRune(r)
		previous = r
	}
	return `"` + b.String() + `"`
}
