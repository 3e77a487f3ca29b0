package terraform

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// plannedState carries a producer's planned outputs to the plans that read its state.
type plannedState struct {
	state config.PlannedState
	// terragruntDir is the directory of a Terragrunt unit, by which dependency blocks name it, or "".
	terragruntDir string
}

// String implements driver.PlannedState.
func (plannedState) String() string { return "planned Terraform outputs" }

// plannedState returns the changes to the outputs of a state, or nil if there are none.
func (p *plan) plannedState(st backend.State, unit spec) driver.PlannedState {
	if p.origin != fromJSON || p.changes.Outputs == 0 {
		return nil
	}
	planned := config.PlannedState{Addresses: st.Addresses(), New: true}
	for _, name := range slices.Sorted(maps.Keys(p.outputs)) {
		planned.New = planned.New && p.previous[name].IsNull()
		if change := p.outputs[name]; !change.Actions.NoOp() {
			planned.Changes = append(planned.Changes, config.OutputChange{Name: name, Before: p.previous[name], Type: p.types[name],
				After: withPlaceholders(p.values[name], change.AfterUnknown), Sensitive: p.sensitive(name) || anyTrue(change.BeforeSensitive)})
		}
	}
	if unit.Terraform.Terragrunt != nil {
		return plannedState{planned, path.Join(unit.Source.Path, unit.Terraform.Terragrunt.Unit)}
	}
	return plannedState{state: planned}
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

// readOutputTypes reads the types in planned_values.
func (p *plan) readOutputTypes(a *jsonReader) error {
	return a.object("planned_values", func(key string) error {
		if key != "outputs" {
			return a.skip(key, nil)
		}
		return a.object(key, func(name string) error {
			return a.object("outputs."+name, func(key string) error {
				if key != "type" {
					return a.skip("outputs."+name, nil)
				}
				raw := p.types[name]
				err := a.Decode(&raw)
				p.types[name] = raw
				return err
			})
		})
	})
}
