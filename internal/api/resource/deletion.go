package resource

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// firstGeneration is the generation of a resource's first deletion mark. The controller never writes a later one.
const firstGeneration = 1

// TeardownSpec returns the spec with which a failed teardown is retried. It is the Unit's own spec, so that it locates the same
// resources, but the user can correct one field in the Unit's document:
//   - A Terraform Unit takes its variables from next, the resolved spec of its successor, which may be nil.
//   - A Command Unit takes its destroy command from the authored spec.
func TeardownSpec(u *Unit, authored, next *document.Node) *document.Node {
	if variables := next.Path("terraform", "variables"); variables != nil && !u.Spec.Get("terraform").IsNull() {
		return u.Spec.With("terraform", u.Spec.Get("terraform").With("variables", variables))
	}
	if destroy := authored.Path("commands", "destroy"); destroy.Str() != "" && destroy.Str() != u.Spec.Path("commands", "destroy").Str() {
		return u.Spec.With("commands", u.Spec.Get("commands").With("destroy", destroy))
	}
	return u.Spec
}

// Marked returns a copy of the Unit that is marked for deletion. The mark holds a digest of the Unit's content, which must not change
// afterwards.
func (u *Unit) Marked() *Unit {
	m := u.Metadata
	m.Deletion = &Deletion{Generation: firstGeneration, ResourceDigest: ContentDigest(u.Node())}
	return u.With(m)
}

// Marked returns a copy of the Stack or StackTemplate that is marked for deletion. The mark holds a digest of its content.
func (r Root) Marked() Root {
	r.Metadata.Deletion = &Deletion{Generation: firstGeneration, ResourceDigest: ContentDigest(r.Node())}
	return r
}

// CheckMark checks that a Unit has not changed since it was marked for deletion.
func (u *Unit) CheckMark() error {
	d := u.Metadata.Deletion
	if d == nil || ContentDigest(u.Node()) == d.ResourceDigest {
		return nil
	}
	return &document.Error{File: u.File, Pointer: "/metadata/deletion/resourceDigest",
		Message: fmt.Sprintf("Unit %q was changed after it had been marked for deletion", u.Metadata.Name),
		Fix:     "restore the document as it was marked; a deleting resource is frozen"}
}
