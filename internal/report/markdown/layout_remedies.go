package markdown

import (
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

// remedies renders the remedies of a problem as a list below its fact.
func (o Options) remedies(e report.Explanation) (list string) {
	for _, r := range e.Remedies {
		list += "\n  - " + wording.Capitalize(o.advising(prose).Remedy(r))
	}
	for _, advice := range e.Advice {
		list += "\n  - " + prose.Text(wording.Capitalize(shorten(advice, 2000)))
	}
	return list
}
