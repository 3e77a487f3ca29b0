package markdown

import (
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// withActors returns a Style whose code may also be the stored text of a report.Actor. It shows the name, as a link to the run if that
// belongs to this repository.
func (o Options) withActors(s phrase.Style) phrase.Style {
	code := s.Code
	s.Code = func(text string) string {
		actor := report.ParseActor(text)
		return link(code(actor.Name), o.site().workflowRun(actor.Run))
	}
	return s
}
