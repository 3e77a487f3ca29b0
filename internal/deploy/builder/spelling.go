package builder

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// keepSpelling turns unquoted numbers into the strings that their author wrote, in the fields that a tool receives as text. A version
// 1.10 would otherwise arrive as 1.1. A number that state already has is kept (see resource.AsWritten).
//
// It covers direct Units and inline templates; the expansion of a Stack does the same for parameters and overrides. Only the first call
// has an effect.
func (docs *Documents) keepSpelling(state *observed.State) {
	if docs.spelled {
		return
	}
	docs.spelled = true
	for _, d := range docs.Units {
		var current *document.Node
		if u := state.Unit(d.Name()); u != nil {
			current = u.Spec
		}
		if d.Unit != nil {
			d.Unit.Spec = resource.AsWritten(d.Kind(), d.Unit.Spec, current)
		}
	}
	roots, _ := state.Roots.All() // the build reports an unreadable root
	for i, t := range docs.Templates {
		docs.Templates[i] = t.AsWritten(roots.Template(t.Name))
	}
}

// specs returns the authored specs of the declarations.
func (docs *Documents) specs() (specs []*document.Node) {
	for _, d := range docs.Declarations {
		if d.Unit != nil {
			specs = append(specs, d.Unit.Spec)
		}
	}
	return specs
}
