package promote

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// avoidNeedlessReview returns the promotion to propose behind a change gate. A promotion records its commits, so each push would
// otherwise open or replace a pull request even if no Unit changes. If an open pull request deploys the same Units, the function returns
// the promotion of that pull request, so that the run builds the same candidate and keeps it.
func (p *promotion) avoidNeedlessReview(ctx context.Context, view *environment.View) (*promotion, error) {
	p, err := p.onlyForUnitChanges(ctx, view)
	if err != nil || p.order.CandidateRef != "" || p.order.basis.isRecorded() {
		return p, err
	}
	candidates, err := publish.OpenCandidates(ctx, p.op.Environments.Store, view)
	if err != nil {
		return nil, err
	}
	for _, c := range candidates {
		recorded, _ := origin.RecordsAt(c.Commit).Last() // nil if it is unreadable
		if earlier := p.reopen(ctx, view, recorded); earlier != nil && p.equivalent(ctx, earlier, view, c.Commit) {
			return earlier, nil
		}
	}
	return p, nil
}

// onlyForUnitChanges returns a promotion that proposes nothing unless a Unit changes. It returns p if the target's record must be
// replaced in any case: it names another source, or commits that are no longer on the source's branches.
func (p *promotion) onlyForUnitChanges(ctx context.Context, view *environment.View) (*promotion, error) {
	recorded, _ := view.Promotions().Last() // nil if it is unreadable
	if recorded == nil || recorded.Environment != p.envs.source.Environment {
		return p, nil
	}
	source, err := p.op.Sources.Open(ctx, recorded)
	if err != nil || source.Lapsed != "" {
		return p, err
	}
	return p.withApplier(p.applier.OnlyForUnitChanges()), nil
}

// reopen returns the promotion of the same order at the commits of an earlier one, or nil if that is not possible. It ignores errors,
// because the record comes from an unreviewed branch and must not fail the run.
func (p *promotion) reopen(ctx context.Context, view *environment.View, recorded *resource.Promotion) *promotion {
	if recorded == nil || recorded.Environment != p.envs.source.Environment || document.Equal(recorded.Node(), p.record().Node()) {
		return nil
	}
	if older, err := p.op.Environments.Store.History.IsAncestor(ctx, recorded.SpecificationRevision, p.envs.revision); err != nil || !older {
		return nil
	}
	r := p.order.Request
	r.LeftOut = p.content.leftOut
	o := p.op.replayOrder(r, recorded)
	envs, err := p.op.openRecorded(ctx, o, recorded)
	if err != nil {
		return nil
	}
	earlier, err := p.op.choose(ctx, o, envs, view)
	if err != nil {
		return nil
	}
	return earlier
}

// equivalent reports whether the earlier promotion builds exactly the open candidate, deploys the same Units as this
// one, and has as many unproven sources. It returns false on an error; the promotion that then runs reports its own
// errors.
func (p *promotion) equivalent(ctx context.Context, earlier *promotion, view *environment.View, open *gitstate.Snapshot) bool {
	ours, err := p.applier.Check(ctx, view, view)
	if err != nil {
		return false
	}
	theirs, err := earlier.applier.Check(ctx, view, view)
	if err != nil {
		return false
	}
	edits := publish.Comparable(theirs.Edits(), view.Desired, open)
	if tree, err := p.op.Environments.Store.Committer.BuildTree(view.Desired, edits); err != nil || tree.ID() != open.TreeID() {
		return false
	}
	if !p.applier.Builder.SameUnits(ctx, ours, earlier.applier.Builder, theirs) {
		return false
	}
	ourUntested, err := p.findUntested(ctx, ours)
	if err != nil {
		return false
	}
	theirUntested, err := earlier.findUntested(ctx, theirs)
	return err == nil && len(theirUntested.files) == len(ourUntested.files)
}
