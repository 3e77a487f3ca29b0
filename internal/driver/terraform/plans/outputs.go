package plans

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// KnowsOutputs reports whether the plan has the final values of the observed and of all sensitive outputs, so that the driver need not
// run "terraform output" after the apply. A planned value that is wholly known is final: the tool stores it without evaluating it
// again, even if a provider returns something else.
func (p *Plan) KnowsOutputs(observe []string) bool {
	if p.Origin == FromState {
		return true
	}
	if p.Origin != FromJSON || p.Partial != "" { // a partial apply leaves some outputs as they were
		return false
	}
	known := func(name string) bool { return p.outputs[name] != nil && !anyTrue(p.outputs[name].AfterUnknown) }
	for name := range p.Declared {
		if p.Sensitive(name) && !known(name) { // its value must still be learned, to be redacted
			return false
		}
	}
	size := 0
	for _, name := range observe {
		if !known(name) || p.Values[name].IsNull() {
			return false
		}
		size += len(document.CanonicalJSON(p.Values[name]))
	}
	return size <= MaxObserved
}

// PlannedOutput returns the value of an output after the apply, with placeholders for its unknown parts, or nil.
func (p *Plan) PlannedOutput(name string) *document.Node {
	if change := p.outputs[name]; change != nil {
		return withPlaceholders(p.Values[name], change.AfterUnknown)
	}
	return nil
}

// KeepOutput records the current value of an output that the plan does not change.
func (p *Plan) KeepOutput(name string, value *document.Node, sensitive bool) {
	p.outputs[name] = &tfjson.Change{Actions: tfjson.Actions{tfjson.ActionNoop}, AfterSensitive: sensitive}
	p.Values[name] = value
}

// PlannedState returns the changes to the outputs, for Units that read this state.
func (p *Plan) PlannedState(addresses []config.StateAddress) config.PlannedState {
	planned := config.PlannedState{Addresses: addresses, New: true}
	for _, name := range slices.Sorted(maps.Keys(p.outputs)) {
		planned.New = planned.New && p.previous[name].IsNull()
		if change := p.outputs[name]; !change.Actions.NoOp() {
			planned.Changes = append(planned.Changes, config.OutputChange{Name: name, Before: p.previous[name], Type: p.types[name],
				After: p.PlannedOutput(name), Sensitive: p.Sensitive(name) || anyTrue(change.BeforeSensitive)})
		}
	}
	return planned
}

// withPlaceholders combines the fields after and after_unknown of a change.
func withPlaceholders(value *document.Node, unknown any) *document.Node {
	if !anyTrue(unknown) {
		return cmp.Or(value, document.NewNull())
	}
	switch mask := unknown.(type) {
	case map[string]any:
		object := document.NewMap(value.Fields()...)
		for key, below := range mask {
			object = object.With(key, withPlaceholders(value.Get(key), below))
		}
		byKey := func(a, b document.Field) int { return strings.Compare(a.Key, b.Key) }
		return document.NewMap(slices.SortedFunc(slices.Values(object.Fields()), byKey)...)
	case []any:
		if len(mask) == len(value.Items()) {
			list := document.NewList()
			for i, item := range value.Items() {
				list.Append(withPlaceholders(item, mask[i]))
			}
			return list
		}
	}
	return document.NewString(expression.Placeholder)
}
