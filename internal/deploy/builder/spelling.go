package builder

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// keepSpelling applies resource.AsWritten to the direct Units and the text of inline templates. The expansion of a Stack does the
// same for parameters and overrides. Only the first call has an effect.
func (in *Documents) keepSpelling(state *observed.State) {
	if in.spelled {
		return
	}
	in.spelled = true
	for _, d := range in.Units {
		var current *document.Node
		if u := state.Unit(d.Name()); u != nil {
			current = u.Spec
		}
		if d.Unit != nil {
			d.Unit.Spec = resource.AsWritten(d.Kind(), d.Unit.Spec, current)
		}
	}
	roots, _ := state.Roots.All() // the build reports an unreadable root
	for i, t := range in.Templates {
		in.Templates[i] = t.AsWritten(roots["StackTemplate "+t.Name])
	}
}

// specs returns the authored specs of the declarations.
func (in *Documents) specs() (specs []*document.Node) {
	for _, d := range in.Declarations {
		if d.Unit != nil {
			specs = append(specs, d.Unit.Spec)
		}
	}
	return specs
}
