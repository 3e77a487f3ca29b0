package builder

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// tellTemplates says how many Units of which Stacks a changed template makes run again, before anybody is asked and anything moves.
func (a *Intake) tellTemplates(changes []desired.TemplateChange) {
	if a.TemplatesTold != nil {
		return
	}
	a.TemplatesTold = []report.Problem{}
	for _, c := range changes {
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
		a.Emit(report.Note{Word: "STACKS", Text: text})
		a.TemplatesTold = append(a.TemplatesTold,
			report.Problem{Severity: report.Notice, Position: report.Position{File: c.Where()}, Message: text})
	}
}
