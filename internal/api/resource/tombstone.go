package resource

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A Tombstone permanently records a finalized resource, so that its UID is never reused (docs/spec/d-reconcile.md, section 7.5).
type Tombstone struct {
	GVK                      GVK
	Name, QualifiedName, UID string
	DeletionGeneration       int64
	// Partition is that of the managing root, "" for none.
	Partition string
	// EffectLeaseRef is the branch of the lease that the teardown held, "" for none.
	EffectLeaseRef string
}

// DecodeTombstone reads a tombstone. It returns all problems as document.Errors.
func DecodeTombstone(file string, data []byte) (*Tombstone, error) {
	n, err := decodeControl(file, data, tombstoneShape)
	if err != nil {
		return nil, err
	}
	if err := checkLocalName(file, n, "name", "resource"); err != nil {
		return nil, err
	}
	r := n.Get("resource")
	generation, _ := r.Get("deletionGeneration").Int64()
	return &Tombstone{
		GVK:  GVK{r.Get("apiVersion").Str(), r.Get("kind").Str()},
		Name: r.Get("name").Str(), QualifiedName: r.Get("qualifiedName").Str(), UID: r.Get("uid").Str(),
		DeletionGeneration: generation, Partition: r.Get("partition").Str(), EffectLeaseRef: r.Get("effectLeaseRef").Str(),
	}, nil
}

// Path returns the tombstone's path on the desired branch.
func (t *Tombstone) Path() string {
	return fmt.Sprintf("%s/%s/%s/%s.json", TombstonesPath, t.GVK, t.QualifiedName, t.UID)
}

// Encode writes the file.
func (t *Tombstone) Encode() ([]byte, error) {
	resource := document.NewMap(
		document.NewField("apiVersion", document.NewString(t.GVK.APIVersion)),
		document.NewField("kind", document.NewString(t.GVK.Kind)),
		document.NewField("name", document.NewString(t.Name)),
		document.NewField("uid", document.NewString(t.UID)),
		document.NewField("deletionGeneration", document.NewInt(t.DeletionGeneration)),
		document.NewField("qualifiedName", document.NewString(t.QualifiedName)),
		document.NewField("effectLeaseRef", nullable(t.EffectLeaseRef)))
	if t.Partition != "" {
		resource.Add(document.NewField("partition", document.NewString(t.Partition)))
	}
	return encodeControl(schemaOne, controlKind("ResourceIncarnationTombstone"), document.NewField("resource", resource))
}

var tombstoneShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("ResourceIncarnationTombstone"), ""),
	shape.Required("resource", shape.Object("",
		shape.Required("apiVersion", shape.Text(nonEmpty), ""),
		shape.Required("kind", shape.Text(nonEmpty), ""),
		shape.Required("name", shape.Text(localName), ""),
		shape.Required("uid", shape.Text(identifier), ""),
		shape.Required("deletionGeneration", shape.Integer(0, 1), ""),
		shape.Required("qualifiedName", shape.Text(qualifiedName), ""),
		shape.Omitted("partition", shape.OrNull(shape.Text(identifier)), ""),
		shape.Required("effectLeaseRef", shape.OrNull(shape.Text(nonEmpty)), "")), ""))
