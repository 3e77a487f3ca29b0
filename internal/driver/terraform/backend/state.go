// Package backend locates Terraform states: by prediction from the source, or from the metadata of an initialized module. It knows
// which settings of each backend identify a state, and runs no tool.
package backend

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A State is the location of a Terraform state: a backend, its effective settings and a workspace.
type State struct {
	Type     string
	Settings map[string]string
	// Workspace is "" for the default one.
	Workspace string
	// ambient holds the values that came from the job's environment variables instead of the source or the Unit. Other jobs may have other
	// values.
	ambient []string
	// explicit reports that the root module has a backend block: without one Terraform ignores all settings.
	explicit bool
	// env is the tool's environment, and own the part of it that the Unit's document sets.
	env, own []string
}

// lookup returns an environment variable. Unless the Unit sets it, the value is noted as ambient.
func (st *State) lookup(name string) string {
	value, _ := driver.Lookup(st.env, name)
	if _, own := driver.Lookup(st.own, name); value != "" && !own {
		st.ambient = append(st.ambient, value)
	}
	return value
}

// An Init describes how a root module will be initialized.
type Init struct {
	Tree fs.FS
	Dir  string
	// Config holds the values of -backend-config.
	Config []string
	// Job is the job's environment, and Own the variables that the Unit sets.
	Job, Own []string
}

// Predict returns the state that a backend block, which may be nil, will select. It returns false if a setting is unknown.
func Predict(b *config.Backend, in Init) (State, bool) {
	st := State{Type: "local", Settings: map[string]string{}, env: slices.Concat(in.Job, in.Own), own: in.Own}
	st.Workspace = st.lookup("TF_WORKSPACE")
	if st.Workspace == "default" {
		st.Workspace = ""
	}
	if b == nil {
		return st, true
	}
	st.Type = b.Type
	st.explicit = true
	unknown := maps.Clone(b.Unknown)
	maps.Copy(st.Settings, b.Settings)
	fromEnvironment := initArguments(st.env)
	for i, entry := range slices.Concat(fromEnvironment, in.Config) {
		given := map[string]string{}
		if name, value, isSetting := strings.Cut(entry, "="); isSetting {
			given[name] = value
		} else {
			var err error
			if given, err = config.ReadSettings(in.Tree, path.Join(in.Dir, entry)); err != nil || filepath.IsAbs(entry) {
				return st, false
			}
		}
		for name, value := range given {
			st.Settings[name] = value
			delete(unknown, name)
			if i < len(fromEnvironment) && !slices.Contains(initArguments(in.Own), entry) {
				st.ambient = append(st.ambient, value)
			}
		}
	}
	return st, len(unknown) == 0
}

// initArguments returns the values of the -backend-config flags in TF_CLI_ARGS_init and TF_CLI_ARGS.
func initArguments(env []string) []string {
	var out []string
	for _, name := range []string{"TF_CLI_ARGS_init", "TF_CLI_ARGS"} {
		value, _ := driver.Lookup(env, name)
		words := strings.Fields(value)
		for i, word := range words {
			flag, setting, joined := strings.Cut(word, "=")
			if flag != "-backend-config" && flag != "--backend-config" {
				continue
			}
			if !joined && i+1 < len(words) {
				setting = words[i+1]
			}
			out = append(out, strings.Trim(setting, `"'`))
		}
	}
	return out
}

// Read returns the state that init selected, from its metadata in dataDir. Unlike a prediction, the result is authoritative.
func Read(dataDir string, env []string) (State, error) {
	st := State{Type: "local", Settings: map[string]string{}, env: env}
	if st.Workspace, _ = driver.Lookup(env, "TF_WORKSPACE"); st.Workspace == "" {
		if data, err := os.ReadFile(filepath.Join(dataDir, "environment")); err == nil {
			st.Workspace = strings.TrimSpace(string(data))
		}
	} else {
		st.ambient = append(st.ambient, st.Workspace)
	}
	if st.Workspace == "default" {
		st.Workspace = ""
	}
	data, err := os.ReadFile(filepath.Join(dataDir, "terraform.tfstate"))
	if errors.Is(err, os.ErrNotExist) {
		return st, nil // no backend block
	}
	if err != nil {
		return st, err
	}
	var written struct {
		Backend *struct {
			Type   string         `json:"type"`
			Config map[string]any `json:"config"`
		} `json:"backend"`
	}
	if err := json.Unmarshal(data, &written); err != nil {
		return st, err
	}
	if written.Backend != nil {
		st.Type = written.Backend.Type
		st.explicit = true
		for name, value := range written.Backend.Config {
			flattenJSON(name, value, st.Settings)
		}
	}
	return st, nil
}

// flattenJSON stores the scalars of a decoded value under dotted names, such as "workspaces.name".
func flattenJSON(name string, value any, into map[string]string) {
	switch v := value.(type) {
	case nil:
	case map[string]any:
		for key, below := range v {
			flattenJSON(name+"."+key, below, into)
		}
	case []any:
		for i, below := range v {
			if _, block := below.(map[string]any); block {
				flattenJSON(name, below, into)
				continue
			}
			flattenJSON(fmt.Sprintf("%s.%d", name, i), below, into)
		}
	default:
		into[name] = fmt.Sprint(v)
	}
}

// EphemeralReason returns the reason why the state would be deleted with the checkout, or "". Workspaces other than the default one
// use workspace_dir instead of path.
func (st State) EphemeralReason() string {
	switch {
	case st.Type == "inmem":
		return `backend "inmem" keeps the state in memory`
	case st.Type != "local":
		return ""
	case !st.explicit:
		return "the root module has no backend block, so Terraform keeps the state in its working directory"
	}
	setting := "path"
	if st.Workspace != "" {
		setting = "workspace_dir"
	}
	value := st.Settings[setting]
	switch {
	case filepath.IsAbs(value):
		return ""
	case value == "":
		return fmt.Sprintf("backend \"local\" has no %s, so the state is in the working directory", setting)
	}
	return fmt.Sprintf("backend \"local\" has the relative %s %q, which is below the working directory", setting, value)
}

// LocalFile returns the path of a state of the backend "local", or "".
func (st State) LocalFile() string {
	switch {
	case st.Type != "local":
		return ""
	case st.Workspace != "":
		return filepath.Join(st.Settings["workspace_dir"], st.Workspace, "terraform.tfstate")
	}
	return st.Settings["path"]
}

// InCheckoutReason returns a description of the problem if a local state has an absolute path inside the checkout, or "". Terragrunt's
// functions return such paths.
func (st State) InCheckoutReason(checkout string) string {
	setting := "path"
	if st.Workspace != "" {
		setting = "workspace_dir"
	}
	below, err := filepath.Rel(platform.RealPath(checkout), platform.RealPath(st.Settings[setting]))
	if st.Type != "local" || err != nil || !filepath.IsLocal(below) {
		return ""
	}
	return fmt.Sprintf("backend \"local\" has the %s %s in the checkout of the repository", setting, filepath.ToSlash(below))
}
