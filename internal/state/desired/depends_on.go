package desired

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// dependencyWaits returns a wait for each Unit of dependsOn and rerunAfter that has no final document in the candidate: it is
// unknown, is being deleted, waits itself or is part of a cycle. It adds the waits of outputWaits.
//
// Unlike a reference, a dependency need not be deployed yet: once both documents are published, the schedule runs them in order.
// The Unit records no fingerprint of the dependency's Receipt, so a new Receipt does not change its document.
// External manifests have no schedule; see delivery.go.
func (r *resolver) dependencyWaits(ctx context.Context, kind string, spec *document.Node) []*expression.Unavailable {
	var waits []*expression.Unavailable
	for _, d := range resource.Dependencies(spec) {
		if _, _, ready := r.producer(ctx, d.Unit); ready {
			continue
		}
		waits = append(waits, &expression.Unavailable{
			Cause: expression.DependencyNotReady, Producer: d.Unit,
			Reference: &expression.Reference{Kind: expression.Kind(d.Field), Unit: d.Unit, At: d.At, Node: d.Node},
		})
	}
	return append(waits, r.outputWaits(ctx, kind, spec)...)
}

// outputWaits returns a wait for each producer of a fromOutput that is not ready. A producer in another environment must be
// deployed already, or planned in a plan, because no schedule orders Units across environments.
func (r *resolver) outputWaits(ctx context.Context, kind string, spec *document.Node) (waits []*expression.Unavailable) {
	for _, use := range resource.OutputsRead(kind, spec) {
		name := use.Output.Producer()
		cause := expression.DependencyNotReady
		ready := false
		if resource.IsExternal(name) {
			receipt, _ := r.State.DeployedReceipt(name) // the producer's own environment reports an invalid Receipt
			cause = expression.NotDeployed
			ready = receipt != nil
			if !ready && r.Predictions.Planned != nil {
				_, ready = r.Predictions.Planned(name)
			}
		} else {
			_, _, ready = r.producer(ctx, name)
		}
		if !ready {
			waits = append(waits, &expression.Unavailable{Cause: cause, Producer: name, Reference: outputReference(use)})
		}
	}
	return waits
}

// outputReference describes a fromOutput for messages.
func outputReference(use resource.SecretUse) *expression.Reference {
	return &expression.Reference{Kind: "fromOutput", Unit: use.Output.Producer(), Name: use.Output.Name, At: use.At, Node: use.Node}
}
