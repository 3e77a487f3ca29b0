package resource

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A Unit is a desired Unit, which a driver deploys.
type Unit struct {
	// File is where it was read from, "" for a new one.
	File     string
	Kind     string
	Metadata Metadata
	// Spec is complete and in written order; it holds values only, no references.
	Spec *document.Node
}

// DecodeUnit reads a desired Unit. It returns all problems as document.Errors.
func DecodeUnit(file string, data []byte) (*Unit, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	return UnitFromNode(file, n)
}

// UnitFromNode reads a desired Unit from a parsed document.
func UnitFromNode(file string, n *document.Node) (*Unit, error) {
	kind, err := kindOf(file, n, UnitAPI, UnitKinds())
	if err != nil {
		return nil, err
	}
	if err := shape.Check(file, "", unitDocuments[kind].desired, n); err != nil {
		return nil, err
	}
	metadata, err := MetadataFromNode(file, n.Get("metadata"))
	if err != nil {
		return nil, err
	}
	return &Unit{File: file, Kind: kind, Metadata: metadata, Spec: shape.Complete(shapesOf(kind).desired, n.Get("spec"))}, nil
}

// NewUnit makes a desired Unit. The spec is one that BuildDesiredSpec returned, or that of another desired Unit.
func NewUnit(kind string, metadata Metadata, spec *document.Node) (*Unit, error) {
	u := &Unit{Kind: kind, Metadata: metadata, Spec: spec}
	return UnitFromNode("", u.Node())
}

// Matches reports whether the Unit has exactly this kind, metadata and spec.
func (u *Unit) Matches(kind string, metadata Metadata, spec *document.Node) bool {
	return u.Kind == kind && u.Metadata.Equal(metadata) && document.Equal(u.Spec, spec)
}

// With returns a copy with other metadata, for example with a deletion mark.
func (u *Unit) With(metadata Metadata) *Unit {
	c := *u
	c.Metadata = metadata
	return &c
}

// GVK names the document type.
func (u *Unit) GVK() GVK { return GVK{UnitAPI, u.Kind} }

// Node returns the whole document in written order, "$schema" included.
func (u *Unit) Node() *document.Node {
	return document.NewMap(append(envelope(u.GVK(), Desired, u.Metadata.Node()), document.NewField("spec", u.Spec))...)
}

// Encode writes the document. Equal Units have equal bytes, and so equal blob ids.
func (u *Unit) Encode(f document.Format) ([]byte, error) { return document.Encode(f, u.Node()) }

// HasReferences reports whether the spec still holds a reference expression.
func (u *Unit) HasReferences() bool { return shape.HasReferences(u.Spec) }

// Reconciles reports whether a driver deploys the Unit, so that it has Receipts.
func (u *Unit) Reconciles() bool {
	kind, _ := UnitKindOf(u.Kind)
	return kind.Reconciles(u.Spec)
}

// DeliveredExternally reports whether another controller, such as Argo CD, deploys the Unit's payload as soon as it is published. A driver
// at most observes that, so dependencies and reviews must stop the publication.
func (u *Unit) DeliveredExternally() bool { return hasExternalDelivery(u.Spec) }

// Source returns the source of the Unit, nil for one without.
func (u *Unit) Source() *Source { return document.As[*Source](u.Spec.Get("source")) }

// Producers returns the qualified names of the Units whose Receipts or artifacts the spec was resolved from, and those of
// dependsOn, rerunAfter and fromOutput, sorted. Units of other environments are left out.
func (u *Unit) Producers() []string {
	names := append(DependencyNames(u.Spec), slices.DeleteFunc(u.reads(), IsExternal)...)
	slices.Sort(names)
	return slices.Compact(names)
}

// ExternalProducers returns the Units of other environments that the spec was resolved from or reads secrets from, sorted.
func (u *Unit) ExternalProducers() []string {
	names := slices.DeleteFunc(u.reads(), func(name string) bool { return !IsExternal(name) })
	slices.Sort(names)
	return slices.Compact(names)
}

