package apply

import (
	"context"
	"fmt"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A rollback is undone by the next apply of the documents that it went back behind, and in a workflow that is the next push or
// the next tick of a schedule. So a rollback leaves a hold: a run whose documents would change a Unit that went back applies
// none of them, says so, and only makes true what the desired branch says. Documents that leave those Units as they are, for
// example since they were reverted as well, are applied as ever.

// A HeldError tells that documents were not applied, as a rollback holds Units that they would change. It is no failure.
type HeldError struct {
	Ref   string
	Units []string // that would change
	Hold  *holds.Hold
}

func (e *HeldError) Error() string {
	return fmt.Sprintf("%s stays as it is: the documents would change %s, and %s; to lift the hold: gitopsctr lift-hold --environment %s (the operation lift-hold), "+
		"or give --lift-hold to apply in the same run", e.Ref, wording.Some(e.Units, 5), e.Hold.Text(), e.Hold.Environment)
}

// CheckHold refuses a candidate that changes what a hold keeps. A nil candidate is one that could not be built.
func (a *Applier) CheckHold(view *environment.View, c *desired.Candidate) error {
	if view.Hold == nil || a.Request.LiftHold || c == nil || a.Durable { // the last applies nothing new
		return nil
	}
	if kept := view.Hold.Keeps(c.ChangedUnits()); len(kept) > 0 {
		return &HeldError{Ref: view.Refs.Desired, Units: kept, Hold: view.Hold}
	}
	return nil
}

// liftHold takes the hold of the environment away, if the request asks for that and the run goes on.
func (a *Applier) liftHold(ctx context.Context, view *environment.View) error {
	if view.Hold == nil || !a.Request.LiftHold || a.Request.Dry {
		return nil
	}
	return a.svc.LiftHold(ctx, view)
}

func (svc *Service) LiftHold(ctx context.Context, view *environment.View) error {
	if err := holds.Lift(ctx, svc.Environments.Store, view.Hold); err != nil {
		return err
	}
	svc.Report.Emit(report.Note{Word: "LIFTED", Text: fmt.Sprintf("the hold on %s (%s)", view.Environment, view.Hold.Reason)})
	view.Hold = nil
	return nil
}

// HeldOutcome is the outcome of a run that applied nothing because of a hold.
func (svc *Service) HeldOutcome(run report.Run, start time.Time, held *HeldError) operation.Outcome {
	svc.NotApplied(&run, held)
	run.Result = report.RunHeld
	svc.Report.Finish(&run, start)
	return operation.Outcome{Run: run}
}

func (svc *Service) NotApplied(run *report.Run, held *HeldError) {
	run.Problems = append(run.Problems, report.Problem{Severity: report.Warning, Message: held.Error()})
	svc.Report.Emit(report.Note{Word: "HELD", Text: held.Error()})
}
