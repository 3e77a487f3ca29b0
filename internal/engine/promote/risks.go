package promote

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// findRisks returns the warnings about unmerged commits and lacking settings, and those about releases that the target has rolled back.
func (p *promotion) findRisks(ctx context.Context, view *environment.View) (risks, returning []report.Note, _ error) {
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return nil, nil, gitstate.UnlessLost(ctx, err) // the build reports or replaces an invalid record
	}
	if risks, err = in.warnOfUnmerged(ctx); err != nil {
		return nil, nil, err
	}
	returning, err = in.warnOfReturning(ctx)
	return append(risks, in.warnOfLackingSettings(ctx)...), returning, err
}

func (in *incoming) warnOfUnmerged(ctx context.Context) (notes []report.Note, err error) {
	lacking := map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(in.units)) {
		if lacking[name], err = in.unmerged(ctx, name, in.policy.BranchHead); err != nil {
			return nil, err
		}
	}
	return apply.UnmergedNotes(in.policy.Branch, lacking), nil
}

// warnOfOtherDigests logs and returns a warning for each released Unit that keeps an image which the source has built again.
func (p *promotion) warnOfOtherDigests(view *environment.View, c *desired.Candidate) (warnings []report.Problem) {
	for _, d := range c.Decisions {
		u := view.State.Unit(d.Unit)
		isReleased := d.Declaration != nil && (p.content.release == nil || p.content.release.Has(d.Unit))
		if !isReleased || u == nil || !u.Spec.Has("build") || !c.Keeps(u) {
			continue
		}
		if e := p.content.source.OtherDigest(view.State, u); e != nil {
			warnings = append(warnings, p.op.Report.Problem(report.Warning, e.Note(report.LabelWarn)))
		}
	}
	return warnings
}