// Follows returns the Units whose runs can make the Unit run again, unsorted and with duplicates. dependsOn only orders runs, and does
// not count.
func (u *Unit) Follows() []string { return append(u.reads(), u.RerunAfter()...) }

// reads returns the Units whose Receipts, artifacts or secret outputs the Unit reads, unsorted and with duplicates.
func (u *Unit) reads() []string {
	return append(u.ResolvedInputs().Producers(), OutputProducers(u.Kind, u.Spec)...)
}

// A Source locates the files of a Unit.
type Source struct {
	// Path is the directory, as authored.
	Path string `json:"path"`
	// Revision is the commit. An authored source has one only if a StackTemplate pins it.
	Revision string `json:"revision"`
	// DriverVersion and InputHash are set only in a desired Unit, and may be absent there.
	DriverVersion int64  `json:"driverVersion" document:"nullzero"`
	InputHash     string `json:"inputHash" document:"nullzero"`
	// Inputs are the authored globs; nil means the whole path, an empty list no files.
	Inputs []string `json:"inputs" document:"nullzero"`
	// ExtraInputs are globs relative to the repository root.
	ExtraInputs []string `json:"extraInputs"`
}

// Node returns the written form, null for nil.
func (s *Source) Node() *document.Node {
	n := document.From(s)
	if s != nil && len(s.ExtraInputs) == 0 {
		return n.Without("extraInputs")
	}
	return n
}

// SelectsNoFiles reports whether a source has inputs: []. No file that its Unit reads then becomes an input.
func (s *Source) SelectsNoFiles() bool { return s.Inputs != nil && len(s.Inputs) == 0 }

// unitDocuments holds, by kind, the shapes of whole documents: the authored Unit, the desired Unit and, in the field result, the Receipt.
// Unknown top-level fields of a Unit are ignored.
var unitDocuments = func() map[string]unitShapes {
	all := map[string]unitShapes{}
	for _, kind := range UnitKinds() {
		gvk := GVK{UnitAPI, kind}
		spec := shapesOf(kind)
		all[kind] = unitShapes{
			authored: shape.Open(envelopeShape(gvk, spec.authored.Doc, authoredMetadataShape(NameRule),
				shape.Required("spec", unitKindOf(kind).withInstructions(spec.authored), "The Unit's configuration."))),
			desired: shape.Open(envelopeShape(gvk, spec.desired.Doc, DesiredMetadataShape(NameRule),
				shape.Required("spec", spec.desired, "The Unit's configuration, with references resolved."))),
			result: receiptShape(gvk, spec.result),
		}
	}
	return all
}()

// SourceRevision returns the commit of the Unit's files, or "" for a Unit without a source.
func (u *Unit) SourceRevision() string { return u.Spec.Path("source", "revision").Str() }

// RerunAfter returns the Units after whose deployment the Unit runs again.
func (u *Unit) RerunAfter() []string { return u.Spec.Get("rerunAfter").Strs() }

// Materialization returns the description of the Unit's rendered payload.
func (u *Unit) Materialization() *document.Node { return u.Spec.Get("materialization") }

// HasPayload reports whether the desired branch holds rendered files for the Unit.
func (u *Unit) HasPayload() bool { return !u.Materialization().IsNull() }

// PayloadDigest returns the digest of the Unit's rendered payload, or "".
func (u *Unit) PayloadDigest() string { return u.Materialization().Get("digest").Str() }

// ImportEvidence returns an entry for each Artifact that the Unit imports from a promotion.
func (u *Unit) ImportEvidence() []document.Field {
	return u.ResolvedInputs().ImportEvidence().Fields()
}

// RerunAfter returns the Units after whose deployment the Unit runs again.
func (u *AuthoredUnit) RerunAfter() []string { return u.Spec.Get("rerunAfter").Strs() }

// MovedFrom returns the Unit's former name, or "".
func (u *AuthoredUnit) MovedFrom() string { return u.Spec.Get("movedFrom").Str() }

// PinsRevision reports whether the document names the commit of its files.
func (u *AuthoredUnit) PinsRevision() bool { return !u.Spec.Path("source", "revision").IsNull() }
