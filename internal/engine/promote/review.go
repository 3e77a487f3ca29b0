package promote

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// avoidNeedlessReview returns the target and Applier to use behind a change gate. A promotion records its commits, so
// each push would otherwise open or replace a pull request even if no Unit changes. If an open pull request deploys
// the same Units, the function returns the promotion of that pull request, so that the run builds the same candidate
// and keeps it.
func (t *target) avoidNeedlessReview(ctx context.Context, r Request, a *apply.Applier,
	view *environment.View) (*target, *apply.Applier, error) {
	if recorded := recordedIn(view.Desired); recorded != nil && recorded.Environment == r.From {
		source, err := t.op.Sources.Open(ctx, recorded)
		if err != nil {
			return nil, nil, err
		}
		// If the recorded commits are no longer on the source's branches, the record must be replaced even if no Unit changes.
		a.OnlyUnitChanges = source.Lapsed == ""
	}
	if r.CandidateRef != "" || t.pinned {
		return t, a, nil
	}
	store := t.op.Environments.Store
	candidates, err := publish.Candidates(ctx, store, view.Scope, view.Desired)
	if err != nil {
		return nil, nil, err
	}
	for _, c := range candidates {
		if c.Standing != publish.Open {
			continue
		}
		head, err := store.SourceSnapshot(ctx, c.Revision)
		if err != nil {
			return nil, nil, err
		}
		earlier, earlierApplier := t.reopen(ctx, r, view, recordedIn(head))
		if earlierApplier != nil && t.equivalent(ctx, a, earlier, earlierApplier, view, head) {
			return earlier, earlierApplier, nil
		}
	}
	return t, a, nil
}

// recordedIn returns the promotion of a desired tree, or nil if it has no readable one.
func recordedIn(tree *gitstate.Snapshot) *resource.Promotion {
	recorded, err := origin.RecordsAt(tree).Last()
	if err != nil {
		return nil
	}
	return recorded
}

// reopen returns the target and Applier for the request at the commits of an earlier promotion, or nil if that is not
// possible. It ignores errors, because the record comes from an unreviewed branch and must not fail the run.
func (t *target) reopen(ctx context.Context, r Request, view *environment.View, recorded *resource.Promotion) (*target, *apply.Applier) {
	if recorded == nil || recorded.Environment != r.From || document.Equal(recorded.Node(), t.promotion().Node()) {
		return nil, nil
	}
	r.SpecificationRevision = recorded.SpecificationRevision
	if older, err := t.op.Environments.Store.History.IsAncestor(ctx, r.SpecificationRevision, t.revision); err != nil || !older {
		return nil, nil
	}
	earlier, err := t.op.openRecorded(ctx, r, recorded)
	if err != nil {
		return nil, nil
	}
	earlier.leftOut = t.leftOut
	a, err := earlier.applier(ctx, r, view)
	if err != nil {
		return nil, nil
	}
	return earlier, a
}

// equivalent reports whether the earlier promotion builds exactly the open candidate, deploys the same Units as this
// one, and has as many unproven sources. It returns false on an error; the promotion that then runs reports its own
// errors.
func (t *target) equivalent(ctx context.Context, a *apply.Applier, earlier *target, earlierApplier *apply.Applier,
	view *environment.View, open *gitstate.Snapshot) bool {
	ours, err := a.Check(ctx, view, view)
	if err != nil {
		return false
	}
	theirs, err := earlierApplier.Check(ctx, view, view)
	if err != nil {
		return false
	}
	edits := publish.Comparable(theirs.Edits(), view.Desired, open)
	if tree, err := t.op.Environments.Store.Committer.BuildTree(view.Desired, edits); err != nil || tree.ID() != open.TreeID() {
		return false
	}
	if !a.Builder.SameUnits(ctx, ours, earlierApplier.Builder, theirs) {
		return false
	}
	if err := t.checkProven(ctx, Request{}, ours); err != nil {
		return false
	}
	if err := earlier.checkProven(ctx, Request{}, theirs); err != nil {
		return false
	}
	return len(earlier.unproven) == len(t.unproven)
}
