package desired

import (
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Producers returns the Units of its own environment that a document reads, outside of fallbacks, and those of spec.dependsOn, sorted.
func Producers(u *resource.AuthoredUnit) []string {
	out := u.Spec.Get("dependsOn").Strs()
	_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // a fault is reported where documents are admitted
		if (r.Kind == expression.FromReceipt || r.Kind == expression.FromArtifact) && !resource.IsExternal(r.Unit) && !slices.Contains(out, r.Unit) {
			out = append(out, r.Unit)
		}
		return nil
	})
	slices.Sort(out)
	return out
}

// ReadsPromotion tells whether a document holds fromPromotion, in a dryFallback too.
func ReadsPromotion(d Declaration) bool {
	if d.Unit == nil {
		return false
	}
	found := errors.New("found")
	var visit func(r *expression.Reference) error
	visit = func(r *expression.Reference) error {
		if r.Kind == expression.FromPromotion {
			return found
		}
		if r.Fallback == nil {
			return nil
		}
		return expression.Walk(r.At, r.Fallback, visit)
	}
	return errors.Is(expression.Walk("", d.Unit.Spec, visit), found)
}
