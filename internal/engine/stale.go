package engine

import (
	"errors"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// staleText is what a run says that stops because what it applies is old; "" for any other error.
func staleText(err error) string {
	var olderSource *builder.OlderError
	var superseded *builder.SupersededError
	switch {
	case errors.As(err, &olderSource):
		return olderSource.Error()
	case errors.As(err, &superseded):
		return superseded.Error()
	}
	return ""
}

// stop ends a run as stale.
func (e *Engine) stop(run *report.Run, text string) {
	run.Result = report.RunStale
	run.Problems = append(run.Problems, report.Problem{Severity: report.Notice, Message: text})
	e.emit(report.Note{Word: "STALE", Text: text})
}

// staleOutcome is the outcome of a run that stopped as stale.
func (e *Engine) staleOutcome(run report.Run, start time.Time, text string) Outcome {
	e.stop(&run, text)
	run.Duration = e.Now().Sub(start)
	e.emit(report.RunFinished{Run: run})
	return Outcome{Run: run}
}

// tellOlder notes in the report that older source was applied on purpose, and what changed templates make run again.
func (a *applier) tellOlder(run *report.Run) {
	run.Problems = append(run.Problems, a.TemplatesTold...)
	if text := a.OlderText(); text != "" {
		run.Problems = append(run.Problems, report.Problem{Severity: report.Warning, Message: text})
	}
}

// supersededBy takes in that a newer commit was applied by another run: this one goes on with what the desired ref holds, and
// applies its own documents no more.
func (c *convergence) supersededBy(err error) bool {
	var superseded *builder.SupersededError
	if !errors.As(err, &superseded) {
		return false
	}
	c.superseded, c.candidate = true, nil
	c.engine.emit(report.Note{Word: "STALE", Text: superseded.Error()})
	return true
}
