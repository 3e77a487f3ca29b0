package terraform

import (
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// externalInputs returns the files and directories that affect the Unit's result although source.inputs may not cover them. These are
// its var files, backend files and version file, and the local modules and files outside its directory that its code names. A change to
// one of them makes the Unit run again. missing are the paths that its code names and the tree lacks.
func (a *analyzer) externalInputs() (parts []driver.Part, missing []string) {
	tree := a.subject.Tree
	dir := a.dir
	parts = a.spec.Terraform.inputs(tree, dir, dir)
	if !a.module(dir).Complete {
		return parts, nil
	}
	addIfOutside := func(at, kind string) {
		real, exists := tree.Real(at)
		inside := real == dir || dir == "." || strings.HasPrefix(real, dir+"/")
		if exists && inside {
			return
		}
		if from, err := filepath.Rel(dir, at); err == nil {
			parts = append(parts, driver.Part{Path: at, Name: kind + " " + from})
		}
	}
	modules := a.driver.modules.LocalModules(tree, dir, a.tofu)
	for _, at := range modules {
		addIfOutside(at, "local module")
	}
	for _, module := range append([]string{dir}, modules...) {
		m := a.module(module)
		calls := slices.Collect(maps.Values(m.Calls))
		for _, named := range m.Paths {
			if slices.Contains(calls, named.Name) {
				continue // already added as a module
			}
			at := path.Join(dir, named.Name)
			if named.OfModule {
				at = path.Join(module, named.Name)
			}
			// Of a computed path such as "../${var.name}", only the leading directory is known. If that directory contains the Unit,
			// it is skipped: as an input, it would make unrelated commits change the Unit.
			above := at == "." || !fs.ValidPath(at) || strings.HasPrefix(dir+"/", at+"/")
			known := slices.ContainsFunc(parts, func(p driver.Part) bool { return p.Path == at || strings.HasPrefix(at, p.Path+"/") })
			if above || known {
				continue
			}
			if _, exists := tree.Real(at); exists {
				addIfOutside(at, "file")
			} else {
				missing = append(missing, at)
			}
		}
	}
	return parts, missing
}

// soughtInputs implements driver.Analysis.SoughtInputs for the results of externalInputs. Version files alone are no reason to read an
// earlier commit, because every run would then fetch one for each root that has no such file.
func (a *analyzer) soughtInputs(parts []driver.Part, missing []string) []string {
	if len(parts) == 0 {
		return missing
	}
	return slices.Concat(missing, driver.InParents(a.dir, tools.VersionFiles()...))
}

// inputs returns the Unit's var files, backend files and version file. They count as inputs even if source.inputs leaves them out. dir
// is source.path. own is the directory that the tool runs for, which differs from dir only in a Terragrunt stack. A version file in own
// is left out, because it is an input already.
func (s settings) inputs(tree fs.FS, dir, own string) []driver.Part {
	var parts []driver.Part
	for _, name := range slices.Concat(s.VarFiles, s.BackendFiles) {
		if at := path.Join(dir, name); fs.ValidPath(at) {
			parts = append(parts, driver.Part{Path: at, Name: "file " + name})
		}
	}
	pin, err := tools.FindVersionFile(tree, dir, tools.ProductNamed(s.Tool))
	pinnedByFile := err == nil && s.Version == "" && pin.Version != ""
	if pinnedByFile && path.Dir(pin.From) != own {
		parts = append(parts, driver.Part{Path: pin.From, Name: "file " + pin.From, Relevant: func(tree driver.Tree) string {
			selected, _ := tools.FindVersionFile(tree, dir, tools.ProductNamed(s.Tool)) // an invalid file selects nothing
			return string(selected.Product) + " " + selected.Version
		}})
	}
	return parts
}

// files returns the files that the module reads with functions such as file and fileset. Their paths may contain variables, so it first
// collects the string values of the variables in Terraform's order of precedence: TF_VAR_ variables, then var files, then
// terraform.variables.
func (a *analyzer) files() driver.FileUsage {
	usage := config.FileUsage(a.subject.Tree, a.dir, a.stringVariables())
	usage.Needs = a.needs
	usage.Globs = []string{loadedGlob(a.dir)}
	return usage
}

// loadedGlob returns the pattern of the configuration and var files that the tool loads from a directory, whatever source.inputs says.
func loadedGlob(dir string) string {
	return path.Join(driver.GlobLiteral(dir), "{*.tf,*.tofu,*.auto.tfvars,terraform.tfvars}{,.json}")
}

// environ returns the environment of the tool, as far as it is known without secrets.
func (a *analyzer) environ() []string {
	env := a.driver.options.Env
	overrides, _ := driver.ResolveOverrides(a.spec.Settings, env, nil) // the runner reports missing secrets
	return overrides.Apply(env)
}

// stringVariables returns the values that the root module's string variables are given.
func (a *analyzer) stringVariables() map[string]string {
	values := map[string]string{}
	unit := a.spec.Terraform
	for _, entry := range a.environ() {
		if assignment, ok := strings.CutPrefix(entry, "TF_VAR_"); ok {
			name, value, _ := strings.Cut(assignment, "=")
			values[name] = value
		}
	}
	maps.Copy(values, config.StringVariables(a.subject.Tree, a.dir, unit.VarFiles))
	for _, variable := range document.As[document.Table[*string]](unit.Variables) {
		values[variable.Name] = config.Unknown
		if variable.Value != nil {
			values[variable.Name] = *variable.Value
		}
	}
	return values
}

// loads reports whether a file in the root module is read automatically, or selects the tool or its providers.
func loads(name string) bool {
	return config.IsModuleFile(name) || config.IsAutoVarFile(name) ||
		slices.Contains([]string{tools.LockFile, ".terraform-version", ".opentofu-version"}, name)
}

// ignores implements driver.Analysis.Ignores for a plain root module.
func (a *analyzer) ignores(file string) bool {
	if a.subject.Tree == nil || (path.Dir(file) == a.dir && loads(path.Base(file))) {
		return false
	}
	passesFile := func(entry string) bool {
		return strings.HasPrefix(entry, "TF_CLI_ARGS") && strings.Contains(entry, path.Base(file))
	}
	if slices.ContainsFunc(a.environ(), passesFile) {
		return false
	}
	for _, dir := range append([]string{a.dir}, a.driver.modules.LocalModules(a.subject.Tree, a.dir, a.tofu)...) {
		if m := a.module(dir); !m.Complete || slices.ContainsFunc(m.ProgramUses, config.MayReadSource) {
			return false
		}
	}
	return !config.MayRead(a.subject.Tree, a.dir, a.stringVariables(), a.spec.Terraform.VarFiles, file)
}
