package markdown

import (
	"cmp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/remedy"
)

// longestArgument limits the bytes of a command, or of a value in the form.
const longestArgument = 1000

// advising returns a Style that also words remedies: as entries of the generated workflow's form if possible, and otherwise as commands.
func (o Options) advising(s phrase.Style) phrase.Style {
	s.Run = func(r remedy.Remedy) string {
		form := r.Form()
		if form == nil || !o.Workflow.Generated {
			return "run " + s.Code(shorten(r.Command(), longestArgument))
		}
		var entries []string
		for _, e := range form {
			entries = append(entries, formEntry(e.Field, s.Code(shorten(e.Value, longestArgument))))
		}
		return link("run the workflow", o.Workflow.URL) + " for " + s.Code(shorten(r.Environment, 100)) + " with " + wording.All(entries)
	}
	return s
}

func formEntry(field, value string) string {
	if field == "operation" {
		return "the operation " + value
	}
	return codeSpan(field) + " set to " + value
}

// remedyStep renders a remedy as a sentence.
func (o Options) remedyStep(r remedy.Remedy) string {
	return wording.Capitalize(o.advising(prose).Remedy(r)) + "."
}

// longestText limits the bytes of each part of a problem.
const longestText = 2000

// belowFact renders the rest of an Explanation, inside the list item of its fact.
func (o Options) belowFact(e report.Explanation) (text string) {
	var quotes []string
	for _, q := range e.Quotes {
		quotes = append(quotes, "\n  > "+paragraph(phrase.Fields(shorten(q, longestText))))
	}
	text = strings.Join(quotes, "\n  >")
	for _, r := range e.Remedies {
		text += "\n  - " + wording.Capitalize(o.advising(prose).Remedy(r))
	}
	for _, advice := range e.Advice {
		text += "\n  - " + withCode(wording.Capitalize(advice))
	}
	if len(e.Details) > 0 {
		text += "\n\n  " + strings.ReplaceAll(strings.TrimSpace(foldedDetails(e.Details)), "\n\n", "\n\n  ")
	}
	return text
}

// foldedDetails renders the Details of an Explanation.
func foldedDetails(details []string) string {
	body := ""
	for _, text := range details {
		body += logText(wording.Capitalize(text)) + "\n\n"
	}
	return folded("Details", strings.TrimSuffix(body, "\n"))
}

// paragraph escapes untrusted text that begins a line, where a dash or a number could start a list.
func paragraph(text string) string {
	text = inline(text)
	if text != "" && strings.ContainsAny(text[:1], "-+0123456789") {
		return "&#8203;" + text
	}
	return text
}

// withCode escapes the Fact or the Advice of an Explanation, in which backticks enclose code.
func withCode(text string) string {
	var b strings.Builder
	for i, piece := range strings.Split(shorten(text, longestText), "`") {
		if i%2 == 1 {
			b.WriteString(cmp.Or(codeSpan(piece), " "))
			continue
		}
		// The dots keep the spaces around a name. Two names must never touch, because their backticks would form one run.
		escaped := inline("." + piece + ".")
		b.WriteString(cmp.Or(strings.TrimSuffix(strings.TrimPrefix(escaped, "."), "."), " "))
	}
	return strings.TrimSpace(b.String())
}
