package environment

import (
	"cmp"
	"slices"
)

// PromotionSource returns the environment from which the next promotion is expected: the source of the last promotion, or else the
// first allowed source. It returns "" if none is allowed.
func (v *View) PromotionSource() string {
	allowed := v.Rules.AllowedSources()
	last, _ := v.Promotions().Last() // the promotion reports an invalid record
	if last != nil && slices.Contains(allowed, last.Environment) {
		return last.Environment
	}
	return cmp.Or(allowed...)
}

// IsPromoted reports whether an environment receives pushed edits through promotions rather than through apply.
func (v *View) IsPromoted() bool {
	if len(v.Configuration.AllowedSources) == 0 {
		return false
	}
	if last, _ := v.Promotions().Last(); last != nil || len(v.State.Names()) == 0 { // the promotion reports an invalid record
		return true
	}
	policy, err := v.Rules.Policy()
	if err != nil {
		return false
	}
	return policy.ByPromotion()
}
