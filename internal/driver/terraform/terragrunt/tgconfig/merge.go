package tgconfig

import (
	"slices"

	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// merged returns the configuration with its autoinclude and then its includes merged in, which is Terragrunt's order.
func (f *file) merged() cty.Value {
	result := f.value
	if len(config.Fields(f.autoinclude)) > 0 {
		result = inherit(f.autoinclude, result, "shallow")
	}
	for _, included := range slices.Backward(f.includes) {
		if included.strategy != "no_merge" {
			result = inherit(result, included.value, included.strategy)
		}
	}
	return result
}

// inherit merges an included configuration into a configuration, whose own settings win. strategy is the merge_strategy.
func inherit(configuration, included cty.Value, strategy string) cty.Value {
	depth := 1 // a shallow merge replaces an input or a dependency block as a whole
	if strategy == "deep" {
		depth = 2
	}
	values := config.Fields(configuration)
	for name, inherited := range config.Fields(without(included, "locals")) {
		switch own, ok := values[name]; {
		case name == "skip":
			continue // not inherited: a root file sets it to keep itself out of run --all
		case !ok:
			values[name] = inherited
		case name == "dependencies":
			paths := append(items(field(inherited, "paths")), items(field(own, "paths"))...)
			values[name] = cty.ObjectVal(map[string]cty.Value{"paths": cty.TupleVal(paths)})
		case name == "inputs", name == "dependency":
			values[name] = overlay(inherited, own, depth)
		case name == "terraform":
			values[name] = overlay(inherited, own, 2)
		case name == "generate", name == "unit", name == "stack":
			values[name] = overlay(inherited, own, 1)
		}
	}
	return cty.ObjectVal(values)
}
