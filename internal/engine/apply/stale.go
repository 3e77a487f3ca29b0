package apply

import (
	"errors"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// StaleText is what a run says that stops because what it applies is old; "" for any other error.
func StaleText(err error) string {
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

// Stop ends a run as stale.
func (svc *Service) Stop(run *report.Run, text string) {
	run.Result = report.RunStale
	run.Problems = append(run.Problems, report.Problem{Severity: report.Notice, Message: text})
	svc.Report.Emit(report.Note{Word: "STALE", Text: text})
}

// StaleOutcome is the outcome of a run that stopped as stale.
func (svc *Service) StaleOutcome(run report.Run, start time.Time, text string) operation.Outcome {
	svc.Stop(&run, text)
	svc.Report.Finish(&run, start)
	return operation.Outcome{Run: run}
}

// ReportOlder notes in the report that older source was applied on purpose, and what changed templates make run again.
func (a *Applier) ReportOlder(run *report.Run) {
	run.Problems = append(run.Problems, a.TemplatesTold...)
	if text := a.OlderText(); text != "" {
		run.Problems = append(run.Problems, report.Problem{Severity: report.Warning, Message: text})
	}
}
