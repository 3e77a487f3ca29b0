package desired

import (
	"cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// TeardownFallback returns a marked Unit with its source at another revision, for a teardown that fails as it is pinned, or nil if
// nothing would differ. The first candidate that declares the Unit again supplies its path, variables and destroy command. Otherwise
// the command comes from template, the spec in its StackTemplate, which may be nil.
func TeardownFallback(state *observed.State, u *observed.Unit, revision string, template *document.Node, candidates ...*Candidate) *observed.Unit {
	var declared *resource.Source
	spec := resource.TeardownSpec(u.Unit, template, nil)
	for _, candidate := range candidates {
		d, _ := candidate.Decision(u.Name)
		if next := d.Declaration; next != nil && next.Unit != nil && next.Kind() == u.Kind {
			declared, spec = next.Unit.Source(), resource.TeardownSpec(u.Unit, next.Unit.Spec, d.Next)
			break
		}
	}
	if pinned := u.Source(); pinned != nil && revision != "" && revision != pinned.Revision && state.Roots.SourceRepository(u) == "." {
		current := *pinned
		current.Revision, current.Path = revision, cmp.Or(declared, pinned).Path
		spec = spec.With("source", current.Node())
	}
	if spec == u.Spec {
		return nil
	}
	copied, unit := *u, *u.Unit
	unit.Spec, copied.Unit = spec, &unit
	return &copied
}
