package builder

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// withSpelling turns unquoted numbers into the strings that their author wrote, in the fields that a tool receives as text. A version
// 1.10 would otherwise arrive as 1.1. A number that state already has is kept (see resource.AsWritten).
//
// It covers direct Units and inline templates; the expansion of a Stack does the same for parameters and overrides. Only the first
// state counts.
func (docs *Documents) withSpelling(state *observed.State) *Documents {
	if docs.spelled {
		return docs
	}
	next := docs.WithTemplates(slices.Clone(docs.Templates))
	next.spelled = true
	next.Units = asWritten(docs.Units, state)
	next.Declarations = asWritten(docs.Declarations, state)
	roots, _ := state.Roots.All() // the build reports an unreadable root
	for i, t := range docs.Templates {
		next.Templates[i] = t.AsWritten(roots.Template(t.Name))
	}
	return next
}

// asWritten returns a copy of some declarations with the spelling of the direct Units.
func asWritten(declarations []desired.Declaration, state *observed.State) []desired.Declaration {
	declarations = slices.Clone(declarations)
	for i, d := range declarations {
		if d.Unit == nil || d.Owner != nil {
			continue
		}
		var current *document.Node
		if u := state.Unit(d.Name()); u != nil {
			current = u.Spec
		}
		spelled := *d.Unit
		spelled.Spec = resource.AsWritten(d.Kind(), d.Unit.Spec, current)
		declarations[i].Unit = &spelled
	}
	return declarations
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
