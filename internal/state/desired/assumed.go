package desired

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A plan runs no deployment, so a consumer would wait for the Receipt of every producer that changes. The lookups in this file give
// it substitutes: first the result that the producer's plan predicts, and then assumed values.

// assumingLookup is a lookup that supplies substitutes, such as the last recorded values, for unavailable evidence.
type assumingLookup struct {
	expression.Lookup
	expression.Assumer
}

// plannedLookup is a lookup that falls back to planned results.
type plannedLookup struct {
	expression.Lookup
	receipt func(unit string) (expression.Evidence, bool)
}

// Receipt implements expression.Lookup.
func (s plannedLookup) Receipt(unit string) (expression.Evidence, error) {
	recorded, err := s.Lookup.Receipt(unit)
	substitute, planned := s.receipt(unit)
	if !planned {
		return recorded, err
	}
	_, waits := errors.AsType[*expression.Unavailable](err)
	// The planned result stands in for a missing or stale Receipt. It also replaces a current one if the producer is in another
	// environment, or will change its outputs by running again with the same document.
	if waits || resource.IsExternal(unit) || changesOutputs(recorded.Document, substitute.Document) {
		substitute.Planned = true // a reference to an output that the plan lacks then waits instead of failing
		return substitute, nil
	}
	return recorded, err
}

// changesOutputs reports whether a planned result changes any output of the recorded result.
func changesOutputs(recorded, planned *document.Node) bool {
	return slices.ContainsFunc(recorded.Get("outputs").Fields(), func(f document.Field) bool {
		return !document.Equal(f.Value, planned.Path("outputs", f.Key))
	})
}

// Artifact implements expression.Lookup.
func (s plannedLookup) Artifact(ref *expression.Reference) (expression.Evidence, error) {
	if _, planned := s.receipt(ref.Unit); planned && resource.IsExternal(ref.Unit) {
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.NotPlanned, Producer: ref.Unit}
	}
	return s.Lookup.Artifact(ref)
}

// awaitLastValues withdraws the dryFallback of each reference that has a last value, so that the reference waits until it is assumed. A
// reference to /applied keeps its fallback: it only declares that the consumer reads the producer's state.
func (r *resolver) awaitLastValues(in *unitInput) {
	var kept []*expression.Reference
	for _, ref := range in.fallbacks {
		if !ref.ReadsProducer() || ref.DeclaresStateRead() || r.State.LastValue(ref) == nil {
			kept = append(kept, ref)
			continue
		}
		in.waits = append(in.waits, &expression.Unavailable{Reference: ref, Cause: expression.NotPlanned, Producer: ref.Unit})
	}
	in.fallbacks = kept
}

// assume resolves a waiting Unit again with assumed values. If a value is missing or has the wrong type, the Unit keeps waiting
// and gets a draft spec with placeholders. Errors may concern values that are only assumed, so it keeps only that of a rendering.
func (r *resolver) assume(ctx context.Context, in *unitInput, lookup expression.Lookup) {
	attempt := *in
	attempt.waits = nil
	attempt.fallbacks = nil
	if err := r.fill(ctx, &attempt, lookup); err == nil && len(attempt.waits) == 0 && attempt.refused == nil {
		*in = attempt
		return
	}
	if attempt.refusedReason == notRendered {
		in.draftErr = attempt.refused
	}
	values := map[string]*document.Node{}
	for _, template := range in.doc.Unit.Templates() {
		if value, err := expression.Draft(template.Pointer, in.name, template.Node, lookup); err == nil {
			values[template.Pointer] = value
		}
	}
	in.draft = in.doc.Unit.Substitute(values)
}
