// Package application proposes Units for the Dockerfiles, Helm charts, Kustomize overlays and plain manifests of a repository, as
// they are. It reads files, and builds and renders nothing.
//
// A Fitter completes one Unit from its files, for create unit. A Survey finds all sources and connects them, and passes each to a
// Fitter, for init. A repository does not say to which registry and cluster it deploys, so those are Answers.
package application

import (
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/answerflag"
)

const (
	imageKind     = "OciImages"
	manifestsKind = "KubernetesManifests"
	releaseKind   = "HelmRelease"
)

// templateExtensions mark the files that a job fills in before it passes them to kubectl.
var templateExtensions = strings.Fields(".tpl .tmpl .template .envsubst .j2 .erb .in")

// A Scope limits the files of a Repository.
type Scope struct {
	// Exclude holds the patterns of directories and files that get no Unit.
	Exclude []string
	// Include lists directories that are searched even if they have a name such as examples.
	Include []string
	// Layout holds the directories of gitopsctr's own documents, which no Unit of manifests may select.
	Layout scaffold.Layout
}

// A Repository is a tree with an index of the files that may belong to an application. It parses each of them at most once.
type Repository struct {
	tree  fs.FS
	scope Scope
	// The lists are in the order of a walk, and include the excluded files.
	dockerfiles, chartDirs, kustomizationDirs, yamlFiles, templates, helmfiles []string
	// dataFiles holds, for each directory, the files in or below it that kubectl would read: YAML and JSON.
	dataFiles map[string][]string
	// plain returns the files with manifests that belong to no chart and no kustomization.
	plain func() []string
	// plainBelow returns them for each directory that they are in or below.
	plainBelow  func() map[string][]string
	values      func() valuesIndex
	isChart     map[string]bool
	skippedDirs []string
	links       map[string]bool

	manifests      map[string]manifestFile
	mappings       map[string]map[string]any
	valuesByChart  map[string][]valuesFile
	kustomizations map[string]*kustomization
}

// Scan indexes a tree. It skips the directories that it cannot read.
func Scan(tree fs.FS, scope Scope) *Repository {
	r := &Repository{tree: tree, scope: scope, dataFiles: map[string][]string{}, links: map[string]bool{}, manifests: map[string]manifestFile{},
		mappings: map[string]map[string]any{}, valuesByChart: map[string][]valuesFile{}, kustomizations: map[string]*kustomization{}}
	// The tree's own ReadDir follows symbolic links, which would find a source twice or loop.
	_ = fs.WalkDir(struct{ fs.FS }{tree}, ".", func(file string, entry fs.DirEntry, err error) error { // the function returns no error
		if err != nil || file == "." {
			return nil //nolint:nilerr // the search for Terraform roots reports it
		}
		if !entry.IsDir() {
			r.add(file, entry)
			return nil
		}
		isIncluded := slices.ContainsFunc(scope.Include, func(dir string) bool { return within(dir, file) })
		if !scaffold.IsSearched(entry.Name()) && !isIncluded {
			r.skippedDirs = append(r.skippedDirs, file)
			return fs.SkipDir
		}
		return nil
	})
	r.isChart = setOf(r.chartDirs)
	r.values = sync.OnceValue(r.newValuesIndex)
	r.plain = sync.OnceValue(r.findPlainFiles)
	r.plainBelow = sync.OnceValue(func() map[string][]string { return byParents(r.plain()) })
	return r
}

func (r *Repository) add(file string, entry fs.DirEntry) {
	name := entry.Name()
	if entry.Type()&fs.ModeSymlink != 0 {
		r.links[file] = true
	}
	if isYAML(file) {
		r.yamlFiles = append(r.yamlFiles, file)
	}
	if isYAML(file) || isJSON(file) {
		for _, dir := range parents(file) {
			r.dataFiles[dir] = append(r.dataFiles[dir], file)
		}
	}
	switch dir := path.Dir(file); {
	case isDockerfile(name):
		r.dockerfiles = append(r.dockerfiles, file)
	case slices.Contains(templateExtensions, path.Ext(name)):
		r.templates = append(r.templates, file)
	case helmfileName.MatchString(file):
		r.helmfiles = append(r.helmfiles, file)
	case name == chartFile:
		r.chartDirs = append(r.chartDirs, dir)
	case slices.Contains(kustomizationNames, name) && !slices.Contains(r.kustomizationDirs, dir):
		r.kustomizationDirs = append(r.kustomizationDirs, dir)
	}
}

// Paths returns the files and directories that --exclude and the ROOT of an answer may name.
func (r *Repository) Paths() []string {
	paths := slices.Concat(r.chartDirs, r.kustomizationDirs)
	for _, file := range slices.Concat(r.dockerfiles, r.plain(), r.templates) {
		paths = append(paths, file, path.Dir(file))
	}
	return paths
}

// HasApplication reports whether there is a Dockerfile, a chart, a kustomization or a workload that is not excluded.
func (r *Repository) HasApplication() bool {
	isWorkload := func(file string) bool {
		return r.includesFile(file) && !isFixture(path.Dir(file)) && r.manifestAt(file).hasWorkload()
	}
	return slices.ContainsFunc(r.dockerfiles, r.includesFile) ||
		slices.ContainsFunc(slices.Concat(r.chartDirs, r.kustomizationDirs), r.includes) ||
		slices.ContainsFunc(r.plain(), isWorkload)
}

// includes reports whether no pattern excludes a path.
func (r *Repository) includes(name string) bool {
	return !slices.ContainsFunc(r.scope.Exclude, func(pattern string) bool { return answerflag.Matches(pattern, name) })
}

// includesFile also asks for the directory, because the pattern "." matches only the top of the repository itself.
func (r *Repository) includesFile(file string) bool {
	return r.includes(file) && r.includes(path.Dir(file))
}

func (r *Repository) isFile(name string) bool {
	info, err := fs.Stat(r.tree, name)
	return err == nil && !info.IsDir()
}

func isYAML(file string) bool { return path.Ext(file) == ".yaml" || path.Ext(file) == ".yml" }

func isJSON(file string) bool { return path.Ext(file) == ".json" }

// parents returns the directories above a path of the repository, the nearest first: a/b, a and "." for a/b/c.
func parents(name string) (dirs []string) {
	for dir := path.Dir(name); dir != name; name, dir = dir, path.Dir(dir) {
		dirs = append(dirs, dir)
	}
	return dirs
}

// byParents returns, for each directory, the paths below it.
func byParents(names []string) map[string][]string {
	below := map[string][]string{}
	for _, name := range names {
		for _, dir := range parents(name) {
			below[dir] = append(below[dir], name)
		}
	}
	return below
}

// within reports whether name is dir or lies below it.
func within(name, dir string) bool {
	return dir == "." || name == dir || strings.HasPrefix(name, dir+"/")
}

// commonParent returns the deepest directory that contains both paths.
func commonParent(dir, name string) string {
	for !within(name, dir) {
		dir = path.Dir(dir)
	}
	return dir
}

// relative returns the path of a file as seen from dir.
func relative(dir, file string) string {
	if within(file, dir) {
		return strings.TrimPrefix(file, dir+"/")
	}
	return "../" + relative(path.Dir(dir), file)
}
