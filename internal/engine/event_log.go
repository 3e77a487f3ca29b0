package engine

import (
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/pins"
)

// An eventLog redacts events and sends them to the Sink. It keeps the warnings, so that reports include them.
type eventLog struct {
	masker *driver.Masker
	sink   report.Sink // may be nil

	mu       sync.Mutex
	warnings []report.Problem
}

// emit redacts an event, keeps it if it is a warning or a notice, and sends it to the Sink.
func (l *eventLog) emit(event report.Event) {
	event = report.Masked(event, l.masker.String)
	// Errors reach the report through the run's own results.
	if problem, ok := event.(report.Problem); ok && problem.Severity != report.Error {
		l.mu.Lock()
		l.warnings = append(l.warnings, problem)
		l.mu.Unlock()
	}
	if l.sink != nil {
		l.sink.Event(event)
	}
}

// lostPin implements environment.Repository.LostPin.
func (l *eventLog) lostPin(pin pins.Pin) {
	l.emit(report.Explain("the commit `%s` is still in use, but is not on the remote, so it cannot be kept", pin.Revision).
		Quoting(pin.Name).Advising("push it to a branch again, or deploy the template at a commit that is there").Problem(report.Warning))
}

// invalidRules implements environment.Repository.OnInvalid.
func (l *eventLog) invalidRules(name, branch string, problem error) {
	fact := report.Explain(
		"`%s` has an invalid configuration for `%s`, so only its `destroy` applies, with the rules of the last valid version", branch, name)
	l.emit(fact.Quoting(problem.Error()).Advising("correct it, or upgrade gitopsctr if a later release wrote it").Problem(report.Warning))
}

// warningsBesides returns the distinct warnings that are not in known, and that the operation has not made errors since.
func (l *eventLog) warningsBesides(known []report.Problem, err error) []report.Problem {
	for _, problem := range report.Problems(err) {
		problem.Severity = report.Warning
		known = append(slices.Clip(known), problem)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	var out []report.Problem
	for _, problem := range l.warnings {
		if !slices.ContainsFunc(known, problem.SameAs) && !slices.ContainsFunc(out, problem.SameAs) {
			out = append(out, problem)
		}
	}
	return out
}
