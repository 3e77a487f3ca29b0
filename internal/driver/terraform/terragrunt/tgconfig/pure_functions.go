package tgconfig

import (
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2/ext/customdecode"
	"github.com/hashicorp/hcl/v2/ext/tryfunc"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/function"
	"github.com/zclconf/go-cty/cty/function/stdlib"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// pureFunctions are the Terraform functions that commonly build paths and the addresses of states.
var pureFunctions = map[string]function.Function{
	"chomp": stdlib.ChompFunc, "coalesce": stdlib.CoalesceFunc, "compact": stdlib.CompactFunc, "concat": stdlib.ConcatFunc,
	"contains": stdlib.ContainsFunc, "distinct": stdlib.DistinctFunc, "element": stdlib.ElementFunc, "flatten": stdlib.FlattenFunc,
	"format": stdlib.FormatFunc, "formatlist": stdlib.FormatListFunc, "join": stdlib.JoinFunc, "jsondecode": stdlib.JSONDecodeFunc,
	"jsonencode": stdlib.JSONEncodeFunc, "keys": stdlib.KeysFunc, "lower": stdlib.LowerFunc, "merge": stdlib.MergeFunc,
	"range": stdlib.RangeFunc, "regex": stdlib.RegexFunc, "regexall": stdlib.RegexAllFunc, "reverse": stdlib.ReverseListFunc,
	"slice": stdlib.SliceFunc, "sort": stdlib.SortFunc, "split": stdlib.SplitFunc, "substr": stdlib.SubstrFunc, "trim": stdlib.TrimFunc,
	"trimprefix": stdlib.TrimPrefixFunc, "trimspace": stdlib.TrimSpaceFunc, "trimsuffix": stdlib.TrimSuffixFunc, "upper": stdlib.UpperFunc,
	"values": stdlib.ValuesFunc, "zipmap": stdlib.ZipmapFunc, "can": tryfunc.CanFunc, "try": try,
	"tobool": stdlib.MakeToFunc(cty.Bool), "tonumber": stdlib.MakeToFunc(cty.Number), "tostring": stdlib.MakeToFunc(cty.String),
	"tolist": stdlib.MakeToFunc(cty.List(cty.DynamicPseudoType)), "toset": stdlib.MakeToFunc(cty.Set(cty.DynamicPseudoType)),

	"basename":    ofStrings(1, func(s []string) cty.Value { return cty.StringVal(path.Base(s[0])) }),
	"dirname":     ofStrings(1, func(s []string) cty.Value { return cty.StringVal(path.Dir(s[0])) }),
	"startswith":  ofStrings(2, func(s []string) cty.Value { return cty.BoolVal(strings.HasPrefix(s[0], s[1])) }),
	"endswith":    ofStrings(2, func(s []string) cty.Value { return cty.BoolVal(strings.HasSuffix(s[0], s[1])) }),
	"strcontains": ofStrings(2, func(s []string) cty.Value { return cty.BoolVal(strings.Contains(s[0], s[1])) }),
	"replace":     ofStrings(3, replace),
	"yamldecode":  ofStrings(1, yamlDecode),
	"index":       implementation(index).function(),
	"length":      implementation(length).function(),
	"lookup":      implementation(lookup).function(),
}

// try implements the function try. If an expression has unknown parts, Terraform's version makes the whole result unknown. This one
// returns the value as it is, which keeps the known parts.
var try = function.New(&function.Spec{
	VarParam: &function.Parameter{Type: customdecode.ExpressionClosureType},
	Type:     function.StaticReturnType(cty.DynamicPseudoType),
	Impl: func(arguments []cty.Value, _ cty.Type) (cty.Value, error) {
		for _, argument := range arguments {
			if value, diagnostics := customdecode.ExpressionClosureFromVal(argument).Value(); !diagnostics.HasErrors() {
				return value, nil
			}
		}
		return cty.NilVal, errors.New("no expression succeeded")
	},
})

// ofStrings returns a function that takes count strings.
func ofStrings(count int, compute func([]string) cty.Value) function.Function {
	return function.New(&function.Spec{
		Params: slices.Repeat([]function.Parameter{{Type: cty.String}}, count),
		Type:   function.StaticReturnType(cty.DynamicPseudoType),
		Impl: func(arguments []cty.Value, _ cty.Type) (cty.Value, error) {
			texts := make([]string, count)
			for i, argument := range arguments {
				texts[i] = argument.AsString()
			}
			return compute(texts), nil
		},
	})
}

// replace implements Terraform's replace, which treats a search string between slashes as a regular expression.
func replace(arguments []string) cty.Value {
	subject, search, replacement := arguments[0], arguments[1], arguments[2]
	inSlashes := len(search) >= 2 && search[0] == '/' && strings.HasSuffix(search, "/")
	if !inSlashes || strings.HasPrefix(search, top) {
		return cty.StringVal(strings.ReplaceAll(subject, search, replacement))
	}
	value, err := stdlib.RegexReplace(cty.StringVal(subject), cty.StringVal(search[1:len(search)-1]), cty.StringVal(replacement))
	if err != nil {
		return cty.DynamicVal
	}
	return value
}

func yamlDecode(s []string) cty.Value {
	data, err := yaml.YAMLToJSON([]byte(s[0]))
	if err != nil {
		return cty.DynamicVal
	}
	value, err := stdlib.JSONDecode(cty.StringVal(string(data)))
	if err != nil {
		return cty.DynamicVal
	}
	return value
}

// The functions below panic with too few arguments, which cty returns as an error.

func index(arguments []cty.Value) (cty.Value, error) {
	if !arguments[0].IsWhollyKnown() || !arguments[1].IsWhollyKnown() {
		return cty.DynamicVal, nil
	}
	if i := slices.IndexFunc(items(arguments[0]), arguments[1].RawEquals); i >= 0 {
		return cty.NumberIntVal(int64(i)), nil
	}
	return cty.NilVal, errors.New("item not found")
}

func length(arguments []cty.Value) (cty.Value, error) {
	switch value := arguments[0]; {
	case !value.IsKnown():
		return cty.UnknownVal(cty.Number), nil
	case value.Type() == cty.String:
		return stdlib.Strlen(value)
	default:
		return cty.NumberIntVal(int64(value.LengthInt())), nil
	}
}

func lookup(arguments []cty.Value) (cty.Value, error) {
	if !arguments[0].IsKnown() || isUnknown(text(arguments[1])) {
		return cty.DynamicVal, nil
	}
	if value, ok := config.Fields(arguments[0])[text(arguments[1])]; ok {
		return value, nil
	}
	return arguments[2], nil
}
