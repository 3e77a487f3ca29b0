package tgconfig

import (
	"maps"
	"slices"

	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// field follows names into nested objects. An absent field is null, and a field of an unknown value is unknown.
func field(value cty.Value, names ...string) cty.Value {
	for _, name := range names {
		if !value.IsKnown() {
			return cty.DynamicVal
		}
		var ok bool
		if value, ok = config.Fields(value)[name]; !ok {
			return cty.NullVal(cty.DynamicPseudoType)
		}
	}
	return value
}

func without(value cty.Value, name string) cty.Value {
	found := config.Fields(value)
	delete(found, name)
	return cty.ObjectVal(found)
}

// items returns the elements of a collection. An unknown value has one unknown element.
func items(value cty.Value) []cty.Value {
	switch {
	case !value.IsKnown():
		return []cty.Value{cty.DynamicVal}
	case value.IsNull() || !value.CanIterateElements():
		return nil
	}
	return value.AsValueSlice()
}

// text converts a value to a string. It returns "" for null, and puts config.Unknown in place of the part that is not known.
func text(value cty.Value) string {
	if value.IsNull() {
		return ""
	}
	converted, err := convert.Convert(value, cty.String)
	switch {
	case err != nil:
		return config.Unknown
	case !converted.IsKnown():
		return converted.Range().StringPrefix() + config.Unknown
	}
	return converted.AsString()
}

// overlay merges two objects to the given depth. Where both have a field, over wins.
func overlay(under, over cty.Value, depth int) cty.Value {
	merged := config.Fields(under)
	own := config.Fields(over)
	if depth == 0 || merged == nil || own == nil {
		return over
	}
	for name, value := range own {
		if inherited, ok := merged[name]; ok {
			value = overlay(inherited, value, depth-1)
		}
		merged[name] = value
	}
	return cty.ObjectVal(merged)
}

func keys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
