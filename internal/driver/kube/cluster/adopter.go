package cluster

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// AdopterOf returns the Unit that is about to adopt an object which u would delete from a cluster, or "". A Unit whose objects are
// unknown causes only a warning, so that one broken chart does not stop the other Units.
func AdopterOf(ctx context.Context, u driver.Unit, in Identity, id manifest.ID, warn func(format string, args ...any)) string {
	if u.Adopters == nil {
		return ""
	}
	isObject := func(entry driver.InventoryEntry) bool {
		declared, err := manifest.DecodeID(entry.ID)
		return err == nil && declared.Key() == id.Key()
	}
	adopters, err := u.Adopters(ctx, id.Encode())
	for _, name := range slices.Sorted(maps.Keys(adopters)) {
		if next := adopters[name]; in.Same(Identity(next.Location)) && slices.ContainsFunc(next.Entries, isObject) {
			return name
		}
	}
	if err != nil {
		warn("could not check whether another Unit is about to adopt %s: %v", id, err)
	}
	return ""
}
