package adopt

import (
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
)

// A root is a directory in which Terraform runs.
type root struct {
	*repository
	// dir is the source.path of the root's Units: the directory of its module. For a Terragrunt unit that runs in place, it is instead
	// the unit's own directory, or that of the stack that generates it.
	dir string
	// home is the directory by which users know the root, and which notes and answers name. It differs from dir only for Terragrunt
	// units, where it is the unit's own directory.
	home   string
	module *config.Module
	// dirEnvironment is the directory name in the root's path that names its environment, such as prod in envs/prod/vpc, or "".
	dirEnvironment string
	// files are the var files and backend files that may apply to the root.
	files []*valueFile
	// nested are the directories of other roots below dir.
	nested   []string
	atlantis []*atlantisProject
	// terragrunt is set for a Terragrunt unit.
	terragrunt *tgconfig.Unit
	// selector is the environment variable that selects the unit's state, if any.
	selector string
	// workspaceJob is a script or CI configuration that may select a workspace for the root, or "".
	workspaceJob string
	// takesWorkspace and takesBackend report whether --workspace and --backend-config apply to the root if they name no ROOT.
	takesWorkspace, takesBackend bool
}

// A repository is a tree with an index of its Terraform files.
type repository struct {
	tree             config.Tree
	reader           config.Reader
	evaluator        *config.Evaluator
	terragruntReader *tgconfig.Reader
	// moduleDirs are the directories with Terraform files, tofuDirs those with files that only OpenTofu reads.
	moduleDirs, tofuDirs                   map[string]bool
	terragruntDirs, stackDirs              []string
	valueFiles, lockFiles, automationFiles []string
	// plainFiles may be var files too, but only if the user says so.
	plainFiles []string
}

func newRepository(tree config.Tree) *repository {
	repo := &repository{tree: tree, moduleDirs: map[string]bool{}, tofuDirs: map[string]bool{}}
	repo.evaluator = config.NewEvaluator(tree, &repo.reader)
	repo.terragruntReader = tgconfig.NewReader(tree, &repo.reader)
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

// below reports whether dir is strictly inside parent.
func below(dir, parent string) bool {
	return dir != parent && (parent == "." || strings.HasPrefix(dir, parent+"/"))
}

func within(dir, parent string) bool { return dir == parent || below(dir, parent) }

// relative returns the path of file as seen from dir. Both are relative to the top of the repository.
func relative(dir, file string) string {
	up := ""
	for !below(file, dir) && dir != "." {
		dir = path.Dir(dir)
		up += "../"
	}
	return up + strings.TrimPrefix(file, dir+"/")
}
