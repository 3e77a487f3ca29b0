package desired

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// dependencyWaits returns a wait for each Unit of spec.dependsOn that has no final document in the candidate: it is unknown,
// is being deleted, waits itself or is part of a cycle. Once both documents are published, the schedule orders the drivers.
// No fingerprint is recorded, so a new Receipt of the dependency does not redeploy the Unit.
func (b *builder) dependencyWaits(in *unitInput) []*expression.Unavailable {
	dependsOn := in.doc.Unit.Spec.Get("dependsOn")
	var waits []*expression.Unavailable
	for i, name := range dependsOn.Strs() {
		if _, _, ready := b.producer(name); ready {
			continue
		}
		waits = append(waits, &expression.Unavailable{
			Cause: expression.DependencyNotReady, Producer: name,
			Reference: &expression.Reference{Kind: "dependsOn", Unit: name, At: fmt.Sprintf("/dependsOn/%d", i), Node: dependsOn.Items()[i]},
		})
	}
	return waits
}
