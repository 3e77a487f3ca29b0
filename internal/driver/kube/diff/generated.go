package diff

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// pairGenerated returns a copy of the changes in which a ConfigMap or Secret with a new hash suffix is shown as its difference from the
// object that it replaces. It pairs nothing if several objects with the same stem are created or removed. The actions stay.
func pairGenerated(changes []Change) []Change {
	changes = slices.Clone(changes)
	created, removed := map[manifest.Key][]*Change{}, map[manifest.Key][]*Change{}
	for i, c := range changes {
		stem := c.Key()
		stem.Name = withoutHash(stem.Name)
		if stem.Name == "" || c.Hook || !c.Is("", "ConfigMap", "Secret") {
			continue
		}
		switch c.Action {
		case Create:
			created[stem] = append(created[stem], &changes[i])
		case Destroy, Forget:
			removed[stem] = append(removed[stem], &changes[i])
		}
	}
	for stem := range created {
		isPair := len(created[stem]) == 1 && len(removed[stem]) == 1
		if !isPair || removed[stem][0].Before == nil {
			continue
		}
		old, next := removed[stem][0], created[stem][0]
		next.Shown = &Change{Before: old.shown().Before, After: next.shown().After}
		next.Notes = append(slices.Clip(next.Notes), "replaces "+old.Name)
		old.Shown = &Change{}
		old.Notes = append(slices.Clip(old.Notes), "replaced by "+next.Name)
		old.regenerated = true
	}
	return changes
}
