package delivery

import (
	"maps"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// proposal returns changes in the form for a reviewer. manifest.HoldsData decides which of them can lose data, except for a replacement
// that leaves the object's dependents, and so its claims, in place.
func (d *Delivery) proposal(changes []diff.Change) (driver.Proposal, error) {
	p, err := diff.Proposal(changes, slices.Collect(maps.Keys(d.payload.declared))...)
	if err != nil {
		return p, err
	}
	if d.spec.External() {
		p.PruneMarker = d.pruneMarker()
		p.Keeping = "revert the change; to stop managing an object, first deploy it with the annotation " + p.PruneMarker
	}
	for i, c := range changes {
		if c.Action == diff.Replace && !c.Hook && replacePropagation(c.ID) == metav1.DeletePropagationOrphan {
			p.Resources[i].HoldsData = false
		}
	}
	return p, nil
}

// irreplaceable reports whether a delivery never recreates an object, and never prunes it as a hook, even with an approval. Other
// objects that hold data, such as an immutable Secret, get the content of their manifest back, so the policy decides about them.
func irreplaceable(id manifest.ID) bool { return id.IsVolume() || id.Cascades() }
