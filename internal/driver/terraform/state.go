package terraform

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A state is where a Unit's Terraform state is: the backend with its effective settings, and the workspace in it.
type state struct {
	backend  string // its type
	settings map[string]string
	// workspace is "" for the default one.
	workspace string
	// ambient are the values that came from the environment of this process.
	ambient []string
	// explicit tells that the root module has a backend block: without one Terraform ignores all settings.
	explicit bool
	// env is the tool's environment, and own the part of it that the Unit's document sets.
	env, own []string
}

// lookup returns an environment variable. Unless the Unit sets it, the value is noted as ambient.
func (st *state) lookup(name string) string {
	value, _ := driver.Lookup(st.env, name)
	if _, own := driver.Lookup(st.own, name); value != "" && !own {
		st.ambient = append(st.ambient, value)
	}
	return value
}

// unitEnvironment returns the variables that a Unit sets. A value of secretEnv may differ between jobs and cannot be known
// here, so it is represented by the name of its source and the Unit's environment.
func unitEnvironment(s driver.Subject) []string {
	var env []string
	settings := resource.SettingsOf(s.Spec)
	for _, v := range settings.Env {
		env = append(env, v.Name+"="+v.Value)
	}
	for _, v := range settings.SecretEnv {
		env = append(env, v.Name+"=$"+v.Value+" in "+s.Environment)
	}
	return env
}

// stateOf works out the state of a Unit from its root module, its document and the environment of the tool; false when a part of
// it cannot be read.
func (d *Driver) stateOf(s driver.Subject, module *config.Module, dir string, entries []string) (state, bool) {
	unit := settingsOf(s.Spec)
	own := unit.withWorkspace(unitEnvironment(s))
	st := state{backend: "local", settings: map[string]string{}, env: slices.Concat(d.options.Env, own), own: own}
	st.workspace = st.lookup("TF_WORKSPACE")
	if st.workspace == "default" {
		st.workspace = ""
	}
	b := module.Backend
	if b == nil {
		return st, true
	}
	st.backend, st.explicit = b.Type, true
	unknown := map[string]bool{}
	for name := range b.Unknown {
		unknown[name] = true
	}
	for name, value := range b.Settings {
		st.settings[name] = value
	}
	fromEnvironment := initArguments(st.env)
	for i, entry := range slices.Concat(fromEnvironment, unit.BackendFiles, entries) {
		given := map[string]string{}
		if name, value, isSetting := strings.Cut(entry, "="); isSetting {
			given[name] = value
		} else {
			data, err := s.Tree.ReadFile(path.Join(dir, entry))
			if err != nil || filepath.IsAbs(entry) {
				return st, false
			}
			if given, err = config.ReadSettings(entry, data); err != nil {
				return st, false
			}
		}
		for name, value := range given {
			st.settings[name] = value
			delete(unknown, name)
			if i < len(fromEnvironment) && !slices.Contains(initArguments(own), entry) {
				st.ambient = append(st.ambient, value)
			}
		}
	}
	return st, len(unknown) == 0
}

// initArguments are the backend settings that the environment gives to every init (TF_CLI_ARGS): "name=value", or a file. They
// come before the Unit's own, which win.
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

// dataDir is where the tool's init keeps what it learnt.
func (s *session) dataDir() string {
	dir, _ := driver.Lookup(s.env, "TF_DATA_DIR")
	switch {
	case dir == "":
		return filepath.Join(s.dir, ".terraform")
	case filepath.IsAbs(dir):
		return dir
	}
	return filepath.Join(s.dir, dir)
}

