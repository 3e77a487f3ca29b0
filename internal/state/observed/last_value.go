package observed

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// LastValue returns the value that a fromReceipt or fromArtifact has in the last records of its producer, even if they are stale. It returns
// nil if they lack the value or cannot be read; the producer's own status reports the latter.
func (s *State) LastValue(ref *expression.Reference) *document.Node {
	owner, unit := s.Locate(ref.Unit)
	if owner == nil {
		return nil
	}
	var recorded *document.Node
	if ref.Kind == expression.FromArtifact {
		payload, _ := ArtifactsOf(owner).LastValue(unit, ref.Name, resource.GVK{APIVersion: ref.APIVersion, Kind: ref.ArtifactKind})
		recorded = resource.ArtifactFor(payload, ref.Pointer)
	} else if receipt, err := owner.LastReceipt(unit); err == nil && receipt != nil {
		recorded = receipt.Result
	}
	value, _ := recorded.At(ref.Pointer)
	return value
}
