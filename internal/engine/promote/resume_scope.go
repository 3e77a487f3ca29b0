package promote

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// resumeScope returns the Units whose unfinished promotions this one finishes: those that it releases. Call it after a build. before and after
// are the target without and with the promotion.
func (p *promotion) resumeScope(ctx context.Context, before, after *environment.View) (workset.ResumeScope, error) {
	released, err := p.releasedUnits(ctx, before, after)
	approved := planreview.Policy{Approvals: p.order.Approvals}.ApprovedUnits()
	return workset.Finishing(slices.DeleteFunc(released, p.applier.LeftOut().Has)...).Approving(approved), err
}

// releasedUnits returns the Units that the promotion releases. A hotfix or a setting without a selection records all Units, but releases
// only those that it changes, and those that an earlier one has changed and failed to deploy.
func (p *promotion) releasedUnits(ctx context.Context, before, after *environment.View) ([]string, error) {
	release := p.content.release
	switch {
	case release == nil:
		return slices.Concat(after.State.Names(), after.State.Blocks.Units()), nil
	case !p.order.selection.PatchesAll():
		return release.Names(), nil
	}
	unfinished, err := p.op.Apply.Unfinished(ctx, before)
	units := slices.Clone(release.Patched)
	for _, u := range unfinished {
		if p.continues(u) {
			units = append(units, u.Unit)
		}
	}
	return units, err
}

// continues reports whether a Unit's last promotion was a hotfix or a setting like this one, and has planned to deploy the Unit.
func (p *promotion) continues(u history.UnfinishedUnit) bool {
	plan := u.Promotion.Plan()
	if plan == nil || u.IsBystander() {
		return false
	}
	ours, theirs := p.order.selection, plan.Promotion.Selection
	return ours.Hotfix == theirs.Hotfix && ours.Setting == theirs.Setting
}
