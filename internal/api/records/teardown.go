package records

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A TeardownEvidence records on the observed ref that a Unit was torn down (docs/spec/records.md).
type TeardownEvidence struct {
	Name               string `json:"unitName"`
	QualifiedName      string `json:"qualifiedName"`
	UID                string `json:"uid"`
	DeletionGeneration int64  `json:"deletionGeneration"`
	// DesiredRevision is the desired commit that the teardown worked on.
	DesiredRevision string `json:"desiredRevision"`
	// EffectLeaseRef is the branch of the lease that the teardown held, "" for none.
	EffectLeaseRef string `json:"effectLeaseRef" document:"nullzero"`
	// Details are the driver's; never nil after decoding.
	Details *document.Node `json:"details"`
}

// DecodeTeardownEvidence reads teardown evidence. It returns all problems as document.Errors.
func DecodeTeardownEvidence(file string, data []byte) (*TeardownEvidence, error) {
	return decodeRecord[TeardownEvidence](file, data, teardownShape)
}

// Path returns the evidence's path on the observed branch.
func (e *TeardownEvidence) Path() string {
	return fmt.Sprintf("%s/%s/%s.%d.json", resource.TeardownsPath, e.QualifiedName, e.UID, e.DeletionGeneration)
}

// Encode writes the file.
func (e *TeardownEvidence) Encode() ([]byte, error) {
	record := *e
	if e.Details.IsNull() {
		record.Details = document.NewMap()
	}
	return encodeRecord("UnitTeardownEvidence", record)
}

var teardownShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("UnitTeardownEvidence"), ""),
	shape.Required("unitName", shape.Text(resource.NameRule), ""),
	shape.Required("qualifiedName", shape.Text(resource.QualifiedNameRule), ""),
	shape.Required("uid", shape.Text(resource.IdentifierRule), ""),
	shape.Required("deletionGeneration", shape.Integer(0, 1), ""),
	shape.Required("desiredRevision", shape.Text(resource.ObjectIDRule), ""),
	shape.Required("effectLeaseRef", shape.OrNull(shape.Text(resource.NonEmptyRule)), ""),
	shape.Default("details", shape.AnyObject, document.NewMap(), ""))
