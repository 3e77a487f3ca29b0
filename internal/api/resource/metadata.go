package resource

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// PartitionLabel is the label that puts a root resource into a partition.
const PartitionLabel = "gitopsctr.io/partition"

// Metadata holds the identity and owner of a desired document (docs/spec/documents.md).
type Metadata struct {
	// Name is the local name: the last segment of the qualified name.
	Name string
	// UID distinguishes the resource from earlier, deleted resources of the same name.
	UID string
	// Labels are in written order. They are nil if the document has no labels field, and empty if it has an empty one.
	Labels []Label
	// Owner is the Stack that owns the Unit, nil for a root resource.
	Owner *OwnerReference
	// Deletion is set once the resource is to be deleted.
	Deletion *Deletion
}

// A Label is one entry of metadata.labels.
type Label struct{ Key, Value string }

// An OwnerReference names the resource that owns another one.
type OwnerReference struct{ APIVersion, Kind, Name, UID string }

// A Deletion marks a resource for deletion.
type Deletion struct {
	// Generation counts the marks, from 1.
	Generation int64
	// ResourceDigest is the content digest of the resource without the mark.
	ResourceDigest string
}

// Label returns the value of a label and whether it is there.
func (m Metadata) Label(key string) (string, bool) {
	for _, l := range m.Labels {
		if l.Key == key {
			return l.Value, true
		}
	}
	return "", false
}

// Partition returns the partition of a root resource, "" for none.
func (m Metadata) Partition() string {
	p, _ := m.Label(PartitionLabel)
	return p
}

// WithLabel returns a copy with the label set: an existing one keeps its place, a new one is appended.
func (m Metadata) WithLabel(key, value string) Metadata {
	m.Labels = slices.Clone(m.Labels)
	for i := range m.Labels {
		if m.Labels[i].Key == key {
			m.Labels[i].Value = value
			return m
		}
	}
	m.Labels = append(m.Labels, Label{key, value})
	return m
}

// Node returns the written form, without unset fields.
func (m Metadata) Node() *document.Node {
	fields := []document.Field{document.NewField("name", document.NewString(m.Name)), document.NewField("uid", document.NewString(m.UID))}
	if m.Labels != nil {
		labels := document.NewMap()
		for _, l := range m.Labels {
			labels.Add(document.NewField(l.Key, document.NewString(l.Value)))
		}
		fields = append(fields, document.NewField("labels", labels))
	}
	if o := m.Owner; o != nil {
		fields = append(fields, document.NewField("ownerReferences", document.NewList(document.NewMap(
			document.NewField("apiVersion", document.NewString(o.APIVersion)), document.NewField("kind", document.NewString(o.Kind)),
			document.NewField("name", document.NewString(o.Name)), document.NewField("uid", document.NewString(o.UID))))))
	}
	if d := m.Deletion; d != nil {
		fields = append(fields, document.NewField("deletion", document.NewMap(
			document.NewField("generation", document.NewInt(d.Generation)),
			document.NewField("resourceDigest", document.NewString(d.ResourceDigest)))))
	}
	return document.NewMap(fields...)
}

// Equal reports whether m and other have the same written form, ignoring the order of labels.
func (m Metadata) Equal(other Metadata) bool {
	if m.Name != other.Name || m.UID != other.UID {
		return false
	}
	if !pointAtEqual(m.Owner, other.Owner) || !pointAtEqual(m.Deletion, other.Deletion) {
		return false
	}
	identicalLabels := slices.Equal(m.Labels, other.Labels) && (m.Labels == nil) == (other.Labels == nil)
	return identicalLabels || document.Equal(m.Node(), other.Node())
}

// pointAtEqual reports whether two pointers are both nil or point at equal values.
func pointAtEqual[T comparable](a, b *T) bool {
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}

// MetadataFromNode decodes metadata that has passed the check of DesiredMetadataShape.
func MetadataFromNode(file string, n *document.Node) (Metadata, error) {
	if err := checkMetadata(file, n); err != nil {
		return Metadata{}, err
	}
	m := Metadata{Name: n.Get("name").Str(), UID: n.Get("uid").Str()}
	if labels := n.Get("labels"); labels != nil {
		m.Labels = make([]Label, 0, len(labels.Fields()))
		for _, f := range labels.Fields() {
			m.Labels = append(m.Labels, Label{f.Key, f.Value.Str()})
		}
	}
	if owners := n.Get("ownerReferences"); owners != nil && len(owners.Items()) > 0 {
		o := owners.Items()[0]
		m.Owner = &OwnerReference{o.Get("apiVersion").Str(), o.Get("kind").Str(), o.Get("name").Str(), o.Get("uid").Str()}
	}
	if d := n.Get("deletion"); d != nil {
		generation, _ := d.Get("generation").Int64()
		m.Deletion = &Deletion{generation, d.Get("resourceDigest").Str()}
	}
	return m, nil
}

// checkMetadata checks the partition label, which the shape cannot express.
func checkMetadata(file string, n *document.Node) error {
	partition := n.Path("labels", PartitionLabel)
	if partition == nil {
		return nil
	}
	c := shape.Checker{File: file, Path: []string{"metadata", "labels", PartitionLabel}}
	c.Check(shape.Text(IdentifierRule), partition)
	if n.Has("ownerReferences") {
		c.AddError(partition, "an owned resource has no partition of its own", "remove the label; the owner has it")
	}
	return c.Err()
}

func authoredMetadataShape(name *shape.Rule) *shape.Shape {
	return shape.Object("", shape.Required("name", shape.Text(name), "Name of the document; its file has the same name."))
}

// DesiredMetadataShape returns the shape of the metadata on a desired branch, for a kind whose names follow a rule.
func DesiredMetadataShape(name *shape.Rule) *shape.Shape {
	return shape.Named("metadata", shape.Object("Name, identity and owner of the resource.",
		shape.Required("name", shape.Text(name), "Name of the document; the last part of its path."),
		shape.Required("uid", shape.Text(IdentifierRule), "Identity of this incarnation of the resource."),
		shape.Omitted("labels", shape.Table("Labels. "+PartitionLabel+" puts a root resource into a partition.", NonEmptyRule, shape.AnyText),
			"Labels, in written order."),
		shape.Omitted("ownerReferences", &shape.Shape{Kind: shape.ListKind, MinItems: 1, MaxItems: 1, Elem: shape.Object("The Stack that owns this Unit.",
			shape.Required("apiVersion", shape.Text(NonEmptyRule), "API version of the owner."),
			shape.Required("kind", shape.Text(NonEmptyRule), "Kind of the owner."),
			shape.Required("name", shape.Text(NonEmptyRule), "Name of the owner."),
			shape.Required("uid", shape.Text(IdentifierRule), "UID of the owner."))}, "The one owner; absent for a root resource."),
		shape.Omitted("deletion", shape.Object("The mark of a resource that is to be deleted.",
			shape.Required("generation", shape.Integer(0, 1), "Deletion generation, starting at 1."),
			shape.Required("resourceDigest", shape.Text(sha256Digest), "Content digest of the resource without this mark.")),
			"Present if the resource is marked for deletion."),
	))
}
