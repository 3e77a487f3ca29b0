package adopt

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A coverage finds the parts of a Terraform repository that its Units do not cover.
type coverage validation.Coverage

// Adopted reports whether the Project has a Terraform Unit. Without one, another tool deploys the roots.
func Adopted(c validation.Coverage) bool {
	return slices.ContainsFunc(c.Units, func(u validation.CoveredUnit) bool { return u.Unit.Kind == "Terraform" })
}

// maxRootsShown limits the directories that one warning names.
const maxRootsShown = 10

// Gaps returns warnings about the roots that have no Unit, or none in one of the given environments. It also warns about each Unit of those
// that lacks a Terragrunt dependency, reads another Unit's state without a reference to it, or is excluded by Terragrunt.
func Gaps(of validation.Coverage, environments []string) []validation.Gap {
	c := coverage(of)
	finder, byDir := newRootFinder(c.Tree, nil, c.Project.Unmanaged), c.unitsByDir()
	gaps := c.rootGaps("", c.rootsWithoutUnit(finder))
	for _, warning := range slices.Concat(c.terragruntGaps(finder, byDir, environments), c.remoteStateGaps(finder.repository, environments)) {
		gaps = append(gaps, validation.Gap{Warning: warning})
	}
	return append(gaps, c.environmentGaps(finder, byDir, environments)...)
}

func (c coverage) unitsByDir() map[string][]validation.CoveredUnit {
	byDir := map[string][]validation.CoveredUnit{}
	for _, u := range c.Units {
		dir := c.dirOf(u.Unit.Spec)
		byDir[dir] = append(byDir[dir], u)
	}
	return byDir
}

// nearestEnvironment returns the first environment with a Unit in the closest parent of a directory. It skips the promoted ones, whose
// plans look for gaps only after an edit of their own Units.
func (c coverage) nearestEnvironment(dir string) string {
	for dir != "." {
		dir = path.Dir(dir)
		for _, u := range c.Units {
			isBelow := dir == "." || strings.HasPrefix(c.dirOf(u.Unit.Spec), dir+"/")
			if isBelow && !slices.Contains(c.Promoted, u.Environment) {
				return u.Environment
			}
		}
	}
	return ""
}

// An uncovered is a root that lacks a Unit, with the files that call for one.
type uncovered struct {
	dir   string
	files []string
}

// rootGaps returns the warnings about the roots that an environment lacks, or all if it is "". A root with a file that is not merged yet
// gets one on that file, which the pull request shows. The others share one on the Project.
func (c coverage) rootGaps(environment string, roots []uncovered) (gaps []validation.Gap) {
	subject := "no Unit"
	if environment != "" {
		subject += " of " + environment
	}
	warning := func(file string, line, column int32, dirs ...string) *document.Error {
		return &document.Error{File: file, Line: line, Column: column,
			Message: subject + " deploys the Terraform configuration in " + wording.Some(dirs, maxRootsShown),
			Fix:     "to add the Units, run " + c.initCommand() + "; list directories that are left out on purpose in the Project's spec.unmanaged"}
	}
	isAdded := func(file string) bool { return c.IsAdded != nil && c.IsAdded(file) }
	var merged []string
	for _, r := range roots {
		if i := slices.IndexFunc(r.files, isAdded); i >= 0 {
			gaps = append(gaps, validation.Gap{Warning: warning(r.files[i], 1, 1, r.dir), CommentIn: cmp.Or(environment, c.nearestEnvironment(r.dir))})
		} else {
			merged = append(merged, r.dir)
		}
	}
	if len(merged) > 0 {
		line, column := c.Project.Document.Locate("/spec/unmanaged")
		gaps = append(gaps, validation.Gap{Warning: warning(c.Project.File, line, column, merged...)})
	}
	return gaps
}

// configurationIn returns the configuration files of a root.
func (c coverage) configurationIn(dir string) (files []string) {
	entries, _ := c.Tree.ReadDir(dir) // a Terragrunt stack generates the directories of its units
	for _, entry := range entries {
		if config.IsModuleFile(entry.Name()) || tgconfig.IsConfigFile(entry.Name()) {
			files = append(files, path.Join(dir, entry.Name()))
		}
	}
	return files
}

// dirOf returns the directory that a Unit deploys, with links resolved, or "" if it has no source.
func (c coverage) dirOf(spec *document.Node) string {
	dir := resource.AppliedPath(spec)
	if dir == "" {
		return ""
	}
	if real, exists := c.Tree.Real(path.Clean(dir)); exists {
		return real
	}
	return path.Clean(dir)
}

// rootsWithoutUnit returns the roots that should have a Unit in this Project, and have none.
func (c coverage) rootsWithoutUnit(finder *rootFinder) (roots []uncovered) {
	deployed, withoutTerragrunt := c.deployedDirs()
	if slices.ContainsFunc(c.Units, c.hasMissingSource) {
		return nil // validation reports the misspelt source.path
	}
	if err := finder.findRoots(); err != nil {
		return nil // validation of the Units reports an unreadable repository
	}
	for _, r := range finder.roots {
		// A Unit may deploy the module of a Terragrunt unit with plain Terraform.
		hasUnit := deployed[r.home] || withoutTerragrunt[r.moduleDir()]
		excluded := r.terragrunt != nil && (r.terragrunt.Excluded || finder.terragruntReader.FilteredBy(r.home) != "")
		if !hasUnit && !excluded && !c.inOtherProject(finder.repository, r.home) {
			roots = append(roots, uncovered{dir: r.home, files: c.configurationIn(r.home)})
		}
	}
	return roots
}

