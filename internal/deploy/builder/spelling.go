package builder

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// keepSpelling turns the numbers that a tool receives as text into the strings that their author wrote, where the two differ: 1.10
// would arrive as 1.1. A number that is already desired stays, so that an upgrade deploys nothing. Only the first call has an effect.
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
			d.Unit.Spec = asWritten(d.Kind(), d.Unit.Spec, current)
		}
	}
	roots, _ := state.Roots.All() // the build reports an unreadable root
	for i, t := range in.Templates {
		var current *document.Node
		for _, root := range roots {
			if root.Kind == "StackTemplate" && root.Name == t.Name {
				current = root.Spec.Get("unitTemplates")
			}
		}
		for _, f := range t.Spec.Get("unitTemplates").Fields() {
			authored := f.Value.Get("spec")
			if spec := asWritten(f.Value.Get("kind").Str(), authored, current.Path(f.Key, "spec")); spec != authored {
				in.Templates[i].Spec = in.Templates[i].Spec.WithAt("/unitTemplates/"+document.PointerToken(f.Key)+"/spec", spec)
			}
		}
	}
}

// asWritten applies keepSpelling to one spec. current is its desired version, or nil.
func asWritten(kindName string, spec, current *document.Node) *document.Node {
	kind, _ := resource.UnitKindOf(kindName)
	if kind.TextValues == "" {
		return spec
	}
	for _, scalar := range document.LossyScalars(spec) {
		name, below := strings.CutPrefix(scalar.Pointer, kind.TextValues+"/")
		changed := scalar.Value.Kind != document.Bool && string(document.CanonicalJSON(scalar.Value)) != scalar.Literal
		if below && !strings.Contains(name, "/") && changed && !hasValue(current, scalar) {
			spec = spec.WithAt(scalar.Pointer, document.NewString(scalar.Literal).PlacedAt(scalar.Value.Line, scalar.Value.Column))
		}
	}
	return spec
}
