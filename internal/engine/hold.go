package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/rollback"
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

// checkHold refuses a candidate that changes what a hold keeps. A nil candidate is one that could not be built.
func (a *applier) checkHold(p *environment.View, c *desired.Candidate) error {
	if p.Hold == nil || a.Request.LiftHold || c == nil || a.Durable { // the last applies nothing new
		return nil
	}
	if kept := p.Hold.Keeps(c.ChangedUnits()); len(kept) > 0 {
		return &HeldError{Ref: p.Refs.Desired, Units: kept, Hold: p.Hold}
	}
	return nil
}

// liftHold takes the hold of the environment away, if the request asks for that and the run goes on.
func (a *applier) liftHold(ctx context.Context, p *environment.View) error {
	if p.Hold == nil || !a.Request.LiftHold || a.Request.Dry {
		return nil
	}
	return a.engine.liftHold(ctx, p)
}

func (e *Engine) liftHold(ctx context.Context, p *environment.View) error {
	if err := holds.Lift(ctx, e.store, p.Hold); err != nil {
		return err
	}
	e.emit(report.Note{Word: "LIFTED", Text: fmt.Sprintf("the hold on %s (%s)", p.Environment, p.Hold.Reason)})
	p.Hold = nil
	return nil
}

// tellHold says that the environment is held, in the log; newRun says it in reports.
func (e *Engine) tellHold(p *environment.View) {
	if p.Hold != nil {
		e.emit(report.Note{Word: "HELD", Text: p.Hold.Text()})
	}
}

// heldProblem is what a report says of a hold.
func heldProblem(h *holds.Hold) report.Problem {
	return report.Problem{Severity: report.Notice, Message: h.Text(),
		Fix: "run gitopsctr lift-hold --environment " + h.Environment + ", or the operation lift-hold, when newer documents may be applied again"}
}

// heldOutcome is the outcome of a run that applied nothing because of a hold.
func (e *Engine) heldOutcome(run report.Run, start time.Time, held *HeldError) Outcome {
	e.notApplied(&run, held)
	run.Result = report.RunHeld
	run.Duration = e.Now().Sub(start)
	e.emit(report.RunFinished{Run: run})
	return Outcome{Run: run}
}

func (e *Engine) notApplied(run *report.Run, held *HeldError) {
	run.Problems = append(run.Problems, report.Problem{Severity: report.Warning, Message: held.Error()})
	e.emit(report.Note{Word: "HELD", Text: held.Error()})
}

// withoutHeld puts the documents of a convergence aside when a hold keeps what they would change, before anything is told or
// done: the run is then one without documents.
func (c *convergence) withoutHeld(ctx context.Context) error {
	if c.applier == nil || c.applier.Durable || c.planes.Hold == nil || c.request.LiftHold {
		return nil
	}
	candidate, err := c.applier.build(ctx, c.planes)
	if err != nil {
		return err
	}
	if !c.heldBackBy(c.applier.checkHold(c.planes, candidate)) {
		return nil
	}
	c.applier, c.request.Files, c.request.Authored = nil, nil, false
	return c.readDurable()
}

// heldBackBy takes in that a hold keeps what the documents would change: the run goes on with what the desired ref holds.
func (c *convergence) heldBackBy(err error) bool {
	var held *HeldError
	if !errors.As(err, &held) {
		return false
	}
	c.superseded, c.candidate, c.held = true, nil, held
	return true
}

// A LiftRequest asks to lift the hold of an environment.
type LiftRequest struct{ Target }

// LiftHold lets documents change what a rollback brought back again. It applies nothing by itself.
func (e *Engine) LiftHold(ctx context.Context, r LiftRequest) (Outcome, error) {
	start := e.Now()
	s, err := e.environments.Open(ctx, r.Target)
	if err != nil {
		return Outcome{}, err
	}
	e.emit(report.RunStarted{Operation: "lift-hold", Environment: r.Environment})
	p, err := e.environments.Read(ctx, s)
	if err != nil {
		return Outcome{}, err
	}
	held := p.Hold
	run := e.newRun("lift-hold", p)
	run.Result, run.Problems = report.RunUnchanged, nil
	if held == nil {
		e.emit(report.Note{Word: "NONE", Text: "nothing holds " + r.Environment})
	} else {
		if err := e.liftHold(ctx, p); err != nil {
			return Outcome{Run: e.failedRun(run, start)}, err
		}
		run.Result = report.RunPublished
	}
	run.Duration = e.Now().Sub(start)
	e.emit(report.RunFinished{Run: run})
	moved := held != nil
	return Outcome{Run: run, Reconciled: &moved}, nil
}

// placeHold leaves the hold of a rollback, before it is published: a run that dies in between leaves one hold too many, which says
// itself how it is lifted, and not a rollback that the next push takes back.
func (e *Engine) placeHold(ctx context.Context, view *environment.View, b *rollback.Rollback, reason string,
	c *publish.Change) (*holds.Hold, error) {
	h := &holds.Hold{
		Environment: view.Environment, Desired: view.Refs.Desired, From: b.Head.Revision(), Target: b.Target.Revision(),
		Reason: reason, Units: c.Units, At: e.Now(), By: e.Controller.By,
	}
	if view.Gated() {
		tree, err := e.store.BuildTree(view.Desired, c.Edits)
		if err != nil {
			return nil, err
		}
		h.Tree = tree.ID()
	}
	placed, err := holds.Place(ctx, e.store, h)
	if err != nil {
		return nil, err
	}
	text := "no run applies documents that change " + wording.Some(c.Units,
		5) + " until it is lifted (gitopsctr lift-hold --environment " + h.Environment + ")"
	if h.Tree != "" {
		text = "when the rollback is merged, " + text
	}
	e.emit(report.Note{Word: "HOLD", Text: text})
	return placed, nil
}
