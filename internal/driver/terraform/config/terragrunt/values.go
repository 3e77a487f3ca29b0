package terragrunt

import (
	"maps"
	"slices"

	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// fields returns a copy of the fields of a known map or object, and nil for any other value.
func fields(value cty.Value) map[string]cty.Value {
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

// field follows names into nested objects. An absent field is null, and a field of an unknown value is unknown.
func field(value cty.Value, names ...string) cty.Value {
	for _, name := range names {
		if !value.IsKnown() {
			return cty.DynamicVal
		}
		var ok bool
		if value, ok = fields(value)[name]; !ok {
			return cty.NullVal(cty.DynamicPseudoType)
		}
	}
	return value
}

func without(value cty.Value, name string) cty.Value {
	found := fields(value)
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
	merged := fields(under)
	own := fields(over)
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
