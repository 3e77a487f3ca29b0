package adopt

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// offers tells whether a Receipt of the root would have an output: it is there, and no secret.
func (r *root) offers(output string) bool {
	o, declared := r.module.Output(output)
	return declared && !o.Secret
}

// unit is the document of a root. read are its outputs that others read.
func (r *root) unit(roots []*root, read []string) (u scaffold.TerraformUnit, notes []string) {
	u = scaffold.TerraformUnit{Environment: r.environment, Name: r.name, SourcePath: r.dir, Inputs: r.inputs(),
		Backend: r.settings, Variables: r.variables}
	slices.Sort(read)
	for _, name := range slices.Compact(read) {
		if r.offers(name) {
			u.Outputs = append(u.Outputs, name)
		}
	}
	for _, o := range r.module.Outputs {
		if !slices.Contains(u.Outputs, o.Name) && !o.Secret {
			u.OtherOutputs = append(u.OtherOutputs, o.Name)
		}
	}
	given := r.givenVariables()
	for _, v := range r.variables {
		given[v.Name] = true
		if v.Secret {
			notes = append(notes, r.secretNote(v.Name))
		}
	}
	for _, v := range r.module.Variables {
		name := v.Name
		switch {
		case !v.Required, given[name]:
		case v.Secret:
			u.Variables = append(u.Variables, scaffold.Variable{Name: name, Secret: true})
			notes = append(notes, r.secretNote(name))
		case slices.Contains([]string{"environment", "env", "stage", "environment_name", "env_name"}, name) &&
			strings.HasPrefix(v.Type+"string", "string"):
			u.Variables = append(u.Variables, scaffold.Variable{Name: name, Reference: "fromEnvironment: {pointer: /name}"})
		default:
			u.Variables = append(u.Variables, scaffold.Variable{Name: name, Type: v.Type})
			notes = append(notes, fmt.Sprintf("%s: the variable %s has no default: write its value into the Unit %s, or set TF_VAR_%s where gitopsctr runs", r.home, name, r.name, name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.module.RemoteStates)) {
		s := r.module.RemoteStates[name]
		producer := producerOf(roots, r, s)
		if producer == nil || producer.environment != r.environment {
			continue
		}
		for _, output := range s.Outputs {
			if o, _ := producer.module.Output(output); o.Secret {
				continue // no Receipt has it
			}
			u.Suggestions = append(u.Suggestions,
				scaffold.Suggestion{Name: output, Unit: producer.name, Output: output,
					Replaces: "data.terraform_remote_state." + name + ".outputs." + output})
		}
	}
	return u, append(notes, r.stateNotes()...)
}

func (r *root) secretNote(variable string) string {
	return fmt.Sprintf("%s: the variable %s is sensitive or looks so, and documents are in Git: set TF_VAR_%s where gitopsctr runs", r.home, variable, variable)
}

// inputs are the patterns of the files that make the Unit new, nil for all of its directory.
func (r *root) inputs() []string {
	if len(r.below) == 0 {
		return nil
	}
	entries, err := fs.ReadDir(r.tree, r.dir)
	if err != nil {
		return nil
	}
	var patterns []string
	files := false
	for _, e := range entries {
		at := path.Join(r.dir, e.Name())
		switch {
		case !e.IsDir():
			files = true
		case strings.HasPrefix(e.Name(), "."):
		case slices.ContainsFunc(r.below, func(dir string) bool { return dir == at || strings.HasPrefix(dir, at+"/") }):
		default:
			patterns = append(patterns, e.Name()+"/**/*")
		}
	}
	if files {
		patterns = append([]string{"*"}, patterns...)
	}
	return patterns
}

// givenVariables are those that files in the directory give, which Terraform reads by itself.
func (r *root) givenVariables() map[string]bool {
	given := map[string]bool{}
	entries, _ := fs.ReadDir(r.tree, r.dir) // it was read before
	for _, e := range entries {
		name := strings.TrimSuffix(e.Name(), ".json")
		if name != "terraform.tfvars" && !strings.HasSuffix(name, ".auto.tfvars") {
			continue
		}
		data, err := r.tree.ReadFile(path.Join(r.dir, e.Name()))
		if err != nil {
			continue
		}
		for _, variable := range config.VariableNames(e.Name(), data) {
			given[variable] = true
		}
	}
	return given
}

// stateNotes say what keeps the root from being run elsewhere than on the machine where its state is.
func (r *root) stateNotes() []string {
	b := r.module.Backend
	if r.terragrunt != nil {
		if state := r.settings.Get("path").Str(); r.terragrunt.backend != "local" || filepath.IsAbs(state) {
			return nil
		}
		b = &config.Backend{Type: "local"}
	}
	switch {
	case b == nil:
		return []string{r.home + ": it has no backend, so its state is a file on somebody's machine; move it to a remote backend first (terraform init -migrate-state)"}
	case b.Type == "local" && !path.IsAbs(b.Settings["path"]):
		return []string{r.home + ": its state is a file in the directory; move it to a remote backend first (terraform init -migrate-state)"}
	case len(b.Settings)+len(b.Unknown) == 0 && b.Type != "cloud" && b.Type != "http":
		return []string{fmt.Sprintf("%s: the backend %q has no settings in the source; write those that you pass with -backend-config into terraform.backend of the Unit %s", r.home, b.Type, r.name)}
	}
	return nil
}
