package operation

import (
	"cmp"
	"context"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Reporter emits the events that are common to all operations.
type Reporter struct {
	Emit func(report.Event)
	Now  func() time.Time
	// Offline is set when branches are read from the clone instead of the remote.
	Offline bool
}

// Start opens an environment, announces the run and reads the branches.
func (rep Reporter) Start(ctx context.Context, from *environment.Repository, t environment.Target, operation report.Operation,
	unit string) (*environment.View, error) {
	s, err := from.Open(ctx, t)
	if err != nil {
		return nil, err
	}
	rep.Emit(report.RunStarted{Operation: operation, Environment: t.Environment, Unit: unit})
	return from.Read(ctx, s)
}

// A Change describes an operation that edits the desired state without documents, such as a rollback or a deletion.
type Change struct {
	environment.Target
	// Operation and Unit are announced. Candidate is the name of the operation in candidate refs.
	Operation       report.Operation
	Unit, Candidate string
	// Dry is set if nothing will be written.
	Dry bool
}

// StartChange is Start for a Change. It refuses one that the rules forbid, and an environment without desired state.
func (rep Reporter) StartChange(ctx context.Context, from *environment.Repository, c Change) (*environment.View, error) {
	view, err := rep.Start(ctx, from, c.Target, c.Operation, c.Unit)
	if err != nil {
		return nil, err
	}
	if err := view.Rules.CheckGate(c.Candidate); err != nil {
		return nil, err
	}
	if err := view.Rules.CheckWritable(); err != nil && !c.Dry {
		return nil, err
	}
	return view, view.RequireDesired()
}

// Finish sets the duration of a run and emits its result.
func (rep Reporter) Finish(run *report.Run, start time.Time) {
	run.Duration = rep.Now().Sub(start)
	rep.Emit(report.RunFinished{Run: *run})
}

// Refs logs the commits and the holds of a view.
func (rep Reporter) Refs(view *environment.View) {
	rep.Emit(report.RefRead{Plane: "desired", Ref: view.Refs.Desired, Revision: view.Desired.Revision(), Subject: view.Desired.Subject()})
	rep.Emit(report.RefRead{Plane: "observed", Ref: view.Refs.Observed, Revision: view.Observed.Revision(), Subject: view.Observed.Subject(),
		NotFetched: rep.Offline && view.Observed.Revision() == ""})
	for _, h := range view.Holds {
		rep.Emit(report.Notef("HELD", "%s", h.Text()))
	}
}

// Routine returns a Reporter that marks its notes as routine, except for warnings.
func (rep Reporter) Routine() Reporter {
	emit := rep.Emit
	rep.Emit = func(event report.Event) {
		if note, ok := event.(report.Note); ok && !note.Warning {
			event = note.AsRoutine()
		}
		emit(event)
	}
	return rep
}

// Quiet returns a Reporter that logs nothing.
func (rep Reporter) Quiet() Reporter {
	rep.Emit = func(report.Event) {}
	return rep
}

// HoldPlaced logs a new hold and the command that lifts it. when is "", or the clause that says when the hold takes effect.
func (rep Reporter) HoldPlaced(h holds.Hold, when, lift string) {
	note := report.Notef("HOLD", "%sno run applies documents that change %s until it is lifted (%s)", when, h.Scope(), lift)
	note.Brief = when + "no release changes " + h.Scope() + " until you run " + lift
	rep.Emit(note)
}

// NothingToDo logs that an environment has no Units.
func (rep Reporter) NothingToDo(s *environment.Scope, toDo string) {
	rep.Emit(report.Notef("NONE", "nothing to %s: environment %s has no Units", toDo, s.Environment))
}

// HoldNotices returns a notice for each hold of a view, with the command that lifts it.
func HoldNotices(view *environment.View) (notices []report.Problem) {
	for _, h := range view.Holds {
		e := explainHold(view, h).Offering(holds.List{h}.Remedy())
		if h.IsRollback() {
			e = e.Hinting("the rollback restored `%s`", report.Abbreviate(h.Target))
		}
		notices = append(notices, e.Problem(report.Notice))
	}
	return notices
}

// explainHold returns the notice of a hold, which concerns its services.
func explainHold(view *environment.View, h holds.Hold) *report.Explanation {
	switch {
	case h.All && len(h.Except) > 0:
		return holds.List{h}.Explain("a hold stops changes to all Units but %s in `%s`", report.Names(h.Except), h.Environment)
	case h.All:
		return holds.List{h}.Explain("a hold stops changes to `%s`", h.Environment)
	}
	return holds.List{h}.Explain("a hold stops changes to %s", report.Names(h.Units)).Concerning(selection.OfState(view.State).WholeServices(h.Units)...)
}

// Diffs shows a dry run's planned changes in the log.
func (rep Reporter) Diffs(units []report.ProposedUnit) {
	for _, u := range units {
		if u.Change == report.ChangeWaits {
			rep.Emit(report.Notef("DIFF", "%s waits: %s", u.Unit, u.Reason))
		} else {
			rep.Emit(report.Notef("DIFF", "%s is %s", u.Unit, u.Change))
		}
		for _, line := range sanitize.Lines(u.Diff) {
			rep.Emit(report.Notef(report.LabelOutput, "%s", line))
		}
	}
}

// NewRun starts the report of an operation on a view.
func NewRun(operation report.Operation, view *environment.View) report.Run {
	run := report.Run{
		Operation: operation, Environment: view.Environment,
		DesiredRef: view.Refs.Desired, DesiredBefore: view.Desired.Revision(), DesiredRevision: view.Desired.Revision(),
		ObservedRef: view.Refs.Observed, ObservedBefore: view.Observed.Revision(), ObservedRevision: view.Observed.Revision(),
	}
	run.Problems = HoldNotices(view)
	run.Promotion = promotionTo(view)
	return run
}

// promotionTo returns the operation that brings merged changes to an environment, or nil if their merge deploys them.
func promotionTo(view *environment.View) *remedy.Remedy {
	policy, err := view.Rules.Policy()
	if err != nil || !policy.ByPromotion() { // the operation reports an invalid policy
		return nil
	}
	promotion := remedy.Remedy{Operation: remedy.Promote, Environment: view.Environment, Converges: true, Selectable: policy.Proven()}
	if len(view.Rules.AllowedSources()) > 1 {
		promotion.Source = view.PromotionSource()
	}
	return &promotion
}

// Fail finishes a failed run.
func (rep Reporter) Fail(run report.Run, start time.Time) report.Run {
	run.Result = report.RunFailed
	rep.Finish(&run, start)
	return run
}

// Problem logs a note and returns it as a finding for the run's report.
func (rep Reporter) Problem(severity report.Severity, note report.Note) report.Problem {
	note.Warning = severity != report.Notice
	rep.Emit(note)
	return note.Problem(severity)
}

// Refusal logs an error, and returns it as a finding for the run's report. word is the label of the log line.
func (rep Reporter) Refusal(severity report.Severity, word string, err error) report.Problem {
	e := cmp.Or(report.ExplanationOf(err), report.Explain("the deployment is refused").Quoting(err.Error()))
	return rep.Problem(severity, e.Note(word))
}

// Unconfirmed returns the warning for a run whose work is done and recorded, but whose last read of the branches has failed.
func Unconfirmed(err error) report.Note {
	return report.Explain("every result is recorded, but the branches could not be read afterwards").Quoting(err.Error()).Note("WARN")
}

// LeftOut logs the services that a run has left out.
func (rep Reporter) LeftOut(services []report.LeftOut) {
	for _, service := range services {
		rep.Emit(service.Note())
	}
}

// Fallbacks logs the dryFallback values in a planned document.
func (rep Reporter) Fallbacks(d desired.Decision) {
	for _, r := range d.Fallbacks {
		rep.Emit(report.Notef("DRY", "%s: /spec%s is the dryFallback of %s", d.Unit, r.At, r.String()))
	}
}

// CleanupFailed logs a failure after the work of a run was done. It does not fail the run.
func (rep Reporter) CleanupFailed(task string, err error) {
	rep.Emit(report.Notef("WARN", "could not %s; the next run tries again: %s", task, err))
}

// Invalid logs the Units whose evidence was changed.
func (rep Reporter) Invalid(results []report.UnitResult) {
	for _, result := range results {
		if result.State == report.Invalid {
			rep.Emit(report.UnitState{Unit: result.Unit, State: report.Invalid, Reason: reason.Text(result.Err)})
		}
	}
}

// Unauthored logs the Units that undeclared.MarkUnauthored marked.
func (rep Reporter) Unauthored(results []report.UnitResult) {
	for _, result := range results {
		if result.DeleteWith != nil {
			rep.Emit(report.Notef("STAYS", "%s: %s", result.Unit, result.Unauthored()))
		}
	}
}
