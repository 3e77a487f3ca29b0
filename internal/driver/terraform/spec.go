package terraform

import (
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// spec is the spec of a Terraform Unit.
type spec struct {
	resource.Settings
	Source    resource.Source `json:"source"`
	Terraform settings        `json:"terraform"`
}

// settings is spec.terraform. Only Variables can hold references.
type settings struct {
	Backend   document.Table[*document.Node] `json:"backend"`
	Variables *document.Node                 `json:"variables"`
	Observe   []string                       `json:"observeOutputs"`
	Checks    []check                        `json:"checks"`
	Workspace string                         `json:"workspace"`
	// VarFiles and BackendFiles are relative to the root module.
	VarFiles     []string `json:"varFiles"`
	BackendFiles []string `json:"backendFiles"`
	Tool         string   `json:"tool"`
	Version      string   `json:"version"`
	// Terragrunt is set if source.path is a Terragrunt unit or stack.
	Terragrunt *terragruntSettings `json:"terragrunt"`
}

func (s settings) toolRequest() tools.Request { return tools.Request{Tool: s.Tool, Version: s.Version} }

// generatedUnit returns terraform.terragrunt.unit, which is set only if source.path is a Terragrunt stack.
func (s settings) generatedUnit() string {
	if s.Terragrunt == nil {
		return ""
	}
	return s.Terragrunt.Unit
}

// terragruntTarget returns the Terragrunt unit of a Unit whose source.path is dir.
func (s settings) terragruntTarget(dir string, env map[string]string) tgconfig.Target {
	return tgconfig.Target{Source: dir, Dir: path.Join(dir, s.generatedUnit()), Env: env}
}

type terragruntSettings struct {
	Version string `json:"version"`
	// Unit is the generated directory, relative to source.path. It is set only if source.path is a stack.
	Unit string `json:"unit"`
}

// A check requests the URL in an observed output, followed by Path.
type check struct {
	Type   string `json:"type"`
	Output string `json:"urlOutput"`
	Path   string `json:"path"`
}

// result is status.result of a Receipt.
type result struct {
	Applied appliedSource  `json:"applied"`
	Outputs *document.Node `json:"outputs"`
}

type appliedSource struct {
	Revision string `json:"sourceRevision"`
	Path     string `json:"path"`
}

// parseSpec decodes a desired spec, and refuses one that the schema allows but that cannot run.
func parseSpec(n *document.Node) (spec, error) {
	s := document.As[spec](n)
	switch missing := missingFields(n); {
	case n.Get("source").IsNull():
		return s, driver.Invalid("/source", "is missing", "give the Unit a source.path")
	case !filepath.IsLocal(s.Source.Path):
		return s, driver.Invalid("/source/path", fmt.Sprintf("%q is not inside the repository", s.Source.Path), "use a path below its root")
	case len(missing) > 0:
		return s, missing[0]
	}
	for i, c := range s.Terraform.Checks {
		at := fmt.Sprintf("/terraform/checks/%d", i)
		if c.Type != "http" {
			return s, driver.Invalid(at+"/type", fmt.Sprintf("%q is not a type of check", c.Type), `use "http"`)
		}
		if !slices.Contains(s.Terraform.Observe, c.Output) {
			return s, driver.Invalid(at+"/urlOutput", fmt.Sprintf("the output %q is not observed", c.Output), "add it to terraform.observeOutputs")
		}
	}
	return s, s.Terraform.checkBackend()
}

// missingFields reports the fields that a run needs although the schema does not require them.
func missingFields(n *document.Node) (errs []*driver.Error) {
	require := func(pointer, fix string) bool {
		if value, err := n.At(pointer); err != nil || value.IsNull() {
			errs = append(errs, driver.Invalid(pointer, "is missing", fix))
		}
		return len(errs) == 0
	}
	if require("/terraform", "add terraform with its backend") {
		require("/terraform/backend", "write the backend's settings, or {} for those of the source")
	}
	return errs
}

func (s settings) checkBackend() error {
	for _, entry := range s.Backend {
		if v := entry.Value; v == nil || v.Kind == document.Map || v.Kind == document.List {
			return driver.Invalid("/terraform/backend/"+document.PointerToken(entry.Name), "is not a scalar", "use a string, a number or a boolean")
		}
	}
	return nil
}

// backendConfig returns the values of -backend-config in order of increasing precedence.
func (s settings) backendConfig() []string {
	values := slices.Clone(s.BackendFiles)
	for _, entry := range s.Backend {
		values = append(values, entry.Name+"="+entry.Value.TextOrJSON())
	}
	return values
}

// withWorkspace returns env with the Unit's workspace selected.
func (s settings) withWorkspace(env []string) []string {
	if s.Workspace == "" {
		return env
	}
	return append(slices.Clip(env), "TF_WORKSPACE="+s.Workspace)
}

// validate checks the settings of the root module in dir. It reports missing files only if complete is set, which
// means that no more files will be generated.
func (s settings) validate(tree fs.FS, dir string, complete bool) []*driver.Error {
	var problems []*driver.Error
	add := func(pointer, detail, fix string) { problems = append(problems, driver.Invalid(pointer, detail, fix)) }
	checkFile := func(pointer, name string) {
		at := path.Join(dir, name)
		if !fs.ValidPath(at) {
			add(pointer, fmt.Sprintf("%q is outside the repository", name), "use a path relative to source.path")
		} else if info, err := fs.Stat(tree, at); complete && (err != nil || info.IsDir()) {
			add(pointer, fmt.Sprintf("the repository has no file %q", at), "commit it, or correct the path, which is relative to source.path")
		}
	}
	for i, name := range s.VarFiles {
		checkFile(fmt.Sprintf("/terraform/varFiles/%d", i), name)
	}
	for i, name := range s.BackendFiles {
		pointer := fmt.Sprintf("/terraform/backendFiles/%d", i)
		if strings.Contains(name, "=") {
			add(pointer, `contains "=", so init would read it as a setting`, "put settings in terraform.backend, or rename the file")
			continue
		}
		checkFile(pointer, name)
	}
	if s.Terragrunt != nil {
		if problem := tgconfig.CheckSource(tree, dir, s.Terragrunt.Unit, complete); problem != nil {
			problems = append(problems, problem)
		}
		if len(s.Backend)+len(s.BackendFiles) > 0 {
			add("/terraform/backend", "has settings or files, but Terragrunt configures the backend",
				"move them to remote_state, where the unit's dependents find them too, and write backend: {}")
		}
	}
	if s.Version != "" && s.Tool == "" {
		add("/terraform/version", "needs terraform.tool", `add "tool: terraform" or "tool: opentofu"`)
	}
	return problems
}
