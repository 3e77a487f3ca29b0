package desired

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A Declaration is one Unit to apply: an authored document, or a Unit expanded from a StackTemplate.
type Declaration struct {
	// File is the path for messages, relative to the repository if possible.
	File string
	// Stored is set if the document was read from the desired branch, so that its positions are not those of the source.
	Stored bool
	// Published is set if an earlier request has applied the document, and the build only gives it new values. Its producers may have
	// changed since; see vanishedLookup.
	Published bool
	// Delayed is set if Canonical is the stored next document of a waiting Unit; see delayed.go.
	Delayed bool
	// Unit is an authored Unit; Canonical is a desired Unit given as input (it has a metadata.uid). Exactly one is set.
	Unit      *resource.AuthoredUnit
	Canonical *resource.Unit
	// Owner is the Stack that the Unit belongs to, nil for a root.
	Owner *resource.OwnerReference
	// Node is the whole document as read.
	Node *document.Node
	// Environment, if set, serves fromEnvironment. A Stack keeps the Environment that it was applied with.
	Environment *document.Node
	// Promotion serves fromPromotion. A direct Unit without one uses Input.Promotion.
	Promotion *Promotion
	// Imports are the artifacts that the Unit's Stack takes from that promotion, nil for none.
	Imports *Imports
	// Pinning says when a Stack's Unit moves to a new source revision. Direct Units do not set it.
	Pinning Pinning
	// FixedSource is set for a Stack's Unit whose source commit does not follow this repository's: the Unit names a revision, or
	// its template has no source context in this repository.
	FixedSource bool
	// Promoted is nil unless a proven promotion has released the Unit.
	Promoted *PromotedFiles
}

// PromotedFiles are the source files that a proven promotion chose for a Unit. The zero value leaves the choice to its documents.
type PromotedFiles struct {
	Revision string
	// Tree is the tree of Revision for the input hash.
	Tree *source.Index
}

// Name returns the qualified name, such as "db" or "shop/db".
func (d *Declaration) Name() string {
	if d.Owner != nil {
		return d.Owner.Name + "/" + d.LocalName()
	}
	return d.LocalName()
}

// LocalName returns metadata.name.
func (d *Declaration) LocalName() string {
	if d.Unit != nil {
		return d.Unit.Name
	}
	return d.Canonical.Metadata.Name
}

// Kind returns the Unit's kind.
func (d *Declaration) Kind() string {
	if d.Unit != nil {
		return d.Unit.Kind
	}
	return d.Canonical.Kind
}

// SourceRevision returns the commit that a Stack or a promotion pins the source to, or "" if the run chooses it.
func (d *Declaration) SourceRevision() string {
	if d.Unit == nil {
		return ""
	}
	if d.Promoted != nil && d.Promoted.Revision != "" {
		return d.Promoted.Revision
	}
	if from := d.Unit.Source(); from != nil {
		return from.Revision
	}
	return ""
}

// References returns all references of an authored Unit, and nil for one in desired form.
func (d *Declaration) References() references.Record {
	if d.Unit == nil {
		return nil
	}
	return referencesOf(d.Unit)
}

// hashed returns the form of the Unit that its input hash covers. For a Stack's Unit that is the result of stack.Concrete, in which
// references inside a dryFallback still have local names.
func (d *Declaration) hashed() *resource.AuthoredUnit {
	if d.Owner == nil || d.Node == nil {
		return d.Unit
	}
	unit := *d.Unit
	unit.Spec = d.Node.Get("spec")
	return &unit
}

// position returns the line and column of a pointer, or zeros.
func (d *Declaration) position(pointer string) (line, column int32) {
	if below, ok := strings.CutPrefix(pointer, "/spec"); ok && d.Unit != nil {
		return d.Unit.Spec.Locate(below)
	}
	if at, ok := strings.CutPrefix(pointer, "/"); ok && d.Node != nil && d.Node.Get(at) != nil { // a top-level field
		return d.Node.Get(at).Line, d.Node.Get(at).Column
	}
	return 0, 0
}
