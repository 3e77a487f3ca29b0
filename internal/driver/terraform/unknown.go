package terraform

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

const emptyState = `{"version": 4, "terraform_version": "1.0.0", "serial": 1, "lineage": "empty", "outputs": {}, "resources": []}`

// previewUnknown plans with the inputs that the Unit will have after its producers' applies, so that the plan shows every
// resource that they can change. If the tool cannot plan with them, it plans with last or fallback values.
func (pl *planner) previewUnknown(ctx context.Context, fromTerragrunt []config.PlannedVariable) (*plans.Plan, error) {
	secrets := pl.unknownSecrets()
	in := config.PlannedInputs{Variables: slices.Concat(pl.unknownVariables(), secrets, fromTerragrunt),
		EmptyState:  filepath.Join(pl.unit.TempDir, "empty.tfstate"),
		ShowUnknown: len(pl.unit.Unknown)+len(secrets) > 0 || pl.unit.Upstream.ShowUnknown}
	for _, s := range pl.unit.Upstream.States {
		if planned, ok := s.(plannedState); ok {
			in.States = append(in.States, planned.state)
		}
	}
	if len(in.Variables)+len(in.States) == 0 {
		return pl.preview(ctx, planMode{})
	}
	if err := os.WriteFile(in.EmptyState, []byte(emptyState), privateFile); err != nil {
		return nil, err
	}
	return pl.previewInputs(ctx, in)
}

// previewInputs tries several rewrites of the module, from the most exact to the least, and returns the first plan that succeeds. If
// all fail, it returns the error of the first attempt.
func (pl *planner) previewInputs(ctx context.Context, in config.PlannedInputs) (*plans.Plan, error) {
	configured := in
	configured.KeepProviderSources = true
	counted := configured
	counted.KeepCounts = true
	attempts := []struct {
		inputs  config.PlannedInputs
		inexact string
	}{
		{in, ""},
		{configured, ""},
		{counted, "a count or an import depends on an unknown value, so it is planned with the last or fallback value"},
		{config.PlannedInputs{Variables: in.Variables}, "it could only be planned with the last or fallback values of its inputs"},
	}
	var failure error
	var failed config.Rewritten
	earlier := *pl.warned
	for _, attempt := range attempts {
		module, err := pl.rewrite(attempt.inputs)
		if err != nil {
			return nil, err
		}
		if failure != nil {
			if ctx.Err() != nil || maps.EqualFunc(failed.Files, module.Files, bytes.Equal) {
				continue
			}
			*pl.warned = earlier
			pl.warned.add("The Unit cannot be planned with unknown inputs or planned outputs, so this plan uses last or fallback values:\n" + failure.Error())
		}
		p, err := pl.previewRewritten(ctx, module)
		if err == nil {
			p.Inexact = cmp.Or(attempt.inexact, module.Inexact)
			return p, nil
		}
		failure = cmp.Or(failure, err)
		failed = module
	}
	return nil, failure
}

// unknownVariables returns the declared variables that have unknown parts.
func (pl *planner) unknownVariables() (variables []config.PlannedVariable) {
	spec := pl.unit.Spec
	placeholder := document.NewString(expression.Placeholder)
	for _, pointer := range pl.unit.Unknown {
		spec = spec.WithAt(pointer, placeholder)
	}
	for _, f := range pl.settings.Variables.Fields() {
		value := cmp.Or(spec.Path("terraform", "variables", f.Key), placeholder)
		if v, declared := pl.cli.module.Variable(f.Key); declared && len(pl.unit.Unknown) > 0 && len(expression.Placeholders(value)) > 0 {
			variables = append(variables, config.PlannedVariable{Variable: v, Value: value, Given: f.Value})
		}
	}
	return variables
}

