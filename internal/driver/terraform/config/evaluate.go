package config

import (
	"maps"

	"github.com/hashicorp/hcl/v2"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
	"github.com/zclconf/go-cty/cty/function"
	"github.com/zclconf/go-cty/cty/function/stdlib"
)

// A scope evaluates the expressions of one module from its variables, its locals and the workspace. Everything else is unknown.
type scope struct {
	*moduleSyntax
	// workspace is the value of terraform.workspace. each is the object each, with key and value, inside a block with for_each.
	workspace, each cty.Value
	variables       map[string]cty.Value
	// evaluated caches the local values.
	evaluated map[string]cty.Value
}

func newScope(m *moduleSyntax, workspace cty.Value, variables map[string]cty.Value) scope {
	return scope{moduleSyntax: m, workspace: workspace, each: cty.DynamicVal, variables: variables, evaluated: map[string]cty.Value{}}
}

// functions are the Terraform functions that a scope evaluates: those that commonly build the address of a state.
var functions = map[string]function.Function{
	"format": stdlib.FormatFunc, "join": stdlib.JoinFunc, "split": stdlib.SplitFunc, "lower": stdlib.LowerFunc, "upper": stdlib.UpperFunc,
	"lookup": stdlib.LookupFunc, "merge": stdlib.MergeFunc, "trimprefix": stdlib.TrimPrefixFunc, "trimsuffix": stdlib.TrimSuffixFunc,
	"toset": stdlib.MakeToFunc(cty.Set(cty.DynamicPseudoType)),
}

// evaluate returns the value of an expression. It evaluates only the variables and locals that the expression refers to.
func (s scope) evaluate(e hcl.Expression) cty.Value {
	names := map[string]cty.Value{}
	variables := map[string]cty.Value{}
	locals := map[string]cty.Value{}
	for _, traversal := range e.Variables() {
		names[traversal.RootName()] = cty.DynamicVal
		steps := stepsOf(traversal)
		if len(steps) < 2 {
			continue
		}
		switch steps[0] {
		case "var":
			variables[steps[1]] = s.variable(steps[1])
		case "local":
			locals[steps[1]] = s.local(steps[1])
		}
	}
	names["var"] = cty.ObjectVal(variables)
	names["local"] = cty.ObjectVal(locals)
	names["each"] = s.each
	names["terraform"] = cty.ObjectVal(map[string]cty.Value{"workspace": s.workspace})
	value, _ := e.Value(&hcl.EvalContext{Variables: names, Functions: functions}) // the parts that fail are unknown
	return value
}

func (s scope) variable(name string) cty.Value {
	if value, ok := s.variables[name]; ok {
		return value
	}
	if attribute := s.defaults[name]; attribute != nil {
		value, _ := attribute.Expr.Value(nil) // unknown on failure
		return value
	}
	return cty.DynamicVal
}

func (s scope) local(name string) cty.Value {
	if _, ok := s.evaluated[name]; !ok {
		s.evaluated[name] = cty.DynamicVal // ends a cycle
		if attribute := s.locals[name]; attribute != nil {
			s.evaluated[name] = s.evaluate(attribute.Expr)
		}
	}
	return s.evaluated[name]
}

// argument evaluates an argument of a block. An absent one is null.
func (s scope) argument(block hcl.Attributes, name string) cty.Value {
	if block[name] == nil {
		return cty.NullVal(cty.DynamicPseudoType)
	}
	return s.evaluate(block[name].Expr)
}

// repetitions returns a scope for each instance of a block: one per element of its for_each, or none if its count is zero or it is not
// enabled. In all other cases, including an unknown for_each, it returns s alone.
func (s scope) repetitions(block hcl.Attributes) (scopes []scope) {
	if stringOf(s.argument(block, "count")) == "0" || stringOf(s.argument(block, enabledKey)) == "false" {
		return nil
	}
	elements := s.argument(block, "for_each")
	if elements.IsNull() || !elements.IsKnown() || !elements.CanIterateElements() {
		return []scope{s}
	}
	for key, value := range elements.Elements() {
		s.each = cty.ObjectVal(map[string]cty.Value{"key": key, "value": value})
		scopes = append(scopes, s)
	}
	return scopes
}

// stringOf converts a scalar to a string. It returns "" for null, and Unknown for an unknown value or a collection.
func stringOf(value cty.Value) string {
	if value.IsNull() {
		return ""
	}
	text, err := convert.Convert(value, cty.String)
	if err != nil || !text.IsKnown() {
		return Unknown
	}
	return text.AsString()
}

// Fields returns a copy of the fields of a known map or object, and nil for any other value.
func Fields(value cty.Value) map[string]cty.Value {
	if value.IsNull() || !value.IsKnown() {
		return nil
	}
	if !value.Type().IsObjectType() && !value.Type().IsMapType() {
		return nil
	}
	found := map[string]cty.Value{}
	maps.Copy(found, value.AsValueMap())
	return found
}
