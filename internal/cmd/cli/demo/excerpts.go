package demo

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Excerpts is a sink that shortens the events of a job, so that the whole tour fits one screen.
type Excerpts struct{ To report.Sink }

// changedLine matches the lines of a plan that say what changes: a line of a script's diff, or Terraform's name of a resource or its
// changed attribute.
var changedLine = regexp.MustCompile(`(?m)^(?:[-+~] | +# \w| +[-+~] \w+ += ).*\n?`)

// Event forwards an event. Of a plan, it keeps only the changed lines.
func (x Excerpts) Event(event report.Event) {
	if finished, ok := event.(report.UnitFinished); ok {
		finished.Result.PlanText = strings.Join(changedLine.FindAllString(finished.Result.PlanText, -1), "")
		event = finished
	}
	x.To.Event(event)
}
