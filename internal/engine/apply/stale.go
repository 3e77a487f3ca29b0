package apply

import (
	"errors"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/guard"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Declined recognizes the refusals of guards that do not fail a run, and returns the result of that run. It is RunStale if
// newer documents were applied already, and RunHeld if a hold freezes a changed Unit. It returns "" for any other error.
func Declined(err error) report.Result {
	switch {
	case errors.As(err, new(*guard.OlderError)), errors.As(err, new(*guard.SupersededError)):
		return report.RunStale
	case errors.As(err, new(*guard.HeldError)):
		return report.RunHeld
	}
	return ""
}

// IsRefusal reports whether a guard has stopped valid documents.
func IsRefusal(err error) bool {
	return Declined(err) != "" || errors.As(err, new(*SelectionError)) || errors.As(err, new(*guard.UnpromotedError))
}

// RecordDeclined sets the result of a run whose documents were declined, and logs and records the cause.
func (op *Operation) RecordDeclined(run *report.Run, cause error) {
	if held, ok := errors.AsType[*guard.HeldError](cause); ok {
		run.MarkStopped(held.Services.Report())
	}
	if run.Result = Declined(cause); run.Result == report.RunHeld {
		run.Problems = append(run.Problems, op.Report.Refusal(report.Warning, "HELD", cause))
	} else {
		run.Problems = append(run.Problems, op.Report.Refusal(report.Notice, "STALE", cause))
	}
}

// Abort finishes a run that published nothing because of err. Declined documents are not an error.
func (op *Operation) Abort(run report.Run, start time.Time, err error) (operation.Outcome, error) {
	if Declined(err) == "" {
		return operation.Outcome{Run: op.Report.Fail(run, start)}, err
	}
	op.RecordDeclined(&run, err)
	op.Report.Finish(&run, start)
	return operation.Outcome{Run: run}, nil
}
