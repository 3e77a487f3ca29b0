package resource

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// ExternalName returns the name by which other environments know a Unit: "shared:dns". No qualified name contains a colon.
// Without an environment it returns the Unit's own name.
func ExternalName(environment, unit string) string {
	if environment == "" {
		return unit
	}
	return environment + ":" + unit
}

// SplitExternal is the inverse of ExternalName.
func SplitExternal(name string) (environment, unit string) {
	if environment, unit, ok := strings.Cut(name, ":"); ok {
		return environment, unit
	}
	return "", name
}

// IsExternal reports whether a name refers to a Unit of another environment.
func IsExternal(name string) bool { return strings.Contains(name, ":") }

// ExternalReceipts maps the external names of deployed producers to the blob IDs of their Receipts. A candidate behind a change gate
// records them, so that the gate check can rebuild the candidate from the same Receipts after the other environments have changed.
type ExternalReceipts map[string]string

var externalReceiptsShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("ExternalReceipts"), ""),
	shape.Required("receipts", shape.Table("", nil, shape.Text(objectID)), ""))

// DecodeExternalReceipts reads the file at ExternalReceiptsPath.
func DecodeExternalReceipts(data []byte) (ExternalReceipts, error) {
	n, err := decodeControl(ExternalReceiptsPath, data, externalReceiptsShape)
	if err != nil {
		return nil, err
	}
	return document.As[ExternalReceipts](n.Get("receipts")), nil
}

// Encode returns the contents of the file.
func (r ExternalReceipts) Encode() ([]byte, error) {
	return encodeControl(schemaOne, controlKind("ExternalReceipts"), document.NewField("receipts", document.From(r)))
}
