package reconcile

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// effectsOf describes the work of a request without running its driver. head is the newest desired commit.
func (op *Operation) effectsOf(ctx context.Context, view *environment.View, r Request, head string) (*report.Effects, error) {
	w, err := op.selectWork(ctx, view, r, head)
	if err != nil {
		return nil, err
	}
	obstacles, err := op.Runner.Leases.LastingObstacles(ctx, view, r.Unit)
	if err != nil {
		return nil, err
	}
	e, t, drivers := &report.Effects{}, w.task, op.Runner.Drivers
	switch {
	case len(obstacles) > 0:
		e.Add(report.EffectNone, obstacles[0].Reason, r.Unit)
	case w.action == "":
		e.Add(report.EffectNone, w.idle.Reason, r.Unit)
	case w.action == report.Destroy:
		retention := reason.Text(drivers.Retention(t.Unit.Kind, t.Unit.Spec))
		e.Add(report.EffectTearDown, reason.IsMarked.List().And(retention).And(losingValues(view, r.Unit)), r.Unit)
	case len(t.Replace) > 0:
		e.Add(report.EffectReplace, t.Reason, r.Unit)
		e.Risks = append(e.Risks, "No plan has run. The job also replaces the resources that depend on this one, if their settings require it.")
	case t.Rebuild:
		e.Add(report.EffectRebuild, t.Reason, r.Unit)
		if drivers.Capabilities(t.Unit.Kind).Stateful {
			e.Risks = append(e.Risks, "If the Unit's state is missing, all its resources are created again. The old ones will belong to no Unit.")
		}
	case w.status.Condition == observed.Clean:
		e.Add(report.EffectDeploy, reason.AppliesAgain.List(), r.Unit)
	default:
		e.Add(report.EffectDeploy, reason.AppliesPublished.Introducing(w.status.Reason), r.Unit)
	}
	if w.action == report.Apply && len(obstacles) == 0 {
		e.Add(report.EffectDeployIfChanged, reason.MayFollow.List(), op.mayFollow(ctx, view, r)...)
	}
	return e, nil
}

// effectIDs identifies the effects of a request, which may be nil. A reader gets only new values, which need no preview.
func effectIDs(view *environment.View, e *report.Effects) []operation.EffectID {
	if e == nil {
		return nil
	}
	isReader := func(effect report.Effect) bool { return effect.Action == report.EffectDeployIfChanged }
	return operation.DesiredIDs(view, &report.Effects{Units: slices.DeleteFunc(slices.Clone(e.Units), isReader)})
}
