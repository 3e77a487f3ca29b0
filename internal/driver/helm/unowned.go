package helm

import (
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// unownedObjects returns the live objects that only a failed revision has, and that it did not get to adopt. Helm's rollback prunes every
// object of the last revision, whoever it belongs to.
func unownedObjects(all []*effect) (keys []manifest.Key) {
	for _, e := range all {
		isOnlyInFailed := e.next == nil && e.stored == nil
		if isOnlyInFailed && e.live != nil && e.Action == diff.None {
			keys = append(keys, e.Key())
		}
	}
	return keys
}
