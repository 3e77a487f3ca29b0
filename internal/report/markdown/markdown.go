// Package markdown renders runs as comments, issues and job summaries. Untrusted text is escaped, and every page fits a
// size limit by omitting its least important parts.
package markdown

import (
	"fmt"
	"html"
	"strings"
	"unicode/utf8"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// markdownEscapes escapes inline markup. Forges find mentions and issue numbers in the rendered text, so those are broken with
// a zero-width space. A backtick becomes an entity, so that it can never pair with that of a code span on the same line.
var markdownEscapes = strings.NewReplacer(
	`\`, `\\`, "`", "&#96;", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "|", `\|`, "~", `\~`, "#", `\#&#8203;`, "!", `\!`, "$", `\$`,
	"<", "&lt;", ">", "&gt;", "&", "&amp;", "\t", " ",
	"@", "@&#8203;",
)

// forgeWords inserts a zero-width space into issue references and URLs, which forges would turn into links.
var forgeWords = strings.NewReplacer("GH-", "GH-&#8203;", "gh-", "gh-&#8203;", "://", ":&#8203;//", "www.", "www&#8203;.")

// inline escapes untrusted text so that it stays text, on one line, in a paragraph or a table cell.
func inline(s string) string {
	return forgeWords.Replace(markdownEscapes.Replace(strings.TrimSpace(strings.Join(sanitize.Lines(s), " "))))
}

// fenced puts untrusted text into a code block that its content cannot end.
func fenced(content, language string) string {
	content = strings.Join(sanitize.Lines(strings.TrimRight(content, "\r\n")), "\n")
	fence := strings.Repeat("`", max(3, longestBackticks(content)+1))
	return fence + language + "\n" + content + "\n" + fence + "\n"
}

// folded returns a collapsed <details> element. summary is HTML, and body is Markdown.
func folded(summary, body string) string {
	return "<details><summary>" + summary + "</summary>\n\n" + body + "\n</details>\n"
}

// expanded returns a <details> element that is open.
func expanded(summary, body string) string {
	return "<details open><summary>" + summary + "</summary>\n\n" + body + "\n</details>\n"
}

// codeHTML renders a name as code inside HTML.
func codeHTML(name string) string {
	return "<code>" + html.EscapeString(sanitize.Line(shorten(name, 300))) + "</code>"
}

// heading returns the first line of a page. It does not escape the text.
func heading(mark phrase.Mark, text string) string {
	return "### " + phrase.Headline{Mark: mark, Text: text}.String() + "\n"
}

func bold(text string) string { return "**" + text + "**" }

// link returns a Markdown link, or only the text if address is "". It does not escape the text.
func link(text, address string) string {
	if address == "" {
		return text
	}
	return "[" + text + "](" + address + ")"
}

// shorten cuts out the middle of s to fit limit bytes. A third of the remaining text is from the start, and the rest from the end.
func shorten(s string, limit int) string {
	const cut = "\n… left out …\n"
	if len(s) <= limit {
		return s
	}
	if limit <= len(cut) {
		return ""
	}
	head := (limit - len(cut)) / 3
	tail := len(s) - (limit - len(cut) - head)
	for head > 0 && !utf8.RuneStart(s[head]) {
		head--
	}
	for tail < len(s) && !utf8.RuneStart(s[tail]) {
		tail++
	}
	return s[:head] + cut + s[tail:]
}

// shortenLines is like shorten, but removes whole lines and says how many. It falls back to shorten if no whole line fits at one end.
func shortenLines(s string, limit int) string {
	const room = 60 // reserved for the line that counts the omitted lines
	if len(s) <= limit {
		return s
	}
	if limit <= room {
		return shorten(s, limit)
	}
	head := strings.LastIndexByte(s[:(limit-room)/3], '\n') + 1 // the end of the first lines that are kept
	from := len(s) - (limit - room) + (limit-room)/3            // the last lines may start here at the earliest
	next := strings.IndexByte(s[from:], '\n') + 1
	if head == 0 || next == 0 || from+next == len(s) {
		return shorten(s, limit)
	}
	tail := from + next
	return fmt.Sprintf("%s… %s left out …\n%s", s[:head], wording.Count(strings.Count(s[head:tail], "\n"), "line"), s[tail:])
}

// CodeBlock renders preformatted text, such as a table.
func CodeBlock(text string) string { return fenced(text, "text") }

// codeSpan renders untrusted text as inline code, in which forges neither link nor notify.
func codeSpan(s string) string {
	s = strings.TrimSpace(strings.ReplaceAll(strings.Join(sanitize.Lines(s), " "), "\t", " "))
	if s == "" {
		return ""
	}
	mark := strings.Repeat("`", longestBackticks(s)+1)
	if strings.HasPrefix(s, "`") || strings.HasSuffix(s, "`") {
		s = " " + s + " "
	}
	return mark + s + mark
}

// cellCode is codeSpan for a cell of a table, where a bar ends the cell even inside of code.
func cellCode(s string) string { return strings.ReplaceAll(codeSpan(s), "|", `\|`) }

func longestBackticks(s string) (longest int) {
	for run := range strings.FieldsFuncSeq(s, func(r rune) bool { return r != '`' }) {
		longest = max(longest, len(run))
	}
	return longest
}
