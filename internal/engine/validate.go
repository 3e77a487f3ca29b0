package engine

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/engine/setup"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// An InvalidError reports invalid documents. The details are in the run's problems.
type InvalidError struct{ Count int }

func (e *InvalidError) Error() string { return wording.Count(e.Count, "error") }

func (e *Engine) validator() validation.Validator {
	return validation.Validator{Repository: e.environments, Root: e.worktree.root, Drivers: e.Drivers, Sources: e.worktree.sources,
		Scaffolding: setup.Checks()}
}

// Validate checks the documents in the worktree. It reads branches from the clone and never contacts the remote.
func (e *Engine) Validate(ctx context.Context, r validation.Request) (operation.Outcome, error) {
	r.Files = slices.Clone(r.Files)
	for i, file := range r.Files {
		r.Files[i] = e.Checkout.fromRoot(file)
	}
	found := e.validator().Validate(ctx, r)
	run := report.Run{Operation: report.OpValidate, Problems: found.Problems, Result: report.RunClean}
	for _, group := range report.GroupProblems(slices.Concat(found.Problems, found.Advice)) {
		if group.First.Severity != report.Error {
			e.log.emit(group.Note())
			continue
		}
		e.log.emit(report.Notef("INVALID", "%s", group))
		run.Result = report.RunFailed
	}
	if run.Result == report.RunFailed {
		return operation.Outcome{Run: run}, &InvalidError{Count: found.Errors}
	}
	e.log.emit(report.Notef("VALID", "%s across %s", wording.Count(found.Documents, "document"),
		wording.Count(found.Environments, "environment")))
	return operation.Outcome{Run: run}, nil
}
