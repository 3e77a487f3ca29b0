package unblock

import (
	"context"
	"fmt"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/leases"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A StateRequest asks to repair the Terraform state of one Unit.
type StateRequest struct {
	environment.Target
	Unit string
	// ID is that of the lock to remove.
	ID string
	// Dry only returns the Effects.
	Dry bool
}

// A stateRun is one run of UnlockState or PushUnsavedState.
type stateRun struct {
	start time.Time
	view  *environment.View
	tool  runner.StateRecovery
	// lease is that of the Unit at the start.
	lease leases.Lease
}

func (op *Operation) startStateRun(ctx context.Context, r StateRequest) (stateRun, error) {
	start := op.Report.Now()
	view, err := op.Report.Start(ctx, op.Environments, r.Target, report.OpRecover, "")
	if err != nil {
		return stateRun{}, err
	}
	session, task, err := op.Reconcile.OpenTool(ctx, view, r.Unit)
	if err != nil {
		return stateRun{}, err
	}
	tool, err := session.NewStateRecovery(task)
	if err != nil {
		return stateRun{}, err
	}
	held, err := op.Runner.Leases.OfUnit(ctx, view, task.Unit)
	return stateRun{start: start, view: view, tool: tool, lease: held}, err
}

// UnlockState removes the lock with the request's ID from a Unit's state. It does not release a Unit that needs state recovery.
func (op *Operation) UnlockState(ctx context.Context, r StateRequest) (operation.Outcome, error) {
	s, err := op.startStateRun(ctx, r)
	if err != nil {
		return operation.Outcome{}, err
	}
	if r.Dry {
		effects, err := op.effectsOfUnlock(ctx, s, r)
		return operation.Outcome{Effects: effects}, err
	}
	result, removed := s.tool.Unlock(ctx, r.ID)
	succeeded := result.Is(report.Unchanged)
	run := op.runOf(s, result)
	if succeeded && !removed {
		run.Units, run.Result = nil, report.RunUnchanged
		run.Problems = append(run.Problems, op.Report.Problem(report.Notice, report.Explain("the state of `%s` is not locked", r.Unit).Note("KEEP")))
	}
	if succeeded && s.lease.IsKept() {
		blocked := report.Explain("`%s` still needs state recovery", r.Unit).
			Offering(leases.Facts(s.view.Environment, s.lease.EffectLease).StateRecovery()...)
		run.Problems = append(run.Problems, op.Report.Problem(report.Warning, blocked.Note("UNSAVED")))
	} else {
		run.Next = op.nextAfter(ctx, s.view, run)
	}
	op.Report.Finish(&run, s.start)
	return operation.Outcome{Run: run, Reconciled: &removed}, nil
}

// PushUnsavedState stores the state that a failed run could not store, and then releases the Unit.
func (op *Operation) PushUnsavedState(ctx context.Context, r StateRequest) (operation.Outcome, error) {
	s, err := op.startStateRun(ctx, r)
	if err != nil {
		return operation.Outcome{}, err
	}
	if s.view.Leases == nil {
		return operation.Outcome{}, fmt.Errorf("the Project has no lease branch (spec.effectLease), so no run has recorded a state of Unit %s", r.Unit)
	}
	if !s.lease.IsKept() {
		return operation.Outcome{}, fmt.Errorf("Unit %s needs no state recovery", r.Unit)
	}
	if r.Dry {
		id := operation.NewEffectID(report.EffectPushState, r.Unit, s.lease.Token)
		return operation.Outcome{Effects: op.effectsOfPush(ctx, s, r.Unit), EffectIDs: []operation.EffectID{id}}, nil
	}
	result := s.tool.Push(ctx, s.lease.EffectLease)
	run := op.runOf(s, result)
	run.Next = op.nextAfter(ctx, s.view, run)
	op.Report.Finish(&run, s.start)
	return operation.Outcome{Run: run, Reconciled: new(result.Is(report.Unchanged))}, nil
}

// runOf reports a Unit's result, and returns the run that has it. A refusal fails the run.
func (op *Operation) runOf(s stateRun, result report.UnitResult) report.Run {
	op.Report.Emit(report.UnitFinished{Result: result})
	run := operation.NewRun(report.OpRecover, s.view)
	run.Units = []report.UnitResult{result}
	run.Result = report.RunFailed
	if result.Is(report.Unchanged) {
		run.Result = report.RunPublished
	}
	return run
}

func (op *Operation) effectsOfUnlock(ctx context.Context, s stateRun, r StateRequest) (*report.Effects, error) {
	obstacles, err := op.Runner.Leases.Obstacles(ctx, s.view, r.Unit)
	if err != nil {
		return nil, err
	}
	e := &report.Effects{}
	if len(obstacles) > 0 && !obstacles[0].Lasts { // the tool runs under a lease that lasts
		e.Add(report.EffectFail, obstacles[0].Reason, r.Unit)
		return e, nil
	}
	e.Add(report.EffectUnlockState, reason.Text("only if the lock has the ID "+r.ID), r.Unit)
	e.Risks = []string{"Removing the lock of a Terraform that still runs can corrupt the state."}
	return e, nil
}

// effectsOfPush does not download the state. A missing artifact is only a note, because the environment's job may have the file on its machine.
func (op *Operation) effectsOfPush(ctx context.Context, s stateRun, unit string) *report.Effects {
	e := &report.Effects{}
	if _, err := runner.PushableState(s.lease.EffectLease); err != nil {
		e.Add(report.EffectFail, reason.Text(err.Error()), unit)
		return e
	}
	e.Add(report.EffectPushState, reason.Text("a failed run could not store it"), unit)
	e.Notes = []string{"Only the file that the failed run recorded is pushed, and never by force. The Unit is unlocked once the push has succeeded."}
	uploads, err := op.Runner.Unsaved.Uploads(ctx, leases.Facts(s.view.Environment, s.lease.EffectLease).UnsavedRun)
	switch {
	case err != nil:
		e.Notes = append(e.Notes, "It is unknown whether that run has uploaded the file: "+err.Error())
	case len(uploads) == 0:
		e.Notes = append(e.Notes, "That run has no artifact with the file. The push fails unless the file is on the job's machine.")
	}
	return e
}
