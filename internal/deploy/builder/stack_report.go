package builder

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// reportTemplates says how many Units of which Stacks a changed template makes run again, before anybody is asked and anything moves.
func (b *Builder) reportTemplates(projection *desired.Projection) {
	if b.templateNotices != nil {
		return
	}
	b.templateNotices = []report.Problem{}
	for _, c := range projection.TemplateChanges() {
		what, all := "has another source commit", 0
		if c.Content {
			what = "changes"
		}
		var stacks []string
		for _, s := range c.Stacks {
			text := fmt.Sprintf("%s (%d)", s.Name, s.Units)
			if !s.Asked {
				text = fmt.Sprintf("%s (%d, not among the documents)", s.Name, s.Units)
			}
			stacks = append(stacks, text)
			all += s.Units
		}
		text := fmt.Sprintf("the template %s %s: %s of %s run again: %s", c.Template, what, wording.Count(all, "Unit"),
			wording.Count(len(stacks), "Stack"), strings.Join(stacks, ", "))
		b.Emit(report.Note{Word: "STACKS", Text: text})
		b.templateNotices = append(b.templateNotices,
			report.Problem{Severity: report.Notice, Position: report.Position{File: c.Where()}, Message: text})
	}
}

// TemplateNotices returns the effects of changed templates, for the run's report.
func (b *Builder) TemplateNotices() []report.Problem { return b.templateNotices }
