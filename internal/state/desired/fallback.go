package desired

import (
	"cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// TeardownFallback returns a copy of a Unit that is marked for deletion, for a second attempt at a teardown that has failed. The
// user may have fixed the problem since the Unit was pinned, so the copy has its source at revision, unless that source is in
// another repository. It returns nil if the copy would not differ.
//
// If one of the candidates declares the Unit again, the first such declaration supplies the source path, variables and destroy
// command. Otherwise the command comes from template, which is the Unit's spec in its StackTemplate and may be nil.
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