// unknownSecrets returns the declared variables that secretEnv sets to an unknown value, unless the spec overrides them.
func (pl *planner) unknownSecrets() (variables []config.PlannedVariable) {
	for _, entry := range pl.cli.spec.SecretEnv {
		name, isVariable := strings.CutPrefix(entry.Name, "TF_VAR_")
		secret := pl.unit.Secrets[entry.Value]
		setsUnknown := isVariable && secret.Unknown
		if v, declared := pl.cli.module.Variable(name); setsUnknown && declared && !pl.settings.Variables.Has(name) {
			variables = append(variables, config.PlannedVariable{Variable: v, Value: document.NewString(expression.Placeholder), Given: secret.Value})
		}
	}
	return variables
}

// rewrite returns, by absolute path, the files that make the root module use the planned inputs. If the inputs include planned states,
// it also rewrites the child modules, which may read those states. It writes nothing.
func (pl *planner) rewrite(in config.PlannedInputs) (config.Rewritten, error) {
	dirs := []string{pl.cli.dir}
	if len(in.States) > 0 {
		dirs = append(dirs, pl.cli.childModules()...)
	}
	all := config.Rewritten{Files: map[string][]byte{}}
	for _, dir := range dirs {
		module, err := config.Rewrite(os.DirFS(dir), pl.cli.tool.Product == tools.OpenTofu, in)
		if err != nil {
			return all, err
		}
		for name, data := range module.Files {
			all.Files[filepath.Join(dir, name)] = data
		}
		all.Inexact = cmp.Or(all.Inexact, module.Inexact)
		in.Variables = nil // they belong to the root module, which comes first
	}
	return all, nil
}

// childModules returns the directories of the local and downloaded modules inside the private checkout.
func (c *cli) childModules() (dirs []string) {
	var manifest struct{ Modules []struct{ Dir string } }
	data, err := os.ReadFile(filepath.Join(c.dataDir(), "modules", "modules.json"))
	root, relErr := filepath.Rel(c.unit.SourceDir, c.dir)
	if err != nil || relErr != nil || json.Unmarshal(data, &manifest) != nil {
		return nil // init installed no modules
	}
	for _, m := range manifest.Modules {
		if dir, err := realModulePath(c.unit.SourceDir, filepath.Join(root, m.Dir)); err == nil && filepath.IsLocal(dir) && dir != root {
			dirs = append(dirs, filepath.Join(c.unit.SourceDir, dir))
		}
	}
	slices.Sort(dirs)
	return slices.Compact(dirs)
}

// previewRewritten plans with rewritten files in the private checkout, and restores the original ones.
func (pl *planner) previewRewritten(ctx context.Context, module config.Rewritten) (_ *plans.Plan, err error) {
	var undo []func() error
	defer func() {
		for _, restore := range undo {
			if failed := restore(); failed != nil {
				err = errors.Join(err, failed)
			}
		}
	}()
	for file, data := range module.Files {
		// Renaming also preserves symbolic links, whose targets other modules may share.
		backup := file + ".gitopsctr-original"
		switch err := os.Rename(file, backup); {
		case err == nil:
			undo = append(undo, func() error { return os.Rename(backup, file) })
		case errors.Is(err, fs.ErrNotExist):
			undo = append(undo, func() error { return os.Remove(file) })
		default:
			return nil, err
		}
		if err := os.WriteFile(file, data, privateFile); err != nil {
			return nil, err
		}
	}
	return pl.preview(ctx, planMode{})
}

// plannedState carries a producer's planned outputs to the plans that read its state.
type plannedState struct {
	state config.PlannedState
	// terragruntDir is the directory of a Terragrunt unit, by which dependency blocks name it, or "".
	terragruntDir string
}

// String implements driver.PlannedState.
func (plannedState) String() string { return "planned Terraform outputs" }

// plannedStateOf returns the changes to the outputs of a state, or nil if there are none.
func plannedStateOf(p *plans.Plan, st backend.State, unit spec) driver.PlannedState {
	if p.Origin != plans.FromJSON || p.Changes.Outputs == 0 {
		return nil
	}
	planned := p.PlannedState(st.Addresses())
	if unit.Terraform.Terragrunt != nil {
		return plannedState{planned, path.Join(unit.Source.Path, unit.Terraform.Terragrunt.Unit)}
	}
	return plannedState{state: planned}
}
