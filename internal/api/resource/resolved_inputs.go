package resource

import (
	"iter"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// ResolvedInputs are the fingerprints of the documents from which the references of a desired Unit were resolved. The zero value has none.
type ResolvedInputs struct{ node *document.Node }

// ResolvedInputsOf returns those of a desired spec.
func ResolvedInputsOf(spec *document.Node) ResolvedInputs {
	return ResolvedInputs{spec.Get("resolvedInputs")}
}

// ResolvedInputs returns those of the Unit.
func (u *Unit) ResolvedInputs() ResolvedInputs { return ResolvedInputsOf(u.Spec) }

// Inputs returns those of the document that was deployed.
func (r *Receipt) Inputs() ResolvedInputs { return ResolvedInputs{r.ResolvedInputs} }

// Node returns the stored mapping, which may be null. Encode and compare that, because its bytes are part of the document's digest.
func (r ResolvedInputs) Node() *document.Node { return r.node }

// Receipts returns the blob IDs of Receipts, by producer.
func (r ResolvedInputs) Receipts() Fingerprints { return Fingerprints{r.node.Get("receipts")} }

// Artifacts returns the digests of Artifacts, by PRODUCER/NAME.
func (r ResolvedInputs) Artifacts() Fingerprints { return Fingerprints{r.node.Get("artifacts")} }

// Promotions returns the blob IDs of promoted documents, by UNIT#POINTER.
func (r ResolvedInputs) Promotions() Fingerprints { return Fingerprints{r.node.Get("promotions")} }

// ImportedArtifacts returns the digests of the Artifacts that a Stack has imported, by PRODUCER/NAME.
func (r ResolvedInputs) ImportedArtifacts() Fingerprints {
	return Fingerprints{r.node.Get("importedArtifacts")}
}

// Formats returns the digests of the formats of references, by the JSON Pointer of the field.
func (r ResolvedInputs) Formats() Fingerprints { return Fingerprints{r.node.Get("formats")} }

// ImportEvidence returns the evidence of each imported Artifact, by PRODUCER/NAME.
func (r ResolvedInputs) ImportEvidence() *document.Node {
	return r.node.Get("importedArtifactEvidence")
}

// ArtifactProducers returns the producer of each Artifact, in stored order and with duplicates.
func (r ResolvedInputs) ArtifactProducers() (names []string) {
	for key := range r.Artifacts().All() {
		if producer := path.Dir(key); producer != "." {
			names = append(names, producer)
		}
	}
	return names
}

// Producers returns the Units whose Receipts or Artifacts were read, unsorted and with duplicates.
func (r ResolvedInputs) Producers() []string {
	return append(r.Receipts().Keys(), r.ArtifactProducers()...)
}

// Reads reports whether the Receipt or an Artifact of a producer was read.
func (r ResolvedInputs) Reads(producer string) bool { return slices.Contains(r.Producers(), producer) }

// Fingerprints are one table of ResolvedInputs.
type Fingerprints struct{ node *document.Node }

// Recorded reports whether the table is stored, even if it is empty.
func (f Fingerprints) Recorded() bool { return !f.node.IsNull() }

// Has reports whether the table has a key.
func (f Fingerprints) Has(key string) bool { return f.node.Has(key) }

// Get returns the fingerprint of a key, or "".
func (f Fingerprints) Get(key string) string { return f.node.Get(key).Str() }

// All yields the keys and their fingerprints, in stored order.
func (f Fingerprints) All() iter.Seq2[string, string] {
	return func(yield func(key, fingerprint string) bool) {
		for _, field := range f.node.Fields() {
			if !yield(field.Key, field.Value.Str()) {
				return
			}
		}
	}
}

// Keys returns the keys, in stored order.
func (f Fingerprints) Keys() []string { return f.node.Keys() }

// ChangedIn returns the keys that another table lacks, adds or gives another fingerprint, sorted.
func (f Fingerprints) ChangedIn(other Fingerprints) []string {
	return document.ChangedKeys(f.node, other.node)
}
