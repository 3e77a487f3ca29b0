package adopt

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// Notes on Terragrunt units that run in place.
const (
	askUnreadableUnit = "skipped, because the Terragrunt configuration cannot be read. " +
		"Run terragrunt hcl validate there, or pass --exclude ROOT"
	askStack = "skipped, because only Terragrunt can list the units of this block. " +
		"Run terragrunt stack generate, and run init again; do not commit the generated files"
	noteAssumed = "the source of some units is remote, so their inputs and dependencies are inferred from their values and root.hcl. " +
		"A plan names what to add. For exact Units, run terragrunt stack generate before init"
	noteExcluded     = "left out, because skip, an exclude block, .terragrunt-excludes or .terragrunt-filters disables it"
	noteJobVariables = "Terragrunt reads these environment variables. " +
		"If your deployments set them, set them in the job, or in env or secretEnv of the Units"
	noteUnresolved = "only Terragrunt can compute this path, so the Unit may lack an input or a dependency. A plan names what to add"
	noteNotAdopted = "this dependency has no Unit that matches, so it is not deployed first"
)

// inPlace reports whether the root is a Terragrunt unit. Its Unit runs Terragrunt.
func (r *root) inPlace() bool { return r.terragrunt != nil }

// generated reports whether the root runs in place in a directory that a stack generates.
func (r *root) generated() bool { return r.inPlace() && r.terragrunt.Stack != "" }

// appliedPath returns the directory that the root's Units deploy, which their Receipts record as applied.path.
func (r *root) appliedPath() string {
	if r.generated() {
		return r.home
	}
	return r.dir
}

// reread evaluates a Terragrunt unit with environment variables.
func (r *root) reread(env map[string]string) (*tgconfig.Unit, error) {
	if stack := r.terragrunt.Stack; stack != "" {
		return r.terragruntReader.ReadGenerated(stack, r.home, env)
	}
	return r.terragruntReader.Read(r.home, env)
}

// findTerragruntRoots adds one root per Terragrunt unit. It returns the directories of the Terraform files that the units use,
// which must not become roots of their own.
func (f *rootFinder) findTerragruntRoots() (used map[string]bool) {
	found := f.terragruntReader.Discover(f.terragruntDirs, f.stackDirs)
	units := map[string]*tgconfig.Unit{}
	used = map[string]bool{}
	for _, u := range found.Units {
		units[u.Dir] = u
		used[u.Module] = true
		for _, file := range filter(u.Files, config.IsModuleFile) {
			// A directory with a complete backend is a root of its own, even if a unit reads one of its files.
			dir := path.Dir(file)
			used[dir] = used[dir] || f.moduleAt(dir).Backend == nil || f.root(dir).hasPartialBackend()
		}
	}
	dirs := slices.Concat(f.terragruntDirs, slices.Collect(maps.Keys(units)), slices.Collect(maps.Keys(found.Unreadable)))
	slices.SortFunc(dirs, func(a, b string) int { return slices.Compare(strings.Split(a, "/"), strings.Split(b, "/")) })
	f.terragruntDirs = slices.Compact(dirs)
	for _, dir := range filter(f.terragruntDirs, f.included) {
		used[dir] = true
		switch u := units[dir]; {
		case found.Unreadable[dir] != nil:
			f.notes.Add(askUnreadableUnit, found.Unreadable[dir].Error())
		case u != nil:
			r := &root{repository: f.repository, dir: cmp.Or(u.Stack, dir), home: dir, module: &config.Module{}, terragrunt: u}
			if u.Module != "" {
				r.module = f.moduleAt(u.Module)
			}
			f.roots = append(f.roots, r)
		}
	}
	for _, dir := range filter(f.stackDirs, f.included) {
		f.notes.Add(askStack, found.Opaque[dir]...)
	}
	return used
}

// readTerragrunt evaluates each unit in the environment of its instance, and drops the instances that Terragrunt would not deploy.
func (a *adoption) readTerragrunt() {
	kept := filter(a.instances, func(in *instance) bool {
		in.configuration = in.terragrunt
		if !in.inPlace() {
			return true
		}
		if in.selector != "" {
			in.selectEnvironment()
		}
		excluded := in.configuration.Excluded || a.terragruntReader.FilteredBy(in.home) != ""
		if excluded {
			a.notes.Add(noteExcluded, in.place(in.environment))
		}
		return !excluded
	})
	a.instanceSet = newInstanceSet(kept)
}

