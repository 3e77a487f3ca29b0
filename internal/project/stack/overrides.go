package stack

import (
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// An override applies a Stack's JSON merge patch to one of its Units (RFC 7386; docs/spec/stacks.md).
type override struct {
	unit     *Unit
	file     string
	warnings *errorList
}

func overridePointer(unit string) string { return "/spec/overrides/" + document.PointerToken(unit) }

// override expands the expressions in the Stack's override of a Unit, and merges the result into the Unit's spec.
func (e Expansion) override(u *Unit, v *values, warnings *errorList) {
	patch := e.Overrides.Get(u.Name)
	if patch == nil {
		return
	}
	s := substitution{values: v, file: e.File, spec: overridePointer(u.Name)}
	u.Spec = override{u, e.File, warnings}.merge("", u.Spec, s.node(s.spec, patch), u.Spec)
}

// merge returns target with patch merged into it. at is the JSON Pointer of target below the Unit's spec, and target is nil if the
// template has no value there. nearest is the closest enclosing node of the template. New values get its line and column, because
// errors about a Unit point into the template's file.
func (o override) merge(at string, target, patch, nearest *document.Node) *document.Node {
	if target != nil {
		nearest = target
	}
	if patch.Kind != document.Map {
		o.record(at, patch, false)
		return patch.PlacedAt(nearest.Line, nearest.Column)
	}
	merged := target
	if replacesTarget(target, patch) {
		o.record(at, patch, false)
		merged = document.NewMap().PlacedAt(nearest.Line, nearest.Column)
	}
	for _, f := range patch.Fields() {
		below := at + "/" + document.PointerToken(f.Key)
		switch {
		case !f.Value.IsNull():
			merged = merged.With(f.Key, o.merge(below, merged.Get(f.Key), f.Value, nearest))
		case target.Has(f.Key):
			o.record(at, f.Value, true)
			merged = merged.Without(f.Key)
		default:
			o.warnings.add(f.Value, overridePointer(o.unit.Name)+below,
				fmt.Sprintf("removes nothing: the template does not set %.80q here", f.Key), "correct the name, or remove it")
		}
	}
	return merged
}

// replacesTarget reports whether a patch that is a mapping replaces the target instead of being merged into it.
func replacesTarget(target, patch *document.Node) bool {
	if target == nil || target.Kind != document.Map {
		return true
	}
	// Merging a reference with other keys could only give an invalid reference.
	return len(patch.Fields()) > 0 && referenceKey(target) != referenceKey(patch)
}

// record notes that the value at a JSON Pointer comes from the override, so that errors about the value can name it.
func (o override) record(at string, patch *document.Node, removal bool) {
	origin := resource.Origin{Pointer: UnitTemplate(o.unit.Name) + "/spec" + at, Text: "the override at " + position(o.file, patch), Shallow: removal}
	if !removal {
		o.unit.origins = slices.DeleteFunc(o.unit.origins, func(replaced resource.Origin) bool { return replaced.Pointer == origin.Pointer })
	}
	o.unit.origins = append(o.unit.origins, origin)
}

// referenceKey returns the key that makes a mapping a reference, or "".
func referenceKey(n *document.Node) string {
	i := slices.IndexFunc(n.Fields(), func(f document.Field) bool { return shape.IsReferenceKey(f.Key) && !f.Value.IsNull() })
	if i < 0 {
		return ""
	}
	return n.Fields()[i].Key
}

// checkOverrides refuses overrides of unknown Units, and warns about those of Units that are not selected.
func (e Expansion) checkOverrides(selected map[string]bool, errs, warnings *errorList) {
	for _, f := range e.Overrides.Fields() {
		switch at := overridePointer(f.Key); {
		case !e.Template.UnitTemplates.Has(f.Key):
			errs.in(e.File, f.Value, at, fmt.Sprintf("StackTemplate %s has no Unit %q", e.Template.Name, f.Key), "correct the name")
		case selected != nil && !selected[f.Key]:
			warnings.add(f.Value, at, fmt.Sprintf("has no effect: spec.units does not select %q", f.Key), "select the Unit, or remove its override")
		}
	}
}

// OverridesSource reports whether an override of a Stack's spec sets a source, which needs a source context.
func OverridesSource(spec *document.Node) bool {
	return slices.ContainsFunc(spec.Get("overrides").Fields(), func(f document.Field) bool { return !f.Value.Get("source").IsNull() })
}
