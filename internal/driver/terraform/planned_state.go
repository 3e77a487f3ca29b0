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
func (p *plan) plannedState(st state, unit spec) driver.PlannedState {
	if p.origin != fromJSON || p.changes.Outputs == 0 {
		return nil
	}
	planned := config.PlannedState{Addresses: st.addresses(), New: true}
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

// addresses returns the ways in which terraform_remote_state can name the state: by its workspace, or by the location that the
// backend derives from the workspace.
func (st state) addresses() []config.StateAddress {
	if _, known := backendTypes[st.backend]; !known {
		return nil
	}
	own := st.address()
	direct := config.StateAddress{Backend: st.backend, Workspace: "default", Settings: maps.Clone(own.Settings)}
	switch {
	case isHCP(st.backend):
		name := cmp.Or(st.settings["workspaces.name"], st.settings["workspaces.prefix"]+st.workspace)
		direct.Backend, direct.Settings = "remote", map[string][]string{"organization": own.Settings["organization"], "workspaces.name": {name}}
	case st.workspace == "":
		return []config.StateAddress{own}
	case st.backend == "s3":
		direct.Settings["key"] = spellings(path.Join(cmp.Or(st.settings["workspace_key_prefix"], "env:"), st.workspace, st.settings["key"]))
		delete(direct.Settings, "workspace_key_prefix")
	case st.backend == "azurerm":
		direct.Settings["key"] = spellings(st.settings["key"] + "env:" + st.workspace)
	case st.backend == "local":
		own.Settings = map[string][]string{"workspace_dir": spellings(st.settings["workspace_dir"])}
		direct.Settings["path"] = spellings(path.Join(st.settings["workspace_dir"], st.workspace, "terraform.tfstate"))
	default:
		return []config.StateAddress{own}
	}
	return []config.StateAddress{own, direct}
}

// address returns the settings that identify the state.
func (st state) address() config.StateAddress {
	backend := backendTypes[st.backend]
	settings := slices.Clone(backend.keys)
	if backend.jobScoped { // otherwise the keys are globally unique
		settings = append(settings, backend.server...)
	}
	if backend.prefix != "" && st.workspace != "" {
		settings = append(settings, named(backend.prefix).or("env:"))
	}
	address := config.StateAddress{Backend: st.backend, Workspace: cmp.Or(st.workspace, "default"), Settings: map[string][]string{}}
	for _, s := range settings {
		values := spellings(st.value(s), st.settings[s.names[0]])
		if st.value(s) == s.fallback {
			values = append(values, "")
		}
		address.Settings[s.names[0]] = values
	}
	return address
}

func spellings(values ...string) []string {
	for i, value := range values {
		values[i] = strings.Trim(value, "/")
	}
	return values
}
