package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// An EffectLease gives one run the exclusive right to change a Unit's infrastructure (docs/spec/d-reconcile.md, section 6.2).
type EffectLease struct {
	Name, QualifiedName, UID string
	// Token proves ownership; Owner is informational.
	Token, Owner string
	// DesiredRevision is the desired commit at acquisition, or at the last rebase.
	DesiredRevision string
	// Snapshot is nil in old leases; such a lease can only be recovered.
	Snapshot *LeaseSnapshot
}

// A LeaseSnapshot records the Unit as the lease holder saw it. Missing values are "".
type LeaseSnapshot struct {
	UnitPath, UnitBlob       string
	GVK                      GVK
	Driver                   string
	SourceRevision           string
	CleanupPath, CleanupBlob string
}

// DecodeEffectLease reads a lease. It returns all problems as document.Errors.
func DecodeEffectLease(file string, data []byte) (*EffectLease, error) {
	n, err := decodeControl(file, data, leaseShape)
	if err != nil {
		return nil, err
	}
	if err := checkLocalName(file, n, "unitName"); err != nil {
		return nil, err
	}
	l := &EffectLease{
		Name: n.Get("unitName").Str(), QualifiedName: n.Get("qualifiedName").Str(), UID: n.Get("uid").Str(),
		Token: n.Get("token").Str(), Owner: n.Get("owner").Str(), DesiredRevision: n.Get("desiredRevision").Str(),
	}
	if s := n.Get("snapshot"); s != nil {
		l.Snapshot = &LeaseSnapshot{
			UnitPath: s.Get("unitPath").Str(), UnitBlob: s.Get("unitBlob").Str(),
			GVK:    GVK{s.Get("apiVersion").Str(), s.Get("kind").Str()},
			Driver: s.Get("driver").Str(), SourceRevision: s.Get("sourceRevision").Str(),
			CleanupPath: s.Get("cleanupPath").Str(), CleanupBlob: s.Get("cleanupBlob").Str(),
		}
	}
	return l, nil
}

// Path returns the lease's path on its branch.
func (l *EffectLease) Path() string { return LeasesPath + "/" + l.QualifiedName + ".json" }

// Encode writes the file.
func (l *EffectLease) Encode() ([]byte, error) {
	fields := []document.Field{schemaOne, controlKind("UnitEffectLease"),
		document.NewField("unitName", document.NewString(l.Name)),
		document.NewField("qualifiedName", document.NewString(l.QualifiedName)),
		document.NewField("uid", document.NewString(l.UID)),
		document.NewField("token", document.NewString(l.Token)),
		document.NewField("owner", document.NewString(l.Owner)),
		document.NewField("desiredRevision", document.NewString(l.DesiredRevision)),
	}
	if s := l.Snapshot; s != nil {
		fields = append(fields, document.NewField("snapshot", document.NewMap(
			document.NewField("unitPath", nullable(s.UnitPath)),
			document.NewField("unitBlob", nullable(s.UnitBlob)),
			document.NewField("apiVersion", nullable(s.GVK.APIVersion)),
			document.NewField("kind", nullable(s.GVK.Kind)),
			document.NewField("driver", nullable(s.Driver)),
			document.NewField("sourceRevision", nullable(s.SourceRevision)),
			document.NewField("cleanupPath", nullable(s.CleanupPath)),
			document.NewField("cleanupBlob", nullable(s.CleanupBlob)))))
	}
	return encodeControl(fields...)
}

var leaseShape = shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("UnitEffectLease"), ""),
	shape.Required("unitName", shape.Text(localName), ""),
	shape.Required("qualifiedName", shape.Text(qualifiedName), ""),
	shape.Required("uid", shape.Text(identifier), ""),
	shape.Required("token", shape.Text(leaseToken), ""),
	shape.Required("owner", shape.Text(nonEmpty), ""),
	shape.Required("desiredRevision", shape.Text(objectID), ""),
	shape.Omitted("snapshot", shape.Object("",
		shape.Required("unitPath", shape.OrNull(shape.AnyText), ""),
		shape.Required("unitBlob", shape.OrNull(shape.Text(objectID)), ""),
		shape.Required("apiVersion", shape.OrNull(shape.AnyText), ""),
		shape.Required("kind", shape.OrNull(shape.AnyText), ""),
		shape.Required("driver", shape.OrNull(shape.AnyText), ""),
		shape.Required("sourceRevision", shape.OrNull(shape.Text(objectID)), ""),
		shape.Required("cleanupPath", shape.OrNull(shape.AnyText), ""),
		shape.Required("cleanupBlob", shape.OrNull(shape.Text(objectID)), "")), ""))
