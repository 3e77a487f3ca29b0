package observed

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// OwnedUID returns the UID for a new Unit of a Stack. It skips the UIDs that have a tombstone under any kind, so a Unit that
// returns to its Stack gets a new one.
func (p Plane) OwnedUID(owner *resource.OwnerReference, localName string) string {
	var finalized []string
	for _, kind := range resource.UnitKinds() {
		finalized = append(finalized, p.FinalizedUIDs(kind, owner.Name+"/"+localName)...)
	}
	uid := resource.OwnedUID(localName, owner.Name, owner.UID)
	for slices.Contains(finalized, uid) {
		uid = resource.SuccessorUID(uid)
	}
	return uid
}
