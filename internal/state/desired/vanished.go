package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A vanishedLookup tolerates outputs that the rollback of another service has removed. A reference to a missing output is otherwise an
// error, which would stop the whole environment. The consumer keeps its last value instead, or waits if it never had one.
type vanishedLookup struct {
	expression.Lookup
	resolver *resolver
	consumer *unitInput
}

// Receipt implements expression.Lookup.
func (l vanishedLookup) Receipt(producer string) (expression.Evidence, error) {
	evidence, err := l.Lookup.Receipt(producer)
	sameService := !l.resolver.State.ServiceUnits.Separates(l.consumer.name, producer)
	restored := slices.Contains(l.resolver.Followed, producer)
	tolerated := restored || (l.resolver.KeepsVanished && !resource.IsExternal(producer))
	if err != nil || sameService || !tolerated {
		return evidence, err
	}
	evidence.Kept = map[string]*document.Node{}
	for _, ref := range references.Record(l.consumer.references).To(producer, "") {
		if _, err := evidence.Document.At(ref.Pointer); err == nil {
			continue
		}
		value, fingerprint := l.lastValue(ref)
		if value == nil && !restored {
			continue // resolving the reference reports the error
		}
		if value == nil {
			return evidence, &expression.Unavailable{Cause: expression.OutputRolledBack, Producer: producer, Detail: ref.Pointer}
		}
		evidence.Kept[ref.Pointer] = value
		evidence.Fingerprint = fingerprint // with the current one, status would no longer report the kept value
	}
	return evidence, nil
}

// lastValue returns the value that the consumer's desired document took for a reference, or nil, and the fingerprint of its Receipt.
func (l vanishedLookup) lastValue(ref *expression.Reference) (value *document.Node, fingerprint string) {
	state := l.resolver.State
	current := state.Unit(l.consumer.name)
	if current == nil || !references.Read(state.Desired.Tree, current.Name, current.Spec).Has(ref) {
		return nil, ""
	}
	value, _ = current.Spec.At(ref.At) // Read has checked the pointer
	return value, current.ResolvedInputs().Receipts().Get(ref.Unit)
}
