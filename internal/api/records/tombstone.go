package records

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A Tombstone permanently records a finalized resource, so that its UID is never reused (docs/spec/records.md).
type Tombstone struct {
	GVK                resource.GVK `json:",inline"`
	Name               string       `json:"name"`
	QualifiedName      string       `json:"qualifiedName"`
	UID                string       `json:"uid"`
	DeletionGeneration int64        `json:"deletionGeneration"`
	// Partition is the partition of the resource, or of the root resource that owned it. It is "" for none.
	Partition string `json:"partition,omitzero"`
	// EffectLeaseRef is the branch of the lease that the teardown held, "" for none.
	EffectLeaseRef string `json:"effectLeaseRef" document:"nullzero"`
}

// DecodeTombstone reads a tombstone. It returns all problems as document.Errors.
func DecodeTombstone(file string, data []byte) (*Tombstone, error) {
	n, err := decodeControl(file, data, tombstoneShape)
	if err != nil {
		return nil, err
	}
	if err := resource.CheckLocalName(file, n, "name", "resource"); err != nil {
		return nil, err
	}
	return document.As[*Tombstone](n.Get("resource")), nil
}

// Path returns the tombstone's path on the desired branch.
func (t *Tombstone) Path() string {
	return fmt.Sprintf("%s/%s/%s/%s.json", resource.TombstonesPath, t.GVK, t.QualifiedName, t.UID)
}

// Encode writes the file.
func (t *Tombstone) Encode() ([]byte, error) {
	return encodeControl(schemaOne, controlKind("ResourceIncarnationTombstone"), document.NewField("resource", document.From(t)))
}

var tombstoneShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("ResourceIncarnationTombstone"), ""),
	shape.Required("resource", shape.Object("",
		shape.Required("apiVersion", shape.Text(resource.NonEmptyRule), ""),
		shape.Required("kind", shape.Text(resource.NonEmptyRule), ""),
		shape.Required("name", shape.Text(resource.NameRule), ""),
		shape.Required("uid", shape.Text(resource.IdentifierRule), ""),
		shape.Required("deletionGeneration", shape.Integer(0, 1), ""),
		shape.Required("qualifiedName", shape.Text(resource.QualifiedNameRule), ""),
		shape.Omitted("partition", shape.OrNull(shape.Text(resource.IdentifierRule)), ""),
		shape.Required("effectLeaseRef", shape.OrNull(shape.Text(resource.NonEmptyRule)), "")), ""))

// UnitOfTombstone returns the Unit of a tombstone path.
func UnitOfTombstone(path string) (name string, ok bool) {
	below, ok := strings.CutPrefix(path, resource.TombstonesPath+"/"+resource.UnitAPI+"/")
	if !ok {
		return "", false
	}
	parts := strings.Split(below, "/") // kind, the parts of the name, file
	if len(parts) < 3 {
		return "", false
	}
	return strings.Join(parts[1:len(parts)-1], "/"), true
}
