package desired

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// assuming is a lookup that supplies substitutes, such as the last recorded values, for unavailable evidence.
type assuming struct {
	expression.Lookup
	expression.Assumer
}

// substituting is a lookup that falls back to planned results.
type substituting struct {
	expression.Lookup
	receipt func(unit string) (expression.Evidence, bool)
}

// Receipt implements expression.Lookup.
func (s substituting) Receipt(unit string) (expression.Evidence, error) {
	e, err := s.Lookup.Receipt(unit)
	substitute, planned := s.receipt(unit)
	// A Receipt stays current if the producer is in another environment, or runs again without a new document.
	if _, waits := errors.AsType[*expression.Unavailable](err); planned &&
		(waits || resource.IsExternal(unit) || changesOutputs(e.Document, substitute.Document)) {
		substitute.Planned = true // a missing output waits
		return substitute, nil
	}
	return e, err
}

// changesOutputs reports whether a planned result differs in an output that is recorded.
func changesOutputs(recorded, planned *document.Node) bool {
	return slices.ContainsFunc(recorded.Get("outputs").Fields(), func(f document.Field) bool {
		return !document.Equal(f.Value, planned.Path("outputs", f.Key))
	})
}

// Artifact implements expression.Lookup.
func (s substituting) Artifact(ref *expression.Reference) (expression.Evidence, error) {
	if _, planned := s.receipt(ref.Unit); planned && resource.IsExternal(ref.Unit) {
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.NotPlanned, Producer: ref.Unit}
	}
	return s.Lookup.Artifact(ref)
}

// assume resolves a waiting Unit with assumed values. If one is missing or has the wrong type, the Unit keeps waiting and gets a draft
// instead.
func (r *resolver) assume(ctx context.Context, in *unitInput, lookup expression.Lookup) {
	attempt := *in
	attempt.waits, attempt.fallbacks = nil, nil
	if err := r.fill(ctx, &attempt, lookup); err == nil && len(attempt.waits) == 0 && attempt.refused == nil {
		*in = attempt
		return
	}
	values := map[string]*document.Node{}
	for _, template := range in.doc.Unit.Templates() {
		if value, err := expression.Draft(template.Pointer, in.name, template.Node, lookup); err == nil {
			values[template.Pointer] = value
		}
	}
	in.draft = in.doc.Unit.Substitute(values)
}
