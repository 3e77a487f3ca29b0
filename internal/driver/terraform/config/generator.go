package config

import (
	"fmt"
	"strings"

	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

const (
	// unknownIndex is an expression for a number that is unknown during a plan, because timestamp() is. During an apply it would be out of
	// range as an index, so a plan that uses it cannot be applied by accident.
	unknownIndex = "length(timestamp())"
	// unknownValue is an expression whose value and type are both unknown during a plan.
	unknownValue = "[0][" + unknownIndex + "]"
)

// A generator writes the local values that Rewrite adds to a module. It keeps all data in one JSON list and refers to it by index,
// because Terraform's diagnostics may quote an expression and so print the data.
type generator struct {
	locals strings.Builder
	// data holds the JSON texts of the list, and indexes the position of each text in it.
	data    []string
	indexes map[string]int
}

// define adds a local value and returns a reference to it.
func (g *generator) define(name, expression string) string {
	name = "gitopsctr_" + strings.ReplaceAll(name, ".", "_")
	fmt.Fprintf(&g.locals, "%s = (\n%s\n)\n", name, expression)
	return "local." + name
}

var stringEscaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "$", `\u0024`, "%", `\u0025`, "\n", " ")

// file returns the Terraform file that defines the data and all local values.
func (g *generator) file() []byte {
	return fmt.Appendf(nil, "locals {\ngitopsctr_data = jsondecode(\"[%s]\")\n%s}\n", stringEscaper.Replace(strings.Join(g.data, ",")), &g.locals)
}

// literal returns an expression for a JSON value. Equal values have equal expressions.
func (g *generator) literal(n *document.Node) string {
	if n.IsNull() {
		return "null"
	}
	return g.json(string(document.CanonicalJSON(n)))
}

func (g *generator) text(s string) string { return g.literal(document.NewString(s)) }

// json adds a JSON text to the data, unless it is there already, and returns an expression that reads it.
func (g *generator) json(text string) string {
	if _, known := g.indexes[text]; !known {
		g.indexes[text] = len(g.data)
		g.data = append(g.data, text)
	}
	return fmt.Sprintf("local.gitopsctr_data[%d]", g.indexes[text])
}

// value returns an HCL expression that evaluates to v, with the same type and the same unknown parts. HCL has no syntax for a null or
// an unknown value of a given type, so these are written as expressions from which Terraform infers the type: an unknown index into a
// list that holds a sample of the type, or a condition whose unused branch is such a sample.
func (g *generator) value(v cty.Value) string {
	switch t := v.Type(); {
	case !v.IsKnown() && t.HasDynamicTypes():
		return unknownValue
	case !v.IsKnown():
		return "tolist([" + g.value(sample(t)) + "])[" + unknownIndex + "]"
	case v.IsNull() && t.HasDynamicTypes():
		return "null"
	case v.IsNull():
		return "(true ? null : " + g.value(sample(t)) + ")"
	case t == cty.String:
		return g.text(v.AsString())
	case t == cty.Number:
		return g.json(v.AsBigFloat().Text('f', -1))
	case t == cty.Bool:
		return g.literal(document.NewBool(v.True()))
	}
	return g.collection(v)
}

// collection returns an expression for a known list, set, map, tuple or object that is not null.
func (g *generator) collection(v cty.Value) string {
	t := v.Type()
	keyed := t.IsMapType() || t.IsObjectType()
	var parts []string
	for key, element := range v.Elements() {
		if keyed {
			parts = append(parts, g.field(key.AsString(), g.value(element)))
		} else {
			parts = append(parts, g.value(element))
		}
	}
	expression := tupleOf(parts)
	if keyed {
		expression = objectOf(parts)
	}
	switch {
	case !t.IsCollectionType(): // a tuple or an object needs no conversion
		return expression
	case t.HasDynamicTypes() && !v.IsWhollyKnown() && !t.IsSetType(): // the element type of this list or map is not known yet
		return expression
	case len(parts) == 0 && !t.HasDynamicTypes(): // the unused branch gives the empty collection its element type
		return "(true ? " + expression + " : " + g.value(sample(t)) + ")"
	case t.IsSetType():
		return "toset(" + expression + ")"
	case keyed:
		return "tomap(" + expression + ")"
	}
	return "tolist(" + expression + ")"
}

func (g *generator) field(key, expression string) string {
	return "(" + g.text(key) + ") = " + expression
}

func tupleOf(items []string) string   { return "[" + strings.Join(items, ", ") + "]" }
func objectOf(fields []string) string { return "{" + strings.Join(fields, ", ") + "}" }

// sample returns an arbitrary value of a type. It contains no null and no empty collection, so Terraform can infer the whole type
// from it.
func sample(t cty.Type) cty.Value {
	switch {
	case t == cty.Number:
		return cty.Zero
	case t == cty.Bool:
		return cty.False
	case t.IsListType():
		return cty.ListVal([]cty.Value{sample(t.ElementType())})
	case t.IsSetType():
		return cty.SetVal([]cty.Value{sample(t.ElementType())})
	case t.IsMapType():
		return cty.MapVal(map[string]cty.Value{"": sample(t.ElementType())})
	case t.IsObjectType():
		fields := map[string]cty.Value{}
		for name, field := range t.AttributeTypes() {
			fields[name] = sample(field)
		}
		return cty.ObjectVal(fields)
	case t.IsTupleType():
		var items []cty.Value
		for _, item := range t.TupleElementTypes() {
			items = append(items, sample(item))
		}
		return cty.TupleVal(items)
	}
	return cty.StringVal("")
}
