package adopt

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	states "github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A backendType describes the settings of one type of Terraform backend.
type backendType struct {
	// address lists the settings that identify a state, most specific first.
	address []string
	// required lists the settings that have neither a default nor an environment variable.
	required []string
}

func backendWith(address, required string) backendType {
	return backendType{strings.Fields(address), strings.Fields(required)}
}

var backendTypes = map[string]backendType{
	"local":      backendWith("path", "path"),
	"s3":         backendWith("key bucket", "bucket key"),
	"gcs":        backendWith("prefix bucket", "bucket"),
	"azurerm":    backendWith("key container_name storage_account_name", "storage_account_name container_name key"),
	"http":       backendWith("address", ""),
	"pg":         backendWith("schema_name table_name conn_str", ""),
	"consul":     backendWith("path address datacenter", "path"),
	"kubernetes": backendWith("secret_suffix namespace config_context", "secret_suffix"),
	"oss":        backendWith("key prefix bucket", "bucket"),
	"cos":        backendWith("key prefix bucket", "bucket"),
	"oci":        backendWith("key bucket namespace", "bucket namespace"),
	"remote":     backendWith("workspaces.name organization", "organization"),
}

// isUnknown reports whether a value has a part that cannot be computed without running Terraform or Terragrunt.
func isUnknown(value string) bool { return strings.Contains(value, config.Unknown) }

// A stateAddress identifies a Terraform state in a normal form, so that the state that one root writes can be compared with the state
// that another reads. For example, a terraform_remote_state may name an S3 state by the key "app" and the workspace "dev", or by the key
// "env:/dev/app". The normal form is the second. workspace is set only if newStateAddress does not fold it into a setting.
type stateAddress struct {
	backend, workspace string
	settings           map[string]string
}

func newStateAddress(backend string, settings map[string]string, workspace string) stateAddress {
	s := maps.Clone(settings)
	if backend == "cloud" {
		backend = "remote"
	}
	s["prefix"] = strings.Trim(s["prefix"], "/")
	switch {
	case workspace == "" || workspace == defaultWorkspace:
	case backend == "s3":
		s["key"] = states.State{Settings: s, Workspace: workspace}.S3Key()
	case backend == "azurerm":
		s["key"] += "env:" + workspace
	case backend == "local":
		s["path"] = path.Join(s["workspace_dir"], workspace, "terraform.tfstate")
	case backend == "remote":
		s["workspaces.name"] = cmp.Or(s["workspaces.name"], s["workspaces.prefix"]+workspace)
	default:
		return stateAddress{backend, workspace, s}
	}
	return stateAddress{backend, "", s}
}

// parts returns the values that identify the state, most specific first.
func (s stateAddress) parts() (values []string) {
	for _, name := range backendTypes[s.backend].address {
		values = append(values, s.settings[name])
	}
	return append(values, s.backend, s.workspace)
}

// mainPart returns the most specific value that identifies the state, such as the key of an S3 backend.
func (s stateAddress) mainPart() string { return s.parts()[0] }

// mayBe reports whether two addresses may name the same state: their most specific settings are known and equal, and no other
// setting is known to differ.
func (s stateAddress) mayBe(other stateAddress) bool {
	if len(backendTypes[s.backend].address) == 0 {
		return false
	}
	own := s.parts()
	others := other.parts()
	if own[0] != others[0] || isUnknown(own[0]) {
		return false
	}
	return slices.EqualFunc(own, others, func(x, y string) bool { return x == y || isUnknown(x) || isUnknown(y) })
}

// hasPartialBackend reports whether the root's backend block leaves out settings that -backend-config must supply.
func (r *root) hasPartialBackend() bool {
	backend := r.module.Backend
	if backend == nil || r.terragrunt != nil {
		return false
	}
	if backend.Settings["workspace_dir"] != "" || backend.Settings["workspaces.prefix"] != "" {
		return false // the workspace selects the state
	}
	kind := backendTypes[backend.Type]
	missing := func(name string) bool { return backend.Settings[name] == "" && !backend.Unknown[name] }
	return slices.ContainsFunc(kind.required, missing) || (len(kind.address) > 0 && missing(kind.address[0]))
}

