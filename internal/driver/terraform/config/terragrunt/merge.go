package terragrunt

import (
	"slices"

	"github.com/zclconf/go-cty/cty"
)

// merged returns the configuration with its includes merged in.
func (f *file) merged() cty.Value {
	result := f.value
	for _, included := range slices.Backward(f.includes) {
		if included.strategy != "no_merge" {
			result = inherit(result, included.value, included.strategy)
		}
	}
	if len(fields(f.autoinclude)) > 0 {
		result = inherit(f.autoinclude, result, "deep")
	}
	return result
}

// inherit merges an included configuration into a configuration, whose own settings win. strategy is the merge_strategy.
func inherit(configuration, included cty.Value, strategy string) cty.Value {
	values := fields(configuration)
	for name, inherited := range fields(without(included, "locals")) {
		switch own, ok := values[name]; {
		case name == "skip":
			continue // not inherited: a root file sets it to keep itself out of run --all
		case !ok:
			values[name] = inherited
		case name == "dependencies":
			paths := append(items(field(inherited, "paths")), items(field(own, "paths"))...)
			values[name] = cty.ObjectVal(map[string]cty.Value{"paths": cty.TupleVal(paths)})
		case name == "terraform", name == "dependency", name == "inputs" && strategy == "deep":
			values[name] = overlay(inherited, own, 2)
		case name == "inputs", name == "generate", name == "unit", name == "stack":
			values[name] = overlay(inherited, own, 1)
		}
	}
	return cty.ObjectVal(values)
}
