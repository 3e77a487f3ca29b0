package desired

import (
	"cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// TeardownFallback returns a copy of a marked Unit with its source at another revision, to retry a teardown that fails at the
// pinned one. It returns nil if the copy would not differ. The first candidate that declares the Unit again supplies the source
// path, variables and destroy command. Without such a candidate the command comes from template, which is the Unit's spec in its
// StackTemplate and may be nil.
func TeardownFallback(state *observed.State, u *observed.Unit, revision string, template *document.Node, candidates ...*Candidate) *observed.Unit {
	var declared *resource.Source
	spec := resource.TeardownSpec(u.Unit, template, nil)
	for _, candidate := range candidates {
		d, _ := candidate.Decision(u.Name)
		if next := d.Declaration; next != nil && next.Unit != nil && next.Kind() == u.Kind {
			declared = next.Unit.Source()
			spec = resource.TeardownSpec(u.Unit, next.Unit.Spec, d.Next)
			break
		}
	}
	pinned := u.Source()
	otherRevision := pinned != nil && revision != "" && revision != pinned.Revision
	if otherRevision && state.Roots.SourceRepository(u) == "." {
		current := *pinned
		current.Revision = revision
		current.Path = cmp.Or(declared, pinned).Path
		spec = spec.With("source", current.Node())
	}
	if spec == u.Spec {
		return nil
	}
	copied := *u
	unit := *u.Unit
	unit.Spec = spec
	copied.Unit = &unit
	return &copied
}
