package markdown

import (
	"html"
	"regexp"
	"strings"
)

var (
	backticks       = regexp.MustCompile("`+")
	backslashEscape = regexp.MustCompile(`\\(.)`)
)

// plainText returns the text that a reader sees in a line made by inline and codeSpan.
func plainText(line string) string {
	var b strings.Builder
	for at := backticks.FindStringIndex(line); at != nil; at = backticks.FindStringIndex(line) {
		code, rest, _ := strings.Cut(line[at[1]:], line[at[0]:at[1]])
		b.WriteString(unescaped(line[:at[0]]) + strings.TrimSpace(code))
		line = rest
	}
	return b.String() + unescaped(line)
}

// unescaped reverses inline.
func unescaped(text string) string {
	text = strings.ReplaceAll(text, "&#8203;", "")
	return html.UnescapeString(backslashEscape.ReplaceAllString(text, "$1"))
}