// locateState sets the state address of an instance. If the state is local or its address is incomplete, it skips the instance.
func (in *instance) locateState() {
	backend := in.module.Backend
	if backend == nil || backend.Type == "inmem" {
		in.skip(askLocalState, in.home)
		return
	}
	settings := in.backendSettings()
	switch {
	case in.workspace != "":
	case in.usesWorkspaces() && len(in.environmentBackendFiles()) == 0:
		in.skip(askWorkspace, in.home)
	case in.hasJobWorkspace() && in.existing == nil:
		in.skip(askJobWorkspace, in.place(in.workspaceJob))
	case in.usesWorkspaces():
		in.remarks.Add(noteDefaultWorkspace, in.home)
	}
	missing := filter(backendTypes[backend.Type].required, func(name string) bool { return settings[name] == "" })
	if len(missing) > 0 && settings["workspace_dir"] == "" {
		in.skip(askBackend, in.place(missing...))
	}
	if len(in.questions) > 0 {
		return
	}
	in.state = newStateAddress(backend.Type, settings, in.workspace)
	file := in.state.settings["path"]
	isRelative := !filepath.IsAbs(file) && !path.IsAbs(file) && !isUnknown(file)
	if backend.Type == "local" && isRelative {
		in.skip(askLocalState, in.home)
		in.state = stateAddress{}
	}
}

// backendSettings merges the backend block, the backend files and the single settings, in that order.
func (in *instance) backendSettings() map[string]string {
	settings := maps.Clone(in.module.Backend.Settings)
	for name := range in.module.Backend.Unknown {
		settings[name] = config.Unknown
	}
	for _, file := range in.backendFiles {
		values, err := config.ReadSettings(in.tree, file)
		if err != nil {
			in.skip(askMissingFile, file)
		}
		maps.Copy(settings, values)
	}
	for _, f := range in.settings.Fields() {
		if f.Value.Kind == document.String {
			settings[f.Key] = f.Value.Str()
		}
	}
	return settings
}

// A stateIndex holds instances by the most specific setting of their state address, such as the key of an S3 backend.
type stateIndex map[string][]*instance

func indexByState(instances []*instance) stateIndex {
	index := stateIndex{}
	for _, in := range instances {
		key := in.state.mainPart()
		index[key] = append(index[key], in)
	}
	return index
}

// writersOf returns the instances whose state may be at the address.
func (index stateIndex) writersOf(address stateAddress) []*instance {
	return filter(index[address.mainPart()], func(in *instance) bool { return in.state.mayBe(address) })
}

// skipSharedStates skips all instances that have the same state: each would destroy the resources of the others.
func (s instanceSet) skipSharedStates() {
	byState := indexByState(s.instances)
	for _, in := range s.instances {
		if key := in.state.mainPart(); in.state.backend != "" && !isUnknown(key) && slices.ContainsFunc(byState[key], in.sharesState) {
			in.skip(askSharedState, in.home)
		}
	}
}

// sharesState reports whether another instance is known to have the same state.
func (in *instance) sharesState(other *instance) bool {
	s := in.state
	if in == other || !s.mayBe(other.state) || slices.ContainsFunc(append(s.parts(), other.state.parts()...), isUnknown) {
		return false
	}
	// These backends can take their server from the job's environment variables. If the settings name no server, equal addresses in
	// different environments may be different states.
	fromJob := slices.Contains([]string{"http", "pg", "consul", "kubernetes"}, s.backend) &&
		s.settings["address"]+s.settings["conn_str"]+s.settings["config_context"] == ""
	return !fromJob || in.environment == other.environment || in.root == other.root
}

const noteSecretSetting = "this backend setting looks like a secret and is kept out of Git. " +
	"Set the backend's own environment variable in the job"

// isSecretSetting reports whether a backend setting looks like a secret. Settings that address a state do not, despite their names.
func isSecretSetting(name string, value *document.Node) bool {
	return !slices.Contains([]string{"key", "workspace_key_prefix", "secret_suffix"}, name) && looksSecret(name, value)
}
