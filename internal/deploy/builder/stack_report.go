package builder

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// withTemplateNotices logs, once and before confirmation, how many Units each changed template affects.
func (r Result) withTemplateNotices() Result {
	if r.projection == nil || r.Candidate == nil || r.TemplateNotices != nil {
		return r
	}
	r.TemplateNotices = []report.Problem{}
	for _, c := range r.projection.TemplateChanges(r.Candidate) {
		note := templateNote(c)
		r.builder.reader.Log.Emit(note)
		notice := note.Problem(report.Notice)
		notice.Position.File = c.Where()
		r.TemplateNotices = append(r.TemplateNotices, notice)
	}
	return r
}

// templateNote lists the Stacks whose Units a changed template runs again.
func templateNote(c desired.TemplateChange) report.Note {
	change := "has a new source commit"
	if c.Content {
		change = "changes"
	}
	units := 0
	stacks := make([]string, len(c.Stacks))
	var names []string
	for i, s := range c.Stacks {
		names = append(names, s.Name)
		units += s.Units
		stacks[i] = fmt.Sprintf("%s (%d)", s.Name, s.Units)
		if !s.Asked {
			stacks[i] = fmt.Sprintf("%s (%d, not among the documents)", s.Name, s.Units)
		}
	}
	return report.Explain("the template `%s` %s, which affects %s of %s", c.Template, change, wording.Count(units, "Unit"), report.Names(names)).
		Folding(wording.List(stacks)).Note("STACKS")
}
