package adopt

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config/terragrunt"
)

// A root is a directory in which Terraform runs.
type root struct {
	*repository
	// dir holds the module. home is the directory by which users know it; the two differ only for Terragrunt units. One that
	// runs in place has its own directory as dir, wherever its module is, or that of the stack that generates home.
	dir, home string
	module    *config.Module
	// dirEnvironment is the element of home that names an environment, if any.
	dirEnvironment string
	// files are the var files and backend files that may apply to the root.
	files []*valueFile
	// nested are the directories of other roots below dir.
	nested   []string
	atlantis []*atlantisProject
	// terragrunt is set for a Terragrunt unit, and rendered too if the unit is converted.
	terragrunt *terragrunt.Unit
	rendered   *renderedUnit
	// selector is the environment variable that selects the unit's state, if any.
	selector string
	// takesWorkspace and takesBackend report that the answers without a ROOT apply.
	takesWorkspace, takesBackend bool
}

// A repository is a tree with an index of its Terraform files.
type repository struct {
	tree             config.Tree
	reader           config.Reader
	evaluator        *config.Evaluator
	terragruntReader *terragrunt.Reader
	// moduleDirs are the directories with Terraform files, tofuDirs those with files that only OpenTofu reads.
	moduleDirs, tofuDirs                   map[string]bool
	terragruntDirs, stackDirs              []string
	valueFiles, lockFiles, automationFiles []string
	// pinned caches the results of pinsIn.
	pinned map[string][2]evidence
}

func newRepository(tree config.Tree) *repository {
	repo := &repository{tree: tree, moduleDirs: map[string]bool{}, tofuDirs: map[string]bool{}, pinned: map[string][2]evidence{}}
	repo.evaluator = config.NewEvaluator(tree, &repo.reader)
	repo.terragruntReader = terragrunt.NewReader(tree, &repo.reader)
	return repo
}

func (repo *repository) exists(name string) bool {
	_, err := fs.Stat(repo.tree, name)
	return err == nil
}

func (repo *repository) moduleAt(dir string) *config.Module {
	return repo.reader.Module(repo.tree, dir, repo.tofuDirs[dir])
}

func (repo *repository) root(dir string) *root {
	return &root{repository: repo, dir: dir, home: dir, module: repo.moduleAt(dir)}
}

// withLocalModules returns dir and the directories of the local modules that it calls, directly or not.
func (repo *repository) withLocalModules(dir string) []string {
	return append([]string{dir}, repo.reader.LocalModules(repo.tree, dir, repo.tofuDirs[dir])...)
}

// moduleDir returns the directory of the root module, or "" if it is outside the repository.
func (r *root) moduleDir() string {
	if r.inPlace() {
		return r.terragrunt.Module
	}
	return r.dir
}

func (r *root) declares(variable string) bool {
	_, declared := r.module.Variable(variable)
	return declared
}

// findRoots finds the Terragrunt units, the directories with a backend, and those that configure a provider and are not called
// as a module.
func (a *adoption) findRoots() error {
	if err := a.index(); err != nil {
		return fmt.Errorf("search for Terraform files: %w", err)
	}
	dirs := slices.Sorted(maps.Keys(a.moduleDirs))
	usedByTerragrunt := a.findTerragruntRoots()
	for _, r := range a.roots {
		usedByTerragrunt[r.dir] = true
	}
	for _, pattern := range a.Answers.Exclude {
		if !slices.ContainsFunc(slices.Concat(dirs, a.terragruntDirs, a.stackDirs), func(dir string) bool { return matches(pattern, dir) }) {
			return &AnswerError{"exclude", noSuchRoot(pattern)}
		}
	}
	called := map[string]bool{}
	for _, dir := range dirs {
		for _, source := range a.moduleAt(dir).Calls {
			called[path.Join(dir, source)] = true
		}
	}
	for _, dir := range filter(dirs, a.included) {
		library := slices.Contains(strings.Split(dir, "/"), "modules")
		switch m := a.moduleAt(dir); {
		case usedByTerragrunt[dir]:
		case m.Backend == nil && (called[dir] || library):
		case len(a.terragruntDirs)+len(a.stackDirs) > 0 && library && len(m.Backend.Settings)+len(m.Backend.Unknown) == 0: // Terragrunt has the settings
		case !m.Complete:
			a.notes.add(askUnreadable, dir)
		case m.Backend != nil || m.Providers:
			a.roots = append(a.roots, a.root(dir))
		}
	}
	nested := map[string][]string{}
	for _, r := range filter(a.roots, func(r *root) bool { return !called[r.dir] }) {
		for dir := r.dir; dir != "."; {
			dir = path.Dir(dir)
			nested[dir] = append(nested[dir], r.dir)
		}
	}
	for _, r := range a.roots {
		r.nested = nested[r.dir]
	}
	return nil
}

func (a *adoption) included(dir string) bool {
	return !slices.ContainsFunc(slices.Concat(a.Answers.Exclude, a.Unmanaged), func(pattern string) bool { return matches(pattern, dir) })
}

func (a *adoption) index() error {
	// The tree's own ReadDir follows symbolic links, which would find a root twice or loop.
	return fs.WalkDir(struct{ fs.FS }{a.tree}, ".", func(file string, entry fs.DirEntry, err error) error {
		name, dir := path.Base(file), path.Dir(file)
		switch extension := path.Ext(strings.TrimSuffix(name, ".json")); {
		case file == ".":
			return err
		case err != nil:
			a.notes.add(askUnreadable, file)
		case entry.IsDir() && (ignoredDir(name) || a.isLink(file)):
			return fs.SkipDir
		case name == lockFile:
			a.lockFiles = append(a.lockFiles, file)
		case entry.IsDir(), strings.HasPrefix(name, "."):
		case name == terragrunt.StackFile:
			a.stackDirs = append(a.stackDirs, dir)
		case isAutomation(file):
			a.automationFiles = append(a.automationFiles, file)
		case terragrunt.IsConfigFile(name):
			if last := len(a.terragruntDirs) - 1; last < 0 || a.terragruntDirs[last] != dir { // it may have both syntaxes
				a.terragruntDirs = append(a.terragruntDirs, dir)
			}
		case extension == ".tofu":
			a.moduleDirs[dir], a.tofuDirs[dir] = true, true
		case extension == ".tf":
			a.moduleDirs[dir] = true
		case slices.Contains(valueFileExtensions, extension):
			a.valueFiles = append(a.valueFiles, file)
		}
		return nil
	})
}

// isLink reports a link in the tree of a commit, which lists links as their targets.
func (repo *repository) isLink(name string) bool {
	tree, resolves := repo.tree.(driver.Tree)
	if !resolves {
		return false
	}
	target, _ := tree.Real(name)
	return target != name
}

func ignoredDir(name string) bool {
	return strings.HasPrefix(name, ".") && name != terragrunt.StackDir ||
		slices.Contains([]string{"node_modules", "vendor", "examples", "testdata"}, name)
}

// below reports whether dir is strictly inside parent.
func below(dir, parent string) bool {
	return dir != parent && (parent == "." || strings.HasPrefix(dir, parent+"/"))
}

func within(dir, parent string) bool { return dir == parent || below(dir, parent) }

// relative returns the path of file as seen from dir. Both are relative to the top of the repository.
func relative(dir, file string) string {
	up := ""
	for !below(file, dir) && dir != "." {
		dir, up = path.Dir(dir), up+"../"
	}
	return up + strings.TrimPrefix(file, dir+"/")
}
