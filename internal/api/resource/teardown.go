package resource

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A TeardownEvidence records on the observed ref that a Unit was torn down (docs/spec/d-reconcile.md, section 7.4).
type TeardownEvidence struct {
	Name, QualifiedName, UID string
	DeletionGeneration       int64
	// DesiredRevision is the desired commit that the teardown worked on.
	DesiredRevision string
	// EffectLeaseRef is the branch of the lease that the teardown held, "" for none.
	EffectLeaseRef string
	// Details are the driver's; never nil after decoding.
	Details *document.Node
}

// DecodeTeardownEvidence reads teardown evidence. It returns all problems as document.Errors.
func DecodeTeardownEvidence(file string, data []byte) (*TeardownEvidence, error) {
	n, err := decodeControl(file, data, teardownShape)
	if err != nil {
		return nil, err
	}
	if err := checkLocalName(file, n, "unitName"); err != nil {
		return nil, err
	}
	generation, _ := n.Get("deletionGeneration").Int64()
	return &TeardownEvidence{
		Name: n.Get("unitName").Str(), QualifiedName: n.Get("qualifiedName").Str(), UID: n.Get("uid").Str(),
		DeletionGeneration: generation, DesiredRevision: n.Get("desiredRevision").Str(),
		EffectLeaseRef: n.Get("effectLeaseRef").Str(), Details: n.Get("details"),
	}, nil
}

// Path returns the evidence's path on the observed branch.
func (e *TeardownEvidence) Path() string {
	return fmt.Sprintf("%s/%s/%s.%d.json", TeardownsPath, e.QualifiedName, e.UID, e.DeletionGeneration)
}

// Encode writes the file.
func (e *TeardownEvidence) Encode() ([]byte, error) {
	details := e.Details
	if details.IsNull() {
		details = document.NewMap()
	}
	return encodeControl(schemaOne, controlKind("UnitTeardownEvidence"),
		document.NewField("unitName", document.NewString(e.Name)),
		document.NewField("qualifiedName", document.NewString(e.QualifiedName)),
		document.NewField("uid", document.NewString(e.UID)),
		document.NewField("deletionGeneration", document.NewInt(e.DeletionGeneration)),
		document.NewField("desiredRevision", document.NewString(e.DesiredRevision)),
		document.NewField("effectLeaseRef", nullable(e.EffectLeaseRef)),
		document.NewField("details", details))
}

var teardownShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("UnitTeardownEvidence"), ""),
	shape.Required("unitName", shape.Text(localName), ""),
	shape.Required("qualifiedName", shape.Text(qualifiedName), ""),
	shape.Required("uid", shape.Text(identifier), ""),
	shape.Required("deletionGeneration", shape.Integer(0, 1), ""),
	shape.Required("desiredRevision", shape.Text(objectID), ""),
	shape.Required("effectLeaseRef", shape.OrNull(shape.Text(nonEmpty)), ""),
	shape.Default("details", shape.AnyObject, document.NewMap(), ""))
