package desired

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Declaration is one Unit that an apply is to bring to the desired ref: what people wrote, or what a Stack makes of its
// template. It says itself who owns the Unit and where its files are; nothing is assumed to be the same for all.
type Declaration struct {
	// File is the path as a person knows it, relative to the repository where it lies inside.
	File string
	// Unit is an authored Unit; Canonical is a desired Unit given as input (it has a metadata.uid). Exactly one is set.
	Unit      *resource.AuthoredUnit
	Canonical *resource.Unit
	// Owner is the Stack that the Unit belongs to, nil for a root.
	Owner *resource.OwnerReference
	// Node is the whole document as read.
	Node *document.Node
	// Environment is what fromEnvironment reads in it, nil for the environment of the run: a Stack keeps the one that it was
	// applied in (chapter E, 7.1).
	Environment *document.Node
	// Promotion is what fromPromotion reads from in a Unit of a Stack: the promotion in the Stack's projection context (chapter F,
	// 3.4). Roots read from that of the run.
	Promotion *Promotion
	// Imports are the artifacts that the Unit's Stack takes from that promotion, nil for none.
	Imports *Imports
}

// Name is the Unit's qualified name: "db", or "shop/db" for one that the Stack shop owns.
func (d *Declaration) Name() string {
	if d.Owner != nil {
		return d.Owner.Name + "/" + d.LocalName()
	}
	return d.LocalName()
}

// LocalName is metadata.name.
func (d *Declaration) LocalName() string {
	if d.Unit != nil {
		return d.Unit.Name
	}
	return d.Canonical.Metadata.Name
}

// Kind is the Unit's kind.
func (d *Declaration) Kind() string {
	if d.Unit != nil {
		return d.Unit.Kind
	}
	return d.Canonical.Kind
}

// SourceRevision is the commit that the declaration pins the Unit's source to, as Units of Stacks do (chapter E, 6.1). "" is
// the revision of the run, or the one that the Unit has while its inputs are the same (chapter B, 3.4).
func (d *Declaration) SourceRevision() string {
	if d.Unit == nil {
		return ""
	}
	if from := d.Unit.Source(); from != nil {
		return from.Revision
	}
	return ""
}

// hashed returns the form of the Unit that its input hash covers. In a Stack, names inside fallbacks are unqualified there.
func (d *Declaration) hashed() *resource.AuthoredUnit {
	if d.Owner == nil || d.Node == nil {
		return d.Unit
	}
	unit := *d.Unit
	unit.Spec = d.Node.Get("spec")
	return &unit
}

// position is where pointer, from the document's root, lies in the file; 0 when unknown.
func (d *Declaration) position(pointer string) (line, column int32) {
	if below, ok := strings.CutPrefix(pointer, "/spec"); ok && d.Unit != nil {
		return d.Unit.Spec.Locate(below)
	}
	if at, ok := strings.CutPrefix(pointer, "/"); ok && d.Node != nil && d.Node.Get(at) != nil { // a member of the document itself
		return d.Node.Get(at).Line, d.Node.Get(at).Column
	}
	return 0, 0
}
