package desired

import (
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A vanishedLookup tolerates the outputs and images that a producer has removed, if the consumer was not deployed together with that
// change. A reference to a missing value is otherwise an error, which would stop the whole environment. The consumer keeps its last value
// instead, or waits if it never had one.
//
// One lookup examines all references of the consumer to a Receipt or an Artifact, so its result is cached for the other references.
type vanishedLookup struct {
	expression.Lookup
	resolver *resolver
	consumer *unitInput
	cache    map[evidenceKey]lookupResult
	// recorded returns the references of the consumer's desired document, which must exist.
	recorded func() references.Record
}

// An evidenceKey identifies an Artifact of a producer or, without one, its Receipt.
type evidenceKey struct {
	producer, artifact string
	kind               resource.GVK
}

type lookupResult struct {
	evidence expression.Evidence
	err      error
}

func newVanishedLookup(lookup expression.Lookup, r *resolver, consumer *unitInput) vanishedLookup {
	recorded := sync.OnceValue(func() references.Record {
		return references.Read(r.State.Desired.Tree, consumer.name, r.State.Unit(consumer.name).Spec)
	})
	return vanishedLookup{Lookup: lookup, resolver: r, consumer: consumer, cache: map[evidenceKey]lookupResult{}, recorded: recorded}
}

// Receipt implements expression.Lookup.
func (l vanishedLookup) Receipt(producer string) (expression.Evidence, error) {
	return l.cached(evidenceKey{producer: producer}, func() (expression.Evidence, error) { return l.Lookup.Receipt(producer) })
}

// Artifact implements expression.Lookup.
func (l vanishedLookup) Artifact(ref *expression.Reference) (expression.Evidence, error) {
	key := evidenceKey{producer: ref.Unit, artifact: ref.Name, kind: resource.GVK{APIVersion: ref.APIVersion, Kind: ref.ArtifactKind}}
	return l.cached(key, func() (expression.Evidence, error) { return l.Lookup.Artifact(ref) })
}

// cached returns the result of read with the kept values. It calls read once for each key.
func (l vanishedLookup) cached(key evidenceKey, read func() (expression.Evidence, error)) (expression.Evidence, error) {
	result, known := l.cache[key]
	if !known {
		evidence, err := read()
		result.evidence, result.err = l.withKept(key.producer, key.artifact, evidence, err)
		l.cache[key] = result
	}
	return result.evidence, result.err
}

// withKept adds the last values of the consumer to the result of a lookup. artifact is "" for the producer's Receipt.
func (l vanishedLookup) withKept(producer, artifact string, evidence expression.Evidence, err error) (expression.Evidence, error) {
	r := l.resolver
	separate := r.State.ServiceUnits.Separates(l.consumer.name, producer)
	restored := separate && slices.Contains(r.Followed, producer)
	tolerated := separate || l.consumer.doc.Published
	if !tolerated || resource.IsExternal(producer) || evidence.Imported != nil {
		return evidence, err
	}
	evidence.Kept = map[string]expression.Kept{}
	for _, ref := range references.Record(l.consumer.references).To(producer, artifact) {
		// A plan has no Artifacts and may lack outputs, so it relies on the producer's document too.
		foreseen := r.Predictions.Planned != nil && r.rulesOut(ref)
		if missing := err == nil && evidence.Lacks(ref); !missing && !foreseen {
			continue
		}
		kept, fingerprint := l.lastValue(ref)
		switch {
		case kept.Value != nil:
			evidence.Kept[ref.At] = kept
			evidence.Fingerprint = fingerprint // with the current one, status would no longer report the kept value
		case restored:
			return expression.Evidence{}, &expression.Unavailable{Cause: expression.OutputRolledBack, Producer: producer, Detail: ref.Pointer}
		case l.consumer.doc.Published && r.rulesOut(ref):
			return expression.Evidence{}, &expression.Unavailable{Cause: expression.OutputRemoved, Producer: producer, Detail: ref.Pointer}
		}
	}
	return evidence, err
}

// lastValue returns the value that the consumer's desired document took for a reference, if any, and the fingerprint of its evidence.
func (l vanishedLookup) lastValue(ref *expression.Reference) (kept expression.Kept, fingerprint string) {
	current := l.resolver.State.Unit(l.consumer.name)
	if current == nil || !l.recorded().Has(ref) {
		return kept, ""
	}
	kept.Value, _ = current.Spec.At(ref.At) // Read has checked the pointer
	if ref.Kind == expression.FromReceipt {
		return kept, current.ResolvedInputs().Receipts().Get(ref.Unit)
	}
	kept.Image = current.Spec.Path("resolvedInputs", "images", ref.At)
	return kept, current.ResolvedInputs().Artifacts().Get(ref.Unit + "/" + ref.Name)
}

// rulesOut reports whether the document that a producer has in this build cannot give the value of a reference.
func (r *resolver) rulesOut(ref *expression.Reference) bool {
	kind, spec := r.documentOf(ref.Unit)
	switch {
	case spec == nil:
		return false
	case ref.Kind == expression.FromArtifact:
		return resource.CheckArtifactPointer(resource.GVK{APIVersion: ref.APIVersion, Kind: ref.ArtifactKind}, kind, spec, ref.Pointer) != nil
	}
	return resource.CheckResultPointer(kind, spec, ref.Pointer) != nil
}

// documentOf returns the kind and the spec that a Unit has in this build. The spec may have references, and is nil for an unknown Unit.
func (r *resolver) documentOf(name string) (kind string, spec *document.Node) {
	if in := r.inputs[name]; in != nil && in.doc.Unit != nil && !slices.Contains(r.Frozen, name) {
		return in.doc.Unit.Kind, in.doc.Unit.Spec
	}
	if u := r.State.Unit(name); u != nil {
		return u.Kind, u.Spec
	}
	return "", nil
}

// RemovedValues are the values that a desired Unit has read from one producer, and that the producer lacks once a candidate is deployed.
type RemovedValues struct {
	Consumer, Producer string
	References         references.Record
	// Requested is set if the request has the consumer's document, so that deploying it again would not help.
	Requested bool
}

// Vanished returns the values that consumers keep although their producers no longer have them, sorted by consumer.
func (c *Candidate) Vanished() (all []RemovedValues) {
	if c == nil || c.resolved == nil {
		return nil
	}
	r := c.resolved
	for _, name := range r.State.Names() {
		u, in := r.State.Unit(name), r.inputs[name]
		if d, _ := c.Decision(name); d.Disposition == Marked || u.Metadata.Deletion != nil || len(u.Producers()) == 0 {
			continue
		}
		if in != nil && !slices.ContainsFunc(in.references, r.willLack) { // the usual case, which need not read the stored record
			continue
		}
		gone := slices.DeleteFunc(references.Read(r.State.Desired.Tree, name, u.Spec), func(ref *expression.Reference) bool {
			stillRead := in == nil || references.Record(in.references).Has(ref)
			return !stillRead || !r.willLack(ref)
		})
		for _, producer := range u.Producers() {
			if lacking := gone.From(producer); len(lacking) > 0 {
				all = append(all, RemovedValues{Consumer: name, Producer: producer, References: lacking, Requested: in != nil && !in.doc.Published})
			}
		}
	}
	return all
}

// willLack reports whether the document, the plan or the Receipt of a producer shows that it does not have the value of a reference.
func (r *resolver) willLack(ref *expression.Reference) bool {
	if r.rulesOut(ref) {
		return true
	}
	if ref.Kind != expression.FromReceipt || resource.IsExternal(ref.Unit) {
		return false
	}
	if r.Predictions.Planned != nil {
		if planned, ok := r.Predictions.Planned(ref.Unit); ok {
			return expression.Evidence{Document: planned.Document, Planned: true}.Lacks(ref)
		}
	}
	receipt, err := r.evidence.Receipt(ref.Unit)
	return err == nil && receipt.Lacks(ref)
}
