package terraform

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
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

// A state is the location of a Terraform state: a backend, its effective settings and a workspace.
type state struct {
	backend  string // its type
	settings map[string]string
	// workspace is "" for the default one.
	workspace string
	// ambient are the values that came from the environment of this process.
	ambient []string
	// explicit reports that the root module has a backend block: without one Terraform ignores all settings.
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
func (a *analyzer) unitEnvironment() []string {
	var env []string
	for _, v := range a.spec.Env {
		env = append(env, v.Name+"="+v.Value)
	}
	for _, v := range a.spec.SecretEnv {
		env = append(env, v.Name+"=$"+v.Value.String()+" in "+a.subject.Environment)
	}
	return env
}

// state predicts the state from the backend block, the spec and the environment. It returns false if a setting is unknown.
func (a *analyzer) state(b *config.Backend) (state, bool) {
	unit := a.spec.Terraform
	own := unit.withWorkspace(a.unitEnvironment())
	st := state{backend: "local", settings: map[string]string{}, env: slices.Concat(a.driver.options.Env, own), own: own}
	st.workspace = st.lookup("TF_WORKSPACE")
	if st.workspace == "default" {
		st.workspace = ""
	}
	if b == nil {
		return st, true
	}
	st.backend, st.explicit = b.Type, true
	unknown := maps.Clone(b.Unknown)
	maps.Copy(st.settings, b.Settings)
	fromEnvironment := initArguments(st.env)
	for i, entry := range slices.Concat(fromEnvironment, unit.backendConfig()) {
		given := map[string]string{}
		if name, value, isSetting := strings.Cut(entry, "="); isSetting {
			given[name] = value
		} else {
			var err error
			if given, err = config.ReadSettings(a.subject.Tree, path.Join(a.dir, entry)); err != nil || filepath.IsAbs(entry) {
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

// initArguments returns the -backend-config values in TF_CLI_ARGS. The Unit's own take precedence.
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

// effectiveState reads the state location from the metadata that init wrote, which is authoritative.
func (c *cli) effectiveState() (state, error) {
	st := state{backend: "local", settings: map[string]string{}, env: c.env}
	dataDir := c.dataDir()
	if st.workspace, _ = driver.Lookup(c.env, "TF_WORKSPACE"); st.workspace == "" {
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
		return st, &driver.Error{Op: c.tool.Name + " init", Detail: "its backend metadata cannot be read", Err: err}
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

// lost returns the reason why the state would be deleted with the checkout, or "". Workspaces other than the default one
// use workspace_dir instead of path.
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

// inside returns a reason if a local state has an absolute path in the checkout, as Terragrunt's functions return, or "".
func (st state) inside(checkout string) string {
	setting := "path"
	if st.workspace != "" {
		setting = "workspace_dir"
	}
	below, err := filepath.Rel(platform.RealPath(checkout), platform.RealPath(st.settings[setting]))
	if st.backend != "local" || err != nil || !filepath.IsLocal(below) {
		return ""
	}
	return fmt.Sprintf("backend \"local\" has the %s %s in the checkout of the repository", setting, filepath.ToSlash(below))
}

// lostState refuses a state that does not outlive the run.
func lostState(why string) *driver.Error {
	return &driver.Error{Op: "spec/terraform/backend", Pointer: "/terraform/backend",
		Detail: why + ": that is a private copy, removed after each run, and the next run would create every resource again",
		Fix:    "use a remote backend (a backend or cloud block in the source, its settings in spec.terraform.backend), or for backend \"local\" an absolute path on a persistent disk"}
}

// claimState checks that the state which init selected is durable and belongs to no other Unit.
func (s *session) claimState() error {
	st, err := s.cli.effectiveState()
	if err != nil {
		return err
	}
	s.state = st
	if why := cmp.Or(st.lost(), st.inside(s.unit.SourceDir)); why != "" {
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
