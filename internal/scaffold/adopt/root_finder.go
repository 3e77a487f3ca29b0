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
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/answerflag"
)

// A rootFinder searches a repository for its roots. That is the first step of Propose, and Gaps repeats it.
type rootFinder struct {
	*repository
	// exclude and unmanaged are the patterns of directories that get no Unit, from --exclude and from the Project.
	exclude, unmanaged []string
	// applicationPaths may be excluded too.
	applicationPaths []string
	// assignments are the answers of --environments, and hiddenDirs the hidden directories that none of them names.
	assignments []answer
	hiddenDirs  []string
	roots       []*root
	// notes are the notes that belong to no single instance.
	notes scaffold.Notes
}

func newRootFinder(tree config.Tree, exclude, unmanaged []string) *rootFinder {
	return &rootFinder{repository: newRepository(tree), exclude: exclude, unmanaged: unmanaged}
}

// findRoots finds the Terragrunt units, the directories with a backend, and those that configure a provider and are not called
// as a module.
func (f *rootFinder) findRoots() error {
	if err := f.index(); err != nil {
		return fmt.Errorf("search for Terraform files: %w", err)
	}
	dirs := slices.Sorted(maps.Keys(f.moduleDirs))
	usedByTerragrunt := f.findTerragruntRoots()
	for _, r := range f.roots {
		usedByTerragrunt[r.dir] = true
	}
	excludable := slices.Concat(dirs, f.terragruntDirs, f.stackDirs, f.applicationPaths)
	for _, pattern := range f.exclude {
		matches := func(dir string) bool { return answerflag.Matches(pattern, dir) }
		if !slices.ContainsFunc(excludable, matches) && !slices.ContainsFunc(f.hiddenRoots(), matches) {
			return &answerflag.Error{Flag: "exclude", Problem: noSuchRoot(pattern)}
		}
	}
	called := map[string]bool{}
	for _, dir := range dirs {
		for _, source := range f.moduleAt(dir).Calls {
			called[path.Join(dir, source)] = true
		}
	}
	for _, dir := range filter(dirs, f.included) {
		if !usedByTerragrunt[dir] {
			f.addTerraformRoot(dir, called[dir])
		}
	}
	f.findNestedRoots(called)
	return nil
}

// addTerraformRoot adds the module in dir if it is a root. called reports whether another module calls it.
func (f *rootFinder) addTerraformRoot(dir string, called bool) {
	module := f.moduleAt(dir)
	isLibrary := slices.Contains(strings.Split(dir, "/"), "modules")
	if module.Backend == nil && (called || isLibrary) {
		return
	}
	hasTerragrunt := len(f.terragruntDirs)+len(f.stackDirs) > 0
	if hasTerragrunt && isLibrary && len(module.Backend.Settings)+len(module.Backend.Unknown) == 0 {
		return // the empty backend block is for Terragrunt to fill in
	}
	if !module.Complete {
		f.notes.Add(askUnreadable, dir)
		return
	}
	if module.Backend != nil || module.Providers {
		f.roots = append(f.roots, f.root(dir))
	}
}

// findNestedRoots records in each root the roots below it, except those that are also called as modules.
func (f *rootFinder) findNestedRoots(called map[string]bool) {
	nested := map[string][]string{}
	for _, r := range filter(f.roots, func(r *root) bool { return !called[r.dir] }) {
		for dir := r.dir; dir != "."; {
			dir = path.Dir(dir)
			nested[dir] = append(nested[dir], r.dir)
		}
	}
	for _, r := range f.roots {
		r.nested = nested[r.dir]
	}
}

// included reports whether dir may get a Unit.
func (f *rootFinder) included(dir string) bool {
	return !slices.ContainsFunc(slices.Concat(f.exclude, f.unmanaged), func(pattern string) bool { return answerflag.Matches(pattern, dir) })
}

// index walks the tree and fills in the repository's lists of files and directories.
func (f *rootFinder) index() error {
	// The tree's own ReadDir follows symbolic links, which would find a root twice or loop.
	return fs.WalkDir(struct{ fs.FS }{f.tree}, ".", func(file string, entry fs.DirEntry, err error) error {
		name := path.Base(file)
		dir := path.Dir(file)
		isIgnored := !scaffold.IsSearched(name) && name != tgconfig.StackDir
		switch extension := extensionOf(name); {
		case file == ".":
			return err
		case err != nil:
			f.notes.Add(askUnreadable, file)
		case entry.IsDir() && (isIgnored || f.isLink(file)):
			return fs.SkipDir
		case entry.IsDir() && scaffold.IsHidden(file) && !f.isRequested(file):
			f.hiddenDirs = append(f.hiddenDirs, file)
			return fs.SkipDir
		case name == lockFile:
			f.lockFiles = append(f.lockFiles, file)
		case entry.IsDir(), strings.HasPrefix(name, "."):
			return nil
		case name == tgconfig.StackFile:
			f.stackDirs = append(f.stackDirs, dir)
		case isAutomation(file):
			f.automationFiles = append(f.automationFiles, file)
		case tgconfig.IsConfigFile(name):
			if last := len(f.terragruntDirs) - 1; last < 0 || f.terragruntDirs[last] != dir { // it may have both syntaxes
				f.terragruntDirs = append(f.terragruntDirs, dir)
			}
		case extension == ".tofu":
			f.moduleDirs[dir] = true
			f.tofuDirs[dir] = true
		case extension == ".tf":
			f.moduleDirs[dir] = true
		case slices.Contains(valueFileExtensions, extension):
			f.valueFiles = append(f.valueFiles, file)
		case slices.Contains(plainExtensions, path.Ext(name)):
			f.plainFiles = append(f.plainFiles, file)
		}
		return nil
	})
}

// extensionOf returns the extension of a file in either syntax: .tf for main.tf and for main.tf.json.
func extensionOf(file string) string { return path.Ext(strings.TrimSuffix(file, ".json")) }

// isLink reports whether name is a symbolic link in the tree of a commit. Such a tree lists a link with the type of its target.
func (repo *repository) isLink(name string) bool {
	tree, resolves := repo.tree.(driver.Tree)
	if !resolves {
		return false
	}
	target, _ := tree.Real(name)
	return target != name
}
