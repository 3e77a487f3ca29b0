package records

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// An OpaqueRoot preserves an unreadable desired Unit, so that its resources are not forgotten (docs/spec/records.md).
type OpaqueRoot struct {
	Metadata resource.Metadata
	// Payload is the document as it was.
	Payload *document.Node
}

// DecodeOpaqueRoot reads an opaque cleanup root. It returns all problems as document.Errors.
func DecodeOpaqueRoot(file string, data []byte) (*OpaqueRoot, error) {
	n, err := decodeControl(file, data, opaqueShape)
	if err != nil {
		return nil, err
	}
	metadata, err := resource.MetadataFromNode(file, n.Get("metadata"))
	if err != nil {
		return nil, err
	}
	return &OpaqueRoot{metadata, n.Get("payload")}, nil
}

func (o *OpaqueRoot) node(metadata resource.Metadata) *document.Node {
	return document.NewMap(schemaOne, controlKind("OpaqueCleanupRoot"),
		document.NewField("metadata", metadata.Node()), document.NewField("payload", o.Payload))
}

// Encode writes the file in the format that its path asks for.
func (o *OpaqueRoot) Encode(f document.Format) ([]byte, error) {
	return document.Encode(f, o.node(o.Metadata))
}

// Digest returns the content digest for a deletion mark; an existing mark does not count.
func (o *OpaqueRoot) Digest() string {
	m := o.Metadata
	m.Deletion = nil
	return document.Digest(o.node(m))
}

var opaqueShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("OpaqueCleanupRoot"), ""),
	shape.Required("metadata", resource.DesiredMetadataShape(resource.NameRule), ""),
	shape.Required("payload", shape.AnyObject, ""))
