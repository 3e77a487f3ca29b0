package records

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// An EffectLease gives one run the exclusive right to change a Unit's infrastructure (docs/spec/records.md).
type EffectLease struct {
	Name          string `json:"unitName"`
	QualifiedName string `json:"qualifiedName"`
	UID           string `json:"uid"`
	// Token proves ownership; Owner is informational.
	Token string `json:"token"`
	Owner string `json:"owner"`
	// DesiredRevision is the desired commit at acquisition, or at the last rebase.
	DesiredRevision string `json:"desiredRevision"`
	// Snapshot is nil in old leases; such a lease can only be recovered.
	Snapshot *LeaseSnapshot `json:"snapshot,omitzero"`
}

// A LeaseSnapshot records the Unit as the lease holder saw it. Missing values are "".
type LeaseSnapshot struct {
	UnitPath       string       `json:"unitPath" document:"nullzero"`
	UnitBlob       string       `json:"unitBlob" document:"nullzero"`
	GVK            resource.GVK `json:",inline"`
	Driver         string       `json:"driver" document:"nullzero"`
	SourceRevision string       `json:"sourceRevision" document:"nullzero"`
	CleanupPath    string       `json:"cleanupPath" document:"nullzero"`
	CleanupBlob    string       `json:"cleanupBlob" document:"nullzero"`
}

// DecodeEffectLease reads a lease. It returns all problems as document.Errors.
func DecodeEffectLease(file string, data []byte) (*EffectLease, error) {
	return decodeRecord[EffectLease](file, data, leaseShape)
}

// Path returns the lease's path on its branch.
func (l *EffectLease) Path() string { return resource.LeasesPath + "/" + l.QualifiedName + ".json" }

// Encode writes the file.
func (l *EffectLease) Encode() ([]byte, error) {
	return encodeRecord("UnitEffectLease", l)
}

var leaseShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("UnitEffectLease"), ""),
	shape.Required("unitName", shape.Text(resource.NameRule), ""),
	shape.Required("qualifiedName", shape.Text(resource.QualifiedNameRule), ""),
	shape.Required("uid", shape.Text(resource.IdentifierRule), ""),
	shape.Required("token", shape.Text(leaseToken), ""),
	shape.Required("owner", shape.Text(resource.NonEmptyRule), ""),
	shape.Required("desiredRevision", shape.Text(resource.ObjectIDRule), ""),
	shape.Omitted("snapshot", shape.Object("",
		shape.Required("unitPath", shape.OrNull(shape.AnyText), ""),
		shape.Required("unitBlob", shape.OrNull(shape.Text(resource.ObjectIDRule)), ""),
		shape.Required("apiVersion", shape.OrNull(shape.AnyText), ""),
		shape.Required("kind", shape.OrNull(shape.AnyText), ""),
		shape.Required("driver", shape.OrNull(shape.AnyText), ""),
		shape.Required("sourceRevision", shape.OrNull(shape.Text(resource.ObjectIDRule)), ""),
		shape.Required("cleanupPath", shape.OrNull(shape.AnyText), ""),
		shape.Required("cleanupBlob", shape.OrNull(shape.Text(resource.ObjectIDRule)), "")), ""))

var leaseToken = shape.Pattern(`^[a-z0-9][a-z0-9-]{0,127}$`, "a lease token")
