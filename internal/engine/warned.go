package engine

import (
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// warned collects the warnings that were logged, so that reports include them.
type warned struct {
	mu       sync.Mutex
	problems []report.Problem
}

// note records an event if it is a warning or a notice.
func (w *warned) note(event report.Event) {
	problem, ok := event.(report.Problem)
	if !ok || problem.Severity == report.Error { // errors reach the report through the run's own results
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.problems = append(w.problems, problem)
}

// besides returns the distinct warnings that are not in known, and that the operation has not made errors since.
func (w *warned) besides(known []report.Problem, err error) []report.Problem {
	for _, problem := range report.Problems(err) {
		problem.Severity = report.Warning
		known = append(slices.Clip(known), problem)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	var out []report.Problem
	for _, problem := range w.problems {
		if !slices.ContainsFunc(known, problem.SameAs) && !slices.ContainsFunc(out, problem.SameAs) {
			out = append(out, problem)
		}
	}
	return out
}
