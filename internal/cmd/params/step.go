package params

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// The exit codes of the Action.
const (
	ExitOK = iota
	ExitFailed
	ExitUsage
)

// ExitCodeOf returns the exit code of a step that ends with an error.
func ExitCodeOf(err error) int {
	if errors.As(err, new(*InputError)) {
		return ExitUsage
	}
	return ExitFailed
}

// An InputError reports an invalid input. It makes the step exit with 2.
type InputError struct {
	Input   string
	Problem string
	Fix     string // optional
}

// Error returns `input "name" problem; fix`.
func (e *InputError) Error() string {
	s := fmt.Sprintf("input %q %s", e.Input, e.Problem)
	if e.Fix != "" {
		s += "; " + e.Fix
	}
	return s
}

// severity orders results from best to worst. A step reports its worst.
var severity = []report.Result{
	"", report.RunUnchanged, report.RunClean, report.RunPlanned, report.RunPublished, report.RunProposed, report.RunStale,
	report.RunHeld, report.RunWaiting, report.RunDrifted, report.RunFailed,
}

// WorseResult returns the result of a step with two operations.
func WorseResult(a, b report.Result) report.Result {
	if slices.Index(severity, b) > slices.Index(severity, a) {
		return b
	}
	return a
}
