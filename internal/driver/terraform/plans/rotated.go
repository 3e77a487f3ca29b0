package plans

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maskRotated redacts the old value of each attribute that a change sets to a known secret. When a password is rotated, the run knows
// only the new one as a secret. The plan would show the old one unless its variable is declared sensitive, and that password stays
// valid until the apply.
func maskRotated(mask *driver.Masker, before, after *document.Node) {
	mask.AddReplaced(before.Str(), after.Str())
	for _, f := range after.Fields() {
		if was := before.Get(f.Key); was != nil {
			maskRotated(mask, was, f.Value)
		}
	}
	// Sets are printed as lists in changing order, so items cannot be paired by their index.
	removed := withoutItems(before, after)
	added := withoutItems(after, before)
	for i := range min(len(removed), len(added)) {
		maskRotated(mask, removed[i], added[i])
	}
}

// withoutItems returns the items of a list that another one lacks.
func withoutItems(list, other *document.Node) []*document.Node {
	if len(list.Items()) == 0 {
		return nil
	}
	present := map[string]bool{}
	for _, item := range other.Items() {
		present[string(document.CanonicalJSON(item))] = true
	}
	return slices.DeleteFunc(slices.Clone(list.Items()), func(item *document.Node) bool { return present[string(document.CanonicalJSON(item))] })
}