// effectiveState is where the state is by what init wrote: the last word, whatever files and environment say.
func (s *session) effectiveState() (state, error) {
	st := state{backend: "local", settings: map[string]string{}, env: s.env}
	dataDir := s.dataDir()
	if st.workspace, _ = driver.Lookup(s.env, "TF_WORKSPACE"); st.workspace == "" {
		if data, err := os.ReadFile(filepath.Join(dataDir, "environment")); err == nil {
			st.workspace = strings.TrimSpace(string(data))
		}
	} else {
		st.ambient = append(st.ambient, st.workspace)
	}
	if st.workspace == "default" {
		st.workspace = ""
	}
	data, err := os.ReadFile(filepath.Join(dataDir, "terraform.tfstate"))
	if errors.Is(err, os.ErrNotExist) {
		return st, nil // no backend block
	}
	var written struct {
		Backend *struct {
			Type   string         `json:"type"`
			Config map[string]any `json:"config"`
		} `json:"backend"`
	}
	if err == nil {
		err = json.Unmarshal(data, &written)
	}
	if err != nil {
		return st, &driver.Error{Op: s.tool.Name + " init", Detail: "its backend metadata cannot be read", Err: err}
	}
	if written.Backend != nil {
		st.backend, st.explicit = written.Backend.Type, true
		for name, value := range written.Backend.Config {
			flattenJSON(name, value, st.settings)
		}
	}
	return st, nil
}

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

// lost says why the state would be gone with the private copy of the source, "" when it stays. Terraform keeps the states of
// other workspaces than the default one in workspace_dir, whatever path says.
func (st state) lost() string {
	switch {
	case st.backend == "inmem":
		return `backend "inmem" keeps the state in memory`
	case st.backend != "local":
		return ""
	case !st.explicit:
		return "the root module has no backend block, so Terraform keeps the state in its working directory"
	}
	setting, value := "path", st.settings["path"]
	if st.workspace != "" {
		setting, value = "workspace_dir", st.settings["workspace_dir"]
	}
	switch {
	case filepath.IsAbs(value):
		return ""
	case value == "":
		return fmt.Sprintf("backend \"local\" has no %s, so the state is in the working directory", setting)
	}
	return fmt.Sprintf("backend \"local\" has the relative %s %q, which is below the working directory", setting, value)
}

// lostState refuses a state that is gone after the run: the next run would make every resource again.
func lostState(why string) *driver.Error {
	return &driver.Error{Op: "spec/terraform/backend", Pointer: "/terraform/backend",
		Detail: why + ": that is a private copy, removed after each run, and the next run would create every resource again",
		Fix:    "use a remote backend (a backend or cloud block in the source, its settings in spec.terraform.backend), or for backend \"local\" an absolute path on a persistent disk"}
}

// checkMoved refuses to begin with an empty state when the Unit has resources in another one: they would all be made a second time, and
// nobody would manage the first ones.
func (s *session) checkMoved(ctx context.Context, p *plan) error {
	if p.found || p.changes.Create == 0 || s.unit.MovedFrom == nil || s.unit.PreviousState == stateEmpty {
		return nil
	}
	from := s.unit.MovedFrom(ctx)
	if from == "" {
		return nil
	}
	return &driver.Error{Op: "spec/terraform/backend", Pointer: "/terraform/backend",
		Detail: fmt.Sprintf("what Unit %s made is in %s, and the state that it has now is empty: an apply would duplicate the resources and orphan the originals", s.unit.QualifiedName, from),
		Fix: fmt.Sprintf("move the state first (terraform init -migrate-state), or revert the settings; to start over and orphan the existing resources: "+
			"gitopsctr delete unit --environment %s --name %s --uid %s --keep-resources", s.unit.Environment,
			s.unit.QualifiedName, s.unit.UID)}
}

// claimState checks that the state which init selected is durable and belongs to no other Unit.
func (s *session) claimState() error {
	st, err := s.effectiveState()
	if err != nil {
		return err
	}
	s.state = st
	if why := st.lost(); why != "" {
		return lostState(why)
	}
	if s.unit.Claim == nil {
		return nil
	}
	if c := st.claim(driver.Subject{Environment: s.unit.Environment, Run: s.unit.Environment}); c != nil {
		return s.unit.Claim(*c)
	}
	return nil
}
