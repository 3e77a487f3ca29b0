package planreview

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// The job that deploys a planned promotion requires reviewed plans, whatever the Environment's policy says. If it blocks a Unit, the
// attempt record names the promotion, so that later runs require a review of that Unit too.

// PromotionOf returns the digest of a Unit's last promotion. It is "" if no promotion was published with a plan.
func PromotionOf(view *environment.View, unit string) string {
	if view.Promotions().PlanID() == "" {
		return ""
	}
	from, err := view.Origins().Of(unit)
	if err != nil || from.Promotion.Environment == "" { // the build reports an invalid record
		return ""
	}
	return document.Digest(from.Promotion.Node())
}

// AwaitsReview reports whether a Unit's pending work is a promotion that its job has blocked.
func AwaitsReview(view *environment.View, unit string) bool {
	u := view.State.Unit(unit)
	attempt, _ := view.State.Attempt(unit) // an invalid record keeps the Unit from running
	if u == nil || attempt == nil || attempt.BlockedPromotion == "" {
		return false
	}
	sameOperation := (u.Metadata.Deletion != nil) == (attempt.Operation == records.AttemptTeardown)
	return sameOperation && attempt.BlockedPromotion == PromotionOf(view, unit)
}

// ApprovesPromotion reports whether an approval code names a Unit that awaits a review.
func (p Policy) ApprovesPromotion(view *environment.View) bool {
	return slices.ContainsFunc(p.ApprovedUnits(), func(unit string) bool { return AwaitsReview(view, unit) })
}
