// Package references stores which fields of a desired Unit were read from which producer.
//
// A desired document holds only values. It does not show whether "10.0.0.5" was written by the author or read from another Unit's
// output. The builder therefore writes a record beside each consumer. The record names the digest of the spec that it describes, so
// it expires if another program changes the Unit.
package references

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Dir holds the records on a desired branch.
const Dir = ".gitopsctr/references"

const kind = "UnitReferences"

// A Record lists the references that a Unit was resolved from, in document order. A stored one has only those to other Units.
type Record []*expression.Reference

// Path returns the file of a Unit's record.
func Path(unit string) string { return Dir + "/" + unit + ".json" }

// IsPath reports whether a file is a record.
func IsPath(file string) bool {
	return strings.HasPrefix(file, Dir+"/") && !strings.HasPrefix(file, resource.DelayedPath+"/")
}

// Read returns the record of a Unit with a desired spec. It is nil if the file is missing, invalid or for another spec; nothing
// is then known about the Unit's fields.
func Read(tree observed.Tree, unit string, spec *document.Node) Record {
	n, err := document.Read(tree, Path(unit), document.DecodeLenient)
	if err != nil || n.Get("kind").Str() != kind || n.Get("specDigest").Str() != digest(spec) {
		return nil
	}
	var record Record
	for _, f := range n.Get("references").Fields() {
		ref, err := expression.Parse(f.Key, f.Value)
		if err != nil || ref == nil || !ref.ReadsProducer() {
			return nil
		}
		if _, err := spec.At(f.Key); err != nil {
			return nil
		}
		record = append(record, ref)
	}
	return record
}

// Encode returns the content of the record's file. It includes the digest of the desired spec that the record describes.
func (r Record) Encode(spec *document.Node) ([]byte, error) {
	references := document.NewMap()
	for _, ref := range r {
		key := string(ref.Kind)
		normal, err := expression.Normal(ref.Node.With(key, ref.Node.Get(key).Without("dryFallback")), true)
		if err != nil {
			return nil, err
		}
		references.Add(document.NewField(ref.At, normal))
	}
	return document.Encode(document.JSON, document.NewMap(
		document.NewField("schema", document.NewInt(1)), document.NewField("kind", document.NewString(kind)),
		document.NewField("specDigest", document.NewString(digest(spec))), document.NewField("references", references)))
}

// digest identifies the values of a spec. It leaves out the source, which a waiting Unit may change on its own.
func digest(spec *document.Node) string { return document.Digest(spec.Without("source")) }

// Has reports whether the record has a reference that fills the same field as ref from the same value of the same producer, in the
// same format.
func (r Record) Has(ref *expression.Reference) bool {
	return slices.ContainsFunc(r, func(own *expression.Reference) bool {
		sameDocument := own.Kind == ref.Kind && own.Unit == ref.Unit && own.Name == ref.Name
		return own.At == ref.At && sameDocument && own.Pointer == ref.Pointer && own.Format == ref.Format
	})
}

// To returns the references to a producer's artifact, or to its Receipt if artifact is "".
func (r Record) To(producer, artifact string) Record {
	return slices.DeleteFunc(slices.Clone(r), func(ref *expression.Reference) bool { return ref.Unit != producer || ref.Name != artifact })
}
