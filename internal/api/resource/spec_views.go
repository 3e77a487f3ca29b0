package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A desired spec has three fields that change without an edit of the Unit's settings: source pins its files, resolvedInputs has the
// fingerprints of the documents that it read, and materialization describes its rendered payload. The functions in this file return
// the views of a spec that are compared.

// SpecEffect returns a desired spec without its fingerprints. A driver does the same for two specs with an equal effect.
func SpecEffect(spec *document.Node) *document.Node { return spec.Without("resolvedInputs") }

// SpecValues returns a desired spec without its fingerprints and source, for callers that compare the files separately.
func SpecValues(spec *document.Node) *document.Node { return SpecEffect(spec).Without("source") }

// SpecDefinition returns a desired spec without its fingerprints and payload, which both follow from the rest.
func SpecDefinition(spec *document.Node) *document.Node {
	return SpecEffect(spec).Without("materialization")
}

// SpecSettings returns a desired spec without its fingerprints, payload and source.
func SpecSettings(spec *document.Node) *document.Node { return SpecDefinition(spec).Without("source") }

// SpecUnpinned returns a desired spec without its fingerprints, its source commit and its input hash.
func SpecUnpinned(spec *document.Node) *document.Node {
	spec = SpecEffect(spec)
	if spec.Get("source").IsNull() {
		return spec
	}
	return spec.With("source", spec.Get("source").Without("revision").Without("inputHash"))
}
