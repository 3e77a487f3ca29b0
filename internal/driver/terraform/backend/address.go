package backend

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// Addresses returns the ways in which a terraform_remote_state data source can name the state. A state in a workspace often has two.
// For example, the S3 state with the key "app" in the workspace "dev" can be read with that key and workspace, or directly with the key
// "env:/dev/app" in the default workspace. It returns nil for an unknown type of backend.
func (st State) Addresses() []config.StateAddress {
	if _, known := backendTypes[st.Type]; !known {
		return nil
	}
	own := st.address()
	direct := config.StateAddress{Backend: st.Type, Workspace: "default", Settings: maps.Clone(own.Settings)}
	switch {
	case IsHCP(st.Type):
		name := cmp.Or(st.Settings["workspaces.name"], st.Settings["workspaces.prefix"]+st.Workspace)
		direct.Backend = "remote"
		direct.Settings = map[string][]string{"organization": own.Settings["organization"], "workspaces.name": {name}}
	case st.Workspace == "":
		return []config.StateAddress{own}
	case st.Type == "s3":
		direct.Settings["key"] = spellings(st.S3Key())
		delete(direct.Settings, "workspace_key_prefix")
	case st.Type == "azurerm":
		direct.Settings["key"] = spellings(st.Settings["key"] + "env:" + st.Workspace)
	case st.Type == "local":
		own.Settings = map[string][]string{"workspace_dir": spellings(st.Settings["workspace_dir"])}
		direct.Settings["path"] = spellings(path.Join(st.Settings["workspace_dir"], st.Workspace, "terraform.tfstate"))
	default:
		return []config.StateAddress{own}
	}
	return []config.StateAddress{own, direct}
}

// address returns the settings that identify the state.
func (st State) address() config.StateAddress {
	backend := backendTypes[st.Type]
	settings := slices.Clone(backend.keys)
	if backend.jobScoped { // otherwise the keys are globally unique
		settings = append(settings, backend.server...)
	}
	if backend.prefix != "" && st.Workspace != "" {
		settings = append(settings, named(backend.prefix).or("env:"))
	}
	address := config.StateAddress{Backend: st.Type, Workspace: cmp.Or(st.Workspace, "default"), Settings: map[string][]string{}}
	for _, s := range settings {
		values := spellings(st.value(s), st.Settings[s.names[0]])
		if st.value(s) == s.fallback {
			values = append(values, "")
		}
		address.Settings[s.names[0]] = values
	}
	return address
}

// spellings returns the accepted values of a setting, without leading and trailing slashes.
func spellings(values ...string) []string {
	for i, value := range values {
		values[i] = strings.Trim(value, "/")
	}
	return values
}
