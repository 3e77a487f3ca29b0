package plans

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// maskRotated redacts the old values of the attributes that a change sets to a secret. The tool shows them unless the variable is
// declared sensitive, and until the apply they are the live secrets.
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
