package config

import (
	"fmt"
	"slices"

	"github.com/zclconf/go-cty/cty"
	ctyjson "github.com/zclconf/go-cty/cty/json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// An outputPatch generates the HCL expression for the planned value of one output of a remote state, for Rewrite. The expression reads
// the unchanged parts of the output from the stored state, which preserves their types. The changed parts of a sensitive output become
// unknown, so that no secret is written into the generated code.
type outputPatch struct {
	g                      *generator
	sensitive, showUnknown bool
}

// output returns the expression for the planned value of an output.
func (p outputPatch) output(c OutputChange) string {
	if value, ok := c.knownValue(); ok {
		return p.g.value(value)
	}
	return p.part(c.Before, c.After, "d.outputs["+p.g.text(c.Name)+"]")
}

// knownValue returns After with its exact type. It returns false if the value is sensitive or partly unknown, or if it has no type
// that fits.
func (c OutputChange) knownValue() (cty.Value, bool) {
	t, err := ctyjson.UnmarshalType(c.Type)
	if err != nil || c.Sensitive || len(expression.Placeholders(c.After)) > 0 {
		return cty.NilVal, false
	}
	value, err := ctyjson.Unmarshal(document.CanonicalJSON(c.After), t)
	if err != nil {
		return cty.NilVal, false
	}
	return value, true
}

// part returns the expression for a part of an output that changes from before to after. stored is the expression that reads that
// part from the current state.
func (p outputPatch) part(before, after *document.Node, stored string) string {
	sameKey := func(a, b document.Field) bool { return a.Key == b.Key }
	sameKeys := after.Kind == document.Map && slices.EqualFunc(before.Fields(), after.Fields(), sameKey)
	unknown := after.Str() == expression.Placeholder || (p.sensitive && !sameKeys)
	unchanged := before != nil && document.Equal(before, after)
	usesLastValue := unknown && !p.showUnknown && !before.IsNull()
	keep := unchanged || usesLastValue
	var parts []string
	switch {
	case keep && p.sensitive:
		// The tool also evaluates this for data sources of other states, which lack the output.
		return "try(" + stored + ", null)"
	case keep:
		// stored also fails for an element of a set, which has no index. The literal then supplies the value.
		return "try(" + stored + ", " + p.g.literal(before) + ")"
	case unknown && p.sensitive:
		return "sensitive(" + unknownValue + ")"
	case after.Kind == document.Map:
		for _, f := range after.Fields() {
			parts = append(parts, p.g.field(f.Key, p.part(before.Get(f.Key), f.Value, stored+"["+p.g.text(f.Key)+"]")))
		}
		return objectOf(parts)
	case after.Kind == document.List:
		old := slices.Concat(before.Items(), make([]*document.Node, len(after.Items())))
		for i, item := range after.Items() {
			parts = append(parts, p.part(old[i], item, fmt.Sprintf("%s[%d]", stored, i)))
		}
		return tupleOf(parts)
	}
	return p.g.value(valueOf(after))
}
