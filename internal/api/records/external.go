package records

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// ExternalReceipts maps the external names of deployed producers to the blob IDs of their Receipts. A candidate behind a change gate
// records them, so that the gate check can rebuild the candidate from the same Receipts after the other environments have changed.
type ExternalReceipts map[string]string

var externalReceiptsShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("ExternalReceipts"), ""),
	shape.Required("receipts", shape.Table("", nil, shape.Text(resource.ObjectIDRule)), ""))

// DecodeExternalReceipts reads the file at ExternalReceiptsPath.
func DecodeExternalReceipts(data []byte) (ExternalReceipts, error) {
	n, err := decodeControl(resource.ExternalReceiptsPath, data, externalReceiptsShape)
	if err != nil {
		return nil, err
	}
	return document.As[ExternalReceipts](n.Get("receipts")), nil
}

// Encode returns the contents of the file.
func (r ExternalReceipts) Encode() ([]byte, error) {
	return encodeControl(schemaOne, controlKind("ExternalReceipts"), document.NewField("receipts", document.From(r)))
}
