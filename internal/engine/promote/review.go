package promote

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/promoted"
)

// avoidNeedlessReview returns the promotion to run behind a change gate. A promotion records its commits, so each push
// would otherwise open or replace a pull request even if no Unit changes. If an open pull request deploys the same Units,
// the result is that pull request's promotion, which finds its own candidate again.
func (t *target) avoidNeedlessReview(ctx context.Context, r Request, a *apply.Applier,
	view *environment.View) (*target, *apply.Applier, error) {
	if recorded := recordedIn(view.Desired); recorded != nil && recorded.Environment == r.From {
		source, err := t.svc.Sources.Open(ctx, recorded)
		if err != nil {
			return nil, nil, err
		}
		a.OnlyUnitChanges = source.Lapsed == "" // a lapsed record has to be replaced
	}
	if r.CandidateRef != "" || t.pinned {
		return t, a, nil
	}
	store := t.svc.Environments.Store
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
		if earlier, b := t.reopen(ctx, r, view, recordedIn(head)); b != nil && t.equivalent(ctx, a, earlier, b, view, head) {
			return earlier, b, nil
		}
	}
	return t, a, nil
}

// recordedIn returns the promotion of a desired tree, or nil if it has no readable one.
func recordedIn(tree *gitstate.Snapshot) *resource.Promotion {
	recorded, err := promoted.Last(tree)
	if err != nil {
		return nil
	}
	return recorded
}

// reopen prepares the request with the commits of an earlier promotion. It returns nil if that is not possible; the record
// comes from a branch that nobody has reviewed.
func (t *target) reopen(ctx context.Context, r Request, view *environment.View, recorded *resource.Promotion) (*target, *apply.Applier) {
	if recorded == nil || recorded.Environment != r.From || document.Equal(recorded.Node(), t.promotion().Node()) {
		return nil, nil
	}
	r.SpecificationRevision = recorded.SpecificationRevision
	if older, err := t.svc.Environments.Store.History.IsAncestor(ctx, r.SpecificationRevision, t.revision); err != nil || !older {
		return nil, nil
	}
	earlier, err := t.svc.openRecorded(ctx, r, recorded)
	if err != nil {
		return nil, nil
	}
	a, err := earlier.applier(ctx, r, view)
	if err != nil {
		return nil, nil
	}
	return earlier, a
}

// equivalent reports whether the earlier promotion builds exactly the open candidate, deploys the same Units as this one,
// and was as well proven. After an error the answer is no, and the promotion itself reports it.
func (t *target) equivalent(ctx context.Context, a *apply.Applier, earlier *target, b *apply.Applier,
	view *environment.View, open *gitstate.Snapshot) bool {
	ours, err := a.Check(ctx, view, view)
	if err != nil {
		return false
	}
	theirs, err := b.Check(ctx, view, view)
	if err != nil {
		return false
	}
	edits := publish.Comparable(theirs.Edits(), view.Desired, open)
	if tree, err := t.svc.Environments.Store.Committer.BuildTree(view.Desired, edits); err != nil || tree.ID() != open.TreeID() {
		return false
	}
	return a.Builder.SameUnits(ctx, ours, b.Builder, theirs) &&
		t.checkProven(ctx, Request{}, ours) == nil && earlier.checkProven(ctx, Request{}, theirs) == nil &&
		len(earlier.unproven) == len(t.unproven)
}
