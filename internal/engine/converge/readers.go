package converge

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A reapply can change the outputs of its Unit, such as a password. The form's job therefore also selects the clean readers of that Unit.
// Like any selected Unit, they run only if their values have changed. The run reads no documents, so each keeps its release.

// withReaders returns the request with some clean readers in its selection.
func (r Request) withReaders(view *environment.View, readers []string) Request {
	r.readers = readers
	r.Units = slices.Concat(r.Units, readers)
	if !view.Gated() { // a proposal for a direct Unit comes from its document, so that the candidate's check can repeat it
		r.Followers = slices.Concat(r.requested, readers)
	}
	return r
}

// DeployReaders gives new values to the Readers of a reconcile. It returns one outcome for both.
func (op *Operation) DeployReaders(ctx context.Context, target environment.Target, reconciled operation.Outcome) (operation.Outcome, error) {
	view, err := op.Environments.View(ctx, target)
	var outcome operation.Outcome
	if err == nil {
		r := Request{ApplyRequest: ApplyRequest{Target: target}, WithoutDependencies: true, FollowsPublication: true}
		outcome, err = op.Converge(ctx, r.withReaders(view, reconciled.Readers))
	}
	if hasNotBegun := len(outcome.Run.Units) == 0 && err != nil; hasNotBegun {
		reconciled.Run.Result, reconciled.Run.Remaining = report.RunFailed, reconciled.Readers
		return reconciled, withRemaining(err, reconciled.Readers)
	}
	first := reconciled.Run
	outcome.Run, outcome.Reconciled = first.ContinuedBy(outcome.Run), reconciled.Reconciled
	outcome.Run.LeavesWork = first.LeavesWork
	outcome.Run.DriversRan = slices.Concat(first.DriversRan, outcome.Run.DriversRan)
	outcome.Run.Units = slices.Concat(first.Units, outcome.Run.Units)
	slices.SortFunc(outcome.Run.Units, func(a, b report.UnitResult) int { return strings.Compare(a.Unit, b.Unit) })
	if outcome.Run.Result == report.RunClean { // the reconciled Unit may still wait
		outcome.Run.Result = first.Result
	}
	return outcome, err
}

// remaining returns the Units that a failed run has not finished, if a reader is among them. A repetition of the run would not select that
// reader, which is no longer clean.
func (r Request) remaining(run report.Run) []string {
	if run.Result != report.RunFailed {
		return nil
	}
	units := report.Matching(run, func(u report.UnitResult) bool {
		if slices.Contains(r.requested, u.Unit) {
			return !u.Is(report.Applied)
		}
		return u.Is(report.Failed) || u.State == report.Ready || u.State == report.Wait
	})
	if !slices.ContainsFunc(units, func(name string) bool { return slices.Contains(r.readers, name) }) {
		return nil
	}
	return units
}

// withRemaining adds the remaining Units, if there are any, to the error of a cancelled run.
func withRemaining(err error, units []string) error {
	if len(units) == 0 || !errors.Is(err, context.Canceled) {
		return err
	}
	return &CancelledError{Remaining: units, cause: err}
}

// A CancelledError ends a run that has left readers without their new values.
type CancelledError struct {
	// Remaining is that of the run.
	Remaining []string
	cause     error
}

func (e *CancelledError) Error() string { return e.cause.Error() }

func (e *CancelledError) Unwrap() error { return e.cause }
