package markdown

import (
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
		quotes = append(quotes, "\n  > "+paragraph(logText(q)))
	}
	text = strings.Join(quotes, "\n  >")
	for _, r := range e.Remedies {
		text += "\n  - " + wording.Capitalize(o.advising(prose).Remedy(r))
	}
	for _, advice := range e.Advice {
		text += "\n  - " + wording.Capitalize(o.withActors(prose).Clause(advice))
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

// paragraph keeps escaped text from starting a list, as a dash or a number does at the start of a line.
func paragraph(text string) string {
	if text != "" && strings.ContainsAny(text[:1], "-+0123456789") {
		return "&#8203;" + text
	}
	return text
}
