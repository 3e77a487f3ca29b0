package planreview

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// The approval code of a teardown covers all its effects, whichever of them a reviewed plan showed. It therefore does not depend on
// the reason for a block, and a preview can print it before the Unit's turn has come.

// effectsOf returns the changes of a teardown that need a review: those that destroy a resource or run a hook. Removing outputs and
// forgetting resources are harmless.
func effectsOf(teardown driver.Proposal) []changeset.Resource {
	return slices.DeleteFunc(slices.Clone(teardown.Resources), func(r changeset.Resource) bool {
		return !r.Action.Destructive() && r.Action != changeset.Run
	})
}

// TeardownCode returns the code that approves the teardown of a marked Unit, or "" if the policy cannot block it.
func (r *Reviewer) TeardownCode(ctx context.Context, s Subject, p driver.Proposal) (string, error) {
	if s.Unit.DeliveredExternally() {
		return "", nil
	}
	p.Resources = effectsOf(p)
	forbidden := !r.guarded(s, p).isEmpty()
	if !forbidden && s.FailedCheck == nil && !r.reviewCanBlock(ctx, s, p) {
		return "", nil
	}
	return r.code(s, r.changesOf(p))
}

// UnapprovedTeardown returns the error of Admit for a teardown whose losses need a code that the run lacks, or nil. No reviewed plan and
// no answer lifts that block, so a preview can be sure of it.
func (r *Reviewer) UnapprovedTeardown(ctx context.Context, s Subject, p driver.Proposal) error {
	p.Resources = effectsOf(p)
	o := r.checkLoss(s, p)
	if o == nil {
		return nil
	}
	_, err := r.approval(ctx, s, p, []objection{*o})
	return err
}

// reviewCanBlock reports whether the effects of a teardown may need an approval for lack of a review. In mode Deletions it asks the
// guard, because that mode refuses a code which is not needed.
func (r *Reviewer) reviewCanBlock(ctx context.Context, s Subject, p driver.Proposal) bool {
	if !r.policy.Mode.guardsDeletions() {
		return r.policy.Mode == Require && (len(p.Resources) > 0 || p.Incomparable != "")
	}
	if r.wasRequested(ctx, s) { // this saves the requests to the forge
		return false
	}
	var found findings
	r.checkReview(ctx, s, p, &found)
	return len(found.objections) > 0
}
