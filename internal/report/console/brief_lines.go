package console

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// labelWidth is the number of columns before the text of a status line.
const labelWidth = 13

// continuation is the label of a line that continues the one above.
const continuation = " "

// say writes a status line of brief output. The first line of message is prose, which wraps. Any further lines may be a tool's output,
// and stay as they are.
func (t *Terminal) say(to stream, word, message string) {
	given := sanitize.Lines(message)
	prose := given[0]
	if word == report.LabelWarn || word == report.LabelFailed {
		prose = remedyBelow(prose)
	}
	var lines []string
	for sentence := range strings.SplitSeq(prose, "\n") {
		lines = append(lines, wrapProse(sentence, t.brief.Width-labelWidth)...)
	}
	message = strings.Join(append(lines, given[1:]...), "\n")
	units := ""
	if word != report.LabelResult && word != report.LabelNote && word != report.LabelWarn { // these may begin with another word and a colon
		units = strings.TrimSuffix(leadingUnits.FindString(message), ": ")
	}
	t.lines(to, []Line{{Word: word, spans: []span{{entity, units}, {text, message[len(units):]}}}})
	t.lastUnit = ""
	t.brief.afterQuote = false
}

// sayOnce writes a status line, unless the command has written it before.
func (t *Terminal) sayOnce(to stream, word, message string) {
	if line := word + " " + message; !t.brief.said[line] {
		t.brief.said[line] = true
		t.say(to, word, message)
	}
}

// sayOf writes a status line about a Unit.
func (t *Terminal) sayOf(unit, word, message string) {
	t.say(t.report, word, Line{spans: unitAnd(unit, message)}.Text())
	t.lastUnit = unit
}

// quote writes a tool's output.
func (t *Terminal) quote(output string) {
	for _, line := range sanitize.Lines(output) {
		t.write(t.report, strings.TrimRight("    | "+line, " ")+"\n")
	}
	t.brief.afterQuote = true
}

// policyLine matches a field that the user is asked to paste into an Environment.
const policyLine = `serviceUnits: \{[^}]*\}\S*`

// unbreakable matches the pieces of prose that stay on one line, so that they can be copied or read at a glance.
var unbreakable = regexp.MustCompile(strings.Join([]string{
	// A shell loop.
	`for \w+ in .*; done\S*`,
	// A command, up to a remark in parentheses or the end of its clause.
	`\(?(?:gitopsctr|git|terraform|tofu|terragrunt|helm|kubectl|docker)(?: (?:'[^']*'|"[^"]*"|\$\(|,\S|[^ ,;(])+)+\S*`,
	policyLine,
	// A flag with its value, a short remark, or a word.
	`--\S+ \S+`, `\([^()]{1,45}\)\S*`, `\S+`,
}, "|"))

// wrapProse breaks prose into lines of at most width columns, as far as its unbreakable pieces allow. It does not wrap unless width is
// positive.
func wrapProse(prose string, width int) []string {
	if width <= 0 || sanitize.Width(prose) <= width {
		return []string{prose}
	}
	return Fill(unbreakable.FindAllString(prose, -1), width)
}
