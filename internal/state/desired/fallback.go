package desired

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// TeardownFallback returns a marked Unit with its source at another revision, for a teardown whose pinned source is broken,
// or nil if there is no other source. The first candidate that declares the Unit again supplies its path and variables.
func TeardownFallback(state *observed.State, u *observed.Unit, revision string, candidates ...*Candidate) *observed.Unit {
	pinned := u.Source()
	if pinned == nil || revision == "" || revision == pinned.Revision || state.Roots.SourceRepository(u) != "." {
		return nil
	}
	current, spec := *pinned, u.Spec
	current.Revision = revision
	for _, candidate := range candidates {
		d, _ := candidate.Decision(u.Name)
		if next := d.Declaration; next != nil && next.Unit != nil && next.Kind() == u.Kind && next.Unit.Source() != nil {
			current.Path = next.Unit.Source().Path
			if d.Next != nil {
				spec = resource.TeardownSpec(u.Unit, d.Next)
			}
			break
		}
	}
	copied, unit := *u, *u.Unit
	unit.Spec, copied.Unit = spec.With("source", current.Node()), &unit
	return &copied
}