// locateTerragruntState sets the state address of a unit that runs in place. Terragrunt finds the state by itself, so the address
// serves only to detect shared states and readers.
func (in *instance) locateTerragruntState() {
	if in.configuration.LocalState {
		in.skip(askLocalState, in.home)
		return
	}
	if in.configuration.Assumed {
		in.remarks.Add(noteAssumed, in.dir)
		return
	}
	b := in.configuration.Backend
	settings := maps.Clone(b.Settings)
	for name := range b.Unknown {
		settings[name] = cmp.Or(settings[name], config.Unknown)
	}
	if address := backendTypes[b.Type].address; len(address) > 0 && settings[address[0]] != "" && len(in.questions) == 0 {
		in.state = newStateAddress(b.Type, settings, in.workspace)
	}
	if in.workspaceJob != "" && in.workspace == "" {
		in.skip(askJobWorkspace, in.place(in.workspaceJob))
	}
	if in.module.UsesWorkspace && in.workspace == "" {
		in.remarks.Add(noteTerragruntWorkspace, in.home)
	}
}

const noteTerragruntWorkspace = "the module uses terraform.workspace. If the job selects the workspace, pass --workspace ROOT:NAME"

// linkInPlace adds the dependencies of a unit that runs in place. It notes the paths, environment variables and secrets that the
// Unit's document cannot hold.
func (l linker) linkInPlace(in *instance) {
	for _, dir := range in.configuration.Dependencies {
		producers := in.closest(l.instancesAt(dir))
		if len(producers) != 1 {
			in.remarks.Add(noteNotAdopted, in.place(dir))
		} else if d := in.dependOn(producers[0]); d != nil {
			d.byTerragrunt = true
		}
	}
	if unresolved := in.configuration.Unresolved; len(unresolved) > 0 {
		in.remarks.Add(noteUnresolved, in.place(unresolved...))
	}
	for _, name := range slices.Sorted(maps.Keys(in.configuration.Variables)) {
		if name != in.selector {
			in.remarks.Add(noteJobVariables, name)
		}
	}
	for _, v := range in.variables {
		if v.Secret {
			in.remarks.Add(noteSecretVariable, in.place(v.Name))
		}
	}
}

// inPlaceValues returns the variables that Terragrunt passes to the module. If the inputs could not be evaluated, all variables of
// the module are unknown.
func (in *instance) inPlaceValues() config.Values {
	values := config.Values{}
	if in.configuration.Inputs == nil {
		for _, v := range in.module.Variables {
			values.Set(v.Name, nil)
		}
	}
	maps.Copy(values, in.configuration.Inputs)
	return values
}

// runInPlace adds the Terragrunt settings to the document of a unit that runs in place.
func (in *instance) runInPlace(u *scaffold.TerraformUnit) {
	u.Terragrunt = &scaffold.Terragrunt{Version: in.terragruntPin}
	u.OtherOutputs = nil
	if in.generated() {
		in.generateFromStack(u)
	}
	if in.selector != "" {
		u.Env = map[string]string{in.selector: in.selection}
	}
	for _, d := range in.dependencies {
		if d.byTerragrunt {
			u.Terragrunt.Dependencies = append(u.Terragrunt.Dependencies,
				scaffold.TerragruntDependency{Environment: in.environmentOf(d.producer), Unit: d.producer.name, SourcePath: d.producer.appliedPath()})
		}
	}
	slices.SortFunc(u.Terragrunt.Dependencies, func(a, b scaffold.TerragruntDependency) int {
		return cmp.Or(strings.Compare(a.Environment, b.Environment), strings.Compare(a.Unit, b.Unit))
	})
}

// generateFromStack completes the document of a unit that a Terragrunt stack generates. Its source.path is the stack's directory, which
// may also hold other units and their templates. Changes to those should not run this Unit, so source.inputs is narrowed to the stack
// file. If the unit's configuration could not be read, the whole directory stays an input, unless it is the whole repository.
func (in *instance) generateFromStack(u *scaffold.TerraformUnit) {
	u.Terragrunt.Unit = relative(in.dir, in.home)
	if in.configuration.Uncommitted { // otherwise each run finds these files itself
		u.ExtraInputs = filter(in.configuration.Files, func(name string) bool { return name != path.Join(in.dir, tgconfig.StackFile) })
	}
	if !in.configuration.Assumed || in.dir == "." {
		u.Inputs = []string{tgconfig.StackFile}
	}
}
