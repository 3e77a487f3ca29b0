package status

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// returnToSource returns the step that deploys the source branch after an unmerged commit, if a plain converge would not. That is so in two
// cases. If the branch's head precedes the applied commit, a converge stops as stale. If the other branch is still checked out and fully
// deployed, a converge does nothing.
//
// Unless the source branch is named, it must be checked out. A team may deploy from main while its default branch is develop, and that
// looks the same as a deployed feature branch.
func (r *Reader) returnToSource(ctx context.Context, view *environment.View, pushed *report.Undeployed) report.Advice {
	applied := publish.Parse(view.Desired.Message()).Source
	if pushed == nil || applied == "" {
		return report.Advice{}
	}
	policy, err := view.Rules.Policy()
	if err != nil || policy.BranchHead == "" || policy.BranchHead == applied {
		return report.Advice{}
	}
	if !r.Environments.SourceBranchNamed && !r.isCheckedOut(ctx, policy.Branch, policy.BranchHead) {
		return report.Advice{}
	}
	needed := false
	if comparesSource := pushed.Branch == policy.Branch; comparesSource && len(pushed.Changes) > 0 {
		needed, _ = r.Environments.Store.History.IsAncestor(ctx, policy.BranchHead, applied) // a lost commit stops no converge
	} else if !comparesSource && len(pushed.Changes) == 0 {
		candidate, _, err := r.previewApply(ctx, view.WithHolds(nil), policy.BranchHead)
		needed = err == nil && len(r.ChangesOf(ctx, view, candidate)) > 0
	}
	if !needed {
		return report.Advice{}
	}
	return report.Advice{Step: report.StepReturn,
		Remedy: &remedy.Remedy{Operation: remedy.Converge, Environment: view.Environment, Remote: r.Environments.Remote, Branch: policy.Branch}}
}

// isCheckedOut reports whether HEAD is on a branch, or detached at its head.
func (r *Reader) isCheckedOut(ctx context.Context, branch, head string) bool {
	store := r.Environments.Store
	if current := store.Clone.CurrentBranch(); current != "" {
		return current == branch
	}
	revision, err := store.Resolve(ctx, "HEAD")
	return err == nil && revision == head
}
