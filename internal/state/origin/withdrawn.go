package origin

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// WithdrawnArtifacts returns the producers that still supply an Artifact which a rollback took from a Unit. Only its hold keeps the Unit
// from taking that Artifact again.
func (s Set) WithdrawnArtifacts(ctx context.Context, unit string) (producers []string) {
	for _, in := range s.state.OutdatedInputs(unit, observed.LiftHold) {
		for _, rollback := range s.Hold(unit).Rollbacks {
			if in.Artifact != "" && !slices.Contains(producers, in.Producer) && s.hasCurrentArtifact(s.unitAt(ctx, rollback.From, unit), in) {
				producers = append(producers, in.Producer)
			}
		}
	}
	return producers
}

// hasCurrentArtifact reports whether an earlier document of a Unit, which may be nil, has the values that an Artifact supplies now. It is
// false if the producer is about to replace the Artifact.
func (s Set) hasCurrentArtifact(then *resource.Unit, in observed.OutdatedInput) bool {
	receipt, _ := s.state.DeployedReceipt(in.Producer) // the producer's status reports invalid evidence
	if then == nil || receipt == nil {
		return false
	}
	descriptor, _ := receipt.Artifact(in.Artifact)
	if then.ResolvedInputs().Artifacts().Get(in.Producer+"/"+in.Artifact) == descriptor.Digest {
		return true
	}
	// The producer has run again, but may have published the same image.
	owner, producer := s.state.Locate(in.Producer)
	artifact, err := observed.ArtifactsOf(owner).LastValue(producer, in.Artifact, descriptor.GVK)
	if err != nil || len(in.References) == 0 {
		return false
	}
	return !slices.ContainsFunc(in.References, func(ref *expression.Reference) bool {
		taken, _ := then.Spec.At(ref.At) // a missing field is nil
		current, err := ref.ValueIn(artifact)
		return err != nil || !document.Equal(taken, current)
	})
}
