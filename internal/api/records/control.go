// Package records encodes and decodes the control files: the hidden records of the controller below .gitopsctr/ on an environment's branches,
// such as attempts, leases and tombstones (docs/spec/records.md). It knows no Git and decides nothing.
//
// A control file has the form {schema: 1, kind, …}, and no published schema. It is written as JSON whatever the Project's format, opaque
// cleanup roots excepted. The documents that have an apiVersion, which include Receipts and Artifacts, are in package resource.
package records

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// decodeControl reads, checks and completes a control file.
func decodeControl(file string, data []byte, s *shape.Shape) (*document.Node, error) {
	n, err := document.DecodeLenient(file, data)
	if err != nil {
		return nil, err
	}
	if err := shape.Check(file, "", s, n); err != nil {
		return nil, err
	}
	return shape.Complete(s, n), nil
}

// decodeRecord reads a control file into the struct whose tags name its fields.
func decodeRecord[T any](file string, data []byte, s *shape.Shape) (*T, error) {
	n, err := decodeControl(file, data, s)
	if err != nil {
		return nil, err
	}
	if n.Has("unitName") {
		if err := resource.CheckLocalName(file, n, "unitName"); err != nil {
			return nil, err
		}
	}
	return document.As[*T](n), nil
}

// encodeRecord writes a control file with the tagged fields of a struct.
func encodeRecord[T any](kind string, record T) ([]byte, error) {
	return encodeControl(append([]document.Field{schemaOne, controlKind(kind)}, document.From(record).Fields()...)...)
}

// encodeControl writes a control file.
func encodeControl(fields ...document.Field) ([]byte, error) {
	return document.Encode(document.JSON, document.NewMap(fields...))
}

var (
	schemaOne     = document.NewField("schema", document.NewInt(1))
	needSchemaOne = shape.Required("schema", shape.Integer(1, 0), "")
)

func controlKind(kind string) document.Field {
	return document.NewField("kind", document.NewString(kind))
}
