package engine

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
)

// tidyPins looks, at the end of a run that may publish, after the pins of the environment's source commits (chapter E 9). What was
// published stands without it, so a failure is only told; the next run tries again.
func (e *Engine) tidyPins(ctx context.Context, p *environment.View) {
	if ctx.Err() != nil || p == nil {
		return
	}
	if err := e.changes.Tidy(ctx, p); err != nil {
		e.emit(report.Note{Word: "WARN", Text: "candidates that are over were not removed: " + err.Error()})
	}
	if err := e.environments.TidyPins(ctx, p); err != nil {
		e.emit(report.Note{Word: "WARN", Text: fmt.Sprintf("the pins of the source commits of %s are not tidied up, which the next run tries again: %s", p.Environment, err)})
	}
}

// tellLostPin tells of a source commit that cannot be pinned.
func (e *Engine) tellLostPin(pin pins.Pin) {
	e.emit(report.Problem{Severity: report.Warning,
		Message: fmt.Sprintf("the source commit %s that %s names is neither on the remote nor in this clone, so it cannot be kept", pin.Revision, pin.Name),
		Fix:     "push it to a branch again, or apply the template at a commit that is there"})
}
