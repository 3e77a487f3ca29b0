package converge

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// WorkLeft returns the Units outside a finished run that still have work and are not on hold, sorted. After a request with documents,
// those are the Units that the same request without its selection would start. Otherwise they are the consumers that lack the run's results.
func (op *Operation) WorkLeft(ctx context.Context, r Request, run report.Run) (units []string, err error) {
	view, err := op.Environments.View(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	if r.hasDocuments() {
		units, err = op.pendingUnits(ctx, r)
	} else {
		units = workset.OutdatedReaders(ctx, op.Environments, view, report.Named(run, report.Applied))
	}
	reported := report.UnitNames(run.Units)
	slices.Sort(units)
	return slices.DeleteFunc(units, func(name string) bool {
		return slices.Contains(reported, name) || view.Origins().Hold(name).Frozen()
	}), err
}

// pendingUnits predicts a request without its selection. It omits the Units that would only follow a producer.
func (op *Operation) pendingUnits(ctx context.Context, r Request) (units []string, err error) {
	r.Units, r.Stacks, r.WithoutDependencies, r.Reapply = nil, nil, false, false
	r.Default = r.SelectsNothing()
	predicted, err := op.Predict(ctx, r, nil)
	if err != nil {
		return nil, err
	}
	work := []report.EffectAction{report.EffectDeploy, report.EffectDeployWhenReady, report.EffectPropose, report.EffectTearDown, report.EffectFail}
	for _, effect := range predicted.Effects.Units {
		if slices.Contains(work, effect.Action) {
			units = append(units, effect.Unit)
		}
	}
	return units, nil
}
