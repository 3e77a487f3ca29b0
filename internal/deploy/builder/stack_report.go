package builder

import (
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// reportTemplates logs, once and before confirmation, how many Units each changed template affects.
func (b *Builder) reportTemplates(projection *desired.Projection) {
	if b.templateNotices != nil {
		return
	}
	b.templateNotices = []report.Problem{}
	for _, c := range projection.TemplateChanges() {
		event := report.TemplateChanged{Template: c.Template, Content: c.Content}
		for _, s := range c.Stacks {
			event.Stacks = append(event.Stacks, report.AffectedStack{Name: s.Name, Units: s.Units, Selected: s.Asked})
		}
		b.Emit(event)
		notice := report.ProblemOf(report.Notice, event)
		notice.Position.File = c.Where()
		b.templateNotices = append(b.templateNotices, notice)
	}
}

// TemplateNotices returns the effects of changed templates, for the run's report.
func (b *Builder) TemplateNotices() []report.Problem { return b.templateNotices }
