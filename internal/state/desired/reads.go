package desired

import (
	"cmp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Producers returns the Units of its own environment that a document depends on or reads outside fallbacks, sorted.
func Producers(u *resource.AuthoredUnit) []string {
	out := append(resource.DependencyNames(u.Spec), slices.DeleteFunc(resource.OutputProducers(u.Kind, u.Spec), resource.IsExternal)...)
	_ = expression.Walk("", u.Spec, func(r *expression.Reference) error { // CheckReferences reports parse errors
		if r.ReadsProducer() && !resource.IsExternal(r.Unit) {
			out = append(out, r.Unit)
		}
		return nil
	})
	slices.Sort(out)
	return slices.Compact(out)
}

// readsOf returns all Units that a document depends on or reads, sorted. Unlike Producers, it includes fallbacks and other
// environments.
func readsOf(u *resource.AuthoredUnit) []string {
	out := append(resource.DependencyNames(u.Spec), resource.OutputProducers(u.Kind, u.Spec)...)
	eachReference(u, func(r *expression.Reference) {
		if r.ReadsProducer() {
			out = append(out, r.Unit)
		}
	})
	slices.Sort(out)
	return slices.Compact(out)
}

// ReadsPromotion reports whether a document uses fromPromotion, even in a fallback.
func ReadsPromotion(d Declaration) (found bool) {
	if d.Unit != nil {
		eachReference(d.Unit, func(r *expression.Reference) { found = found || r.Kind == expression.FromPromotion })
	}
	return found
}

// PromotedUnits returns the Units of the source environment that a document reads with fromPromotion.
func PromotedUnits(d *Declaration) (units []string) {
	eachReference(d.Unit, func(r *expression.Reference) {
		if r.Kind == expression.FromPromotion {
			units = append(units, cmp.Or(r.Unit, d.Name()))
		}
	})
	return units
}

// eachReference visits all references of a Unit, including those in fallbacks.
func eachReference(u *resource.AuthoredUnit, visit func(*expression.Reference)) {
	var walk func(r *expression.Reference) error
	walk = func(r *expression.Reference) error {
		visit(r)
		return expression.Walk(r.At, r.Fallback, walk)
	}
	_ = expression.Walk("", u.Spec, walk) // CheckReferences reports parse errors
}

// referencesOf returns a Unit's references outside fallbacks, in document order.
func referencesOf(u *resource.AuthoredUnit) []*expression.Reference {
	var all []*expression.Reference
	for _, template := range u.Templates() {
		_ = expression.Walk(template.Pointer, template.Node, func(r *expression.Reference) error { // parsed before
			all = append(all, r)
			return nil
		})
	}
	return all
}
