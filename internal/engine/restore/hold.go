package restore

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
)

// A LiftRequest asks to lift the hold of an environment.
type LiftRequest struct{ environment.Target }

// LiftHold lets documents change what a rollback brought back again. It applies nothing by itself.
func (svc *Service) LiftHold(ctx context.Context, r LiftRequest) (operation.Outcome, error) {
	start := svc.Report.Now()
	s, err := svc.Environments.Open(ctx, r.Target)
	if err != nil {
		return operation.Outcome{}, err
	}
	svc.Report.Emit(report.RunStarted{Operation: "lift-hold", Environment: r.Environment})
	view, err := svc.Environments.Read(ctx, s)
	if err != nil {
		return operation.Outcome{}, err
	}
	held := view.Hold
	run := operation.NewRun("lift-hold", view)
	run.Result, run.Problems = report.RunUnchanged, nil
	if held == nil {
		svc.Report.Emit(report.Note{Word: "NONE", Text: "nothing holds " + r.Environment})
	} else {
		if err := svc.Apply.LiftHold(ctx, view); err != nil {
			return operation.Outcome{Run: svc.Report.Fail(run, start)}, err
		}
		run.Result = report.RunPublished
	}
	svc.Report.Finish(&run, start)
	moved := held != nil
	return operation.Outcome{Run: run, Reconciled: &moved}, nil
}

// placeHold leaves the hold of a rollback, before it is published: a run that dies in between leaves one hold too many, which says
// itself how it is lifted, and not a rollback that the next push takes back.
func (svc *Service) placeHold(ctx context.Context, view *environment.View, b *rollback.Rollback, reason string,
	c *publish.Change) (*holds.Hold, error) {
	h := &holds.Hold{
		Environment: view.Environment, Desired: view.Refs.Desired, From: b.Head.Revision(), Target: b.Target.Revision(),
		Reason: reason, Units: c.Units, At: svc.Report.Now(), By: svc.Runner.Controller.By,
	}
	if view.Gated() {
		tree, err := svc.Environments.Store.BuildTree(view.Desired, c.Edits)
		if err != nil {
			return nil, err
		}
		h.Tree = tree.ID()
	}
	placed, err := holds.Place(ctx, svc.Environments.Store, h)
	if err != nil {
		return nil, err
	}
	text := "no run applies documents that change " + wording.Some(c.Units,
		5) + " until it is lifted (gitopsctr lift-hold --environment " + h.Environment + ")"
	if h.Tree != "" {
		text = "when the rollback is merged, " + text
	}
	svc.Report.Emit(report.Note{Word: "HOLD", Text: text})
	return placed, nil
}