// deployedDirs returns the directories that any Unit deploys, and those that a Terraform Unit deploys without Terragrunt.
func (c coverage) deployedDirs() (deployed, withoutTerragrunt map[string]bool) {
	specs := slices.Clone(c.Specs)
	for _, u := range c.Units {
		specs = append(specs, u.Unit.Spec)
	}
	deployed = map[string]bool{}
	withoutTerragrunt = map[string]bool{}
	for _, spec := range specs {
		dir := c.dirOf(spec)
		deployed[dir] = true
		if dir != "" && spec.Has("terraform") && !resource.RunsTerragrunt(spec) {
			withoutTerragrunt[dir] = true
		}
	}
	return deployed, withoutTerragrunt
}

// hasMissingSource reports whether a Terraform Unit names a directory of this tree that does not exist.
func (c coverage) hasMissingSource(u validation.CoveredUnit) bool {
	source := u.Unit.Source()
	if source == nil || source.Revision != "" || u.Unit.Kind != "Terraform" {
		return false
	}
	_, exists := c.Tree.Real(path.Clean(source.Path))
	return !exists
}

// inOtherProject reports whether the nearest Project file in or above dir belongs to another Project.
func (c coverage) inOtherProject(repo *repository, dir string) bool {
	for ; dir != path.Dir(c.Project.File); dir = path.Dir(dir) {
		if slices.ContainsFunc(resource.ProjectFileNames(), func(name string) bool { return repo.exists(path.Join(dir, name)) }) {
			return true
		}
		if dir == "." {
			break
		}
	}
	return false
}

// Teams often start a root in dev, and later extend it to production by adding prod.tfvars and prod.tfbackend. This file finds the roots
// that have a Unit in some environments, and would get one in another from the init that the warning advises.

// defaultEnvironment is the default of init's flag --environment.
const defaultEnvironment = "production"

// initOptions returns the options of an init that adds Units to the existing Environments, and no other Environment.
func (c coverage) initOptions() Options {
	// An environment such as shared is no value for the variable of a Terragrunt unit, and takes Units without being named.
	names := filter(c.Environments, func(name string) bool { return !scaffold.IsGroupEnvironment(name) })
	if len(names) == 0 {
		names = c.Environments
	}
	o := Options{Project: c.Project.Name, Environment: defaultEnvironment, Environments: c.Environments, Unmanaged: c.Project.Unmanaged,
		Answers: Answers{Environments: []string{strings.Join(names, ",")}}}
	for _, u := range c.Units {
		o.Existing = append(o.Existing, Existing(u.Environment, map[string]*resource.AuthoredUnit{u.Name: u.Unit})...)
	}
	return o
}

// initCommand returns the command that has the initOptions.
func (c coverage) initCommand() string {
	return "gitopsctr init --environments " + c.initOptions().Answers.Environments[0]
}

// environmentGaps returns the warnings about the deployed roots that one of some environments lacks. finder has found the roots.
func (c coverage) environmentGaps(finder *rootFinder, byDir map[string][]validation.CoveredUnit, environments []string) (gaps []validation.Gap) {
	isLacking := func(in *instance) bool {
		units := byDir[in.home]
		hasUnit := slices.ContainsFunc(units, func(u validation.CoveredUnit) bool { return u.Environment == in.environment })
		isChecked := slices.Contains(environments, in.environment) && !slices.Contains(c.Unexpanded, in.environment)
		selectsEnvironment := len(in.label) > 0 && in.dirEnvironment == "" && in.terragrunt == nil
		return isChecked && selectsEnvironment && len(units) > 0 && !hasUnit
	}
	o := c.initOptions()
	if !slices.ContainsFunc(newAdoption(finder, o).instances, isLacking) { // the remaining steps cost much more
		return nil
	}
	a, err := adopt(c.Tree, o)
	if err != nil {
		return nil // init reports it
	}
	lacking := map[string][]uncovered{}
	for _, in := range filter(a.instances, isLacking) {
		files := in.filesUnusedBy(byDir[in.home])
		if !in.skipped() && in.existing == nil && (len(files) > 0 || in.workspace != "") {
			lacking[in.environment] = append(lacking[in.environment], uncovered{dir: in.home, files: files})
		}
	}
	for _, environment := range slices.Sorted(maps.Keys(lacking)) {
		gaps = append(gaps, c.rootGaps(environment, lacking[environment])...)
	}
	return gaps
}

// filesUnusedBy returns the var files and backend files of the instance that none of some Units names.
func (in *instance) filesUnusedBy(units []validation.CoveredUnit) []string {
	used := map[string]bool{}
	for _, u := range units {
		settings := u.Unit.Spec.Get("terraform")
		for _, name := range slices.Concat(settings.Get("varFiles").Strs(), settings.Get("backendFiles").Strs()) {
			used[path.Join(in.dir, name)] = true
		}
	}
	return filter(slices.Concat(in.varFiles, in.backendFiles), func(file string) bool { return !used[file] })
}
