package application

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// allYAML are the patterns of a Unit that takes every YAML file below its source.
var allYAML = []string{"**/*.yaml", "**/*.yml"}

// findPlainFiles returns the files with manifests that belong to no chart and no kustomization.
func (r *Repository) findPlainFiles() []string {
	owners := setOf(slices.Concat(r.chartDirs, r.kustomizationDirs))
	listed := map[string]bool{}
	for _, dir := range r.kustomizationDirs {
		if k := r.kustomizationAt(dir); k != nil {
			for _, file := range k.files {
				listed[file] = true
			}
		}
	}
	return filter(r.dataFiles["."], func(file string) bool {
		// A source at the top of the repository does not own everything below it.
		isAtTop := path.Dir(file) == "." || within(file, "templates") || within(file, "crds")
		isOwned := isBelowAny(file, owners) || (isAtTop && owners["."])
		if listed[file] || isOwned {
			return false
		}
		return r.manifestAt(file).typed && !r.manifestAt(file).forTool
	})
}

// plainDirs returns the directories that each get one Unit for some of the files.
//
// A directory with a workload gets one, which also takes its subdirectories. Manifests elsewhere, such as k8s/ingress.yaml beside
// k8s/api and k8s/web, move that Unit up to the nearest directory around both, provided that it holds no other sources, and no variants
// of one workload.
func (r *Repository) plainDirs(files []string, names environmentNames) []string {
	workloads := filter(files, func(file string) bool { return r.manifestAt(file).hasWorkload() })
	found := setOf(distinct(workloads, path.Dir))
	workloadsBelow := byParents(workloads)
	otherSourcesBelow := byParents(slices.Concat(r.dockerfiles, r.chartDirs, r.kustomizationDirs))
	nearestWithWorkload := func(file string) string {
		dir := path.Dir(file)
		for dir != "." && len(workloadsBelow[dir]) == 0 {
			dir = path.Dir(dir)
		}
		return dir
	}
	for _, dir := range distinct(filter(files, func(file string) bool { return !r.manifestAt(file).forController }), nearestWithWorkload) {
		if dir != "." && len(otherSourcesBelow[dir]) == 0 && !r.hasVariants(workloadsBelow[dir], names) {
			found[dir] = true
		}
	}
	return filter(slices.Sorted(maps.Keys(found)), func(dir string) bool { return !isBelowAny(dir, found) })
}

// isBelowAny reports whether a path lies below one of the directories, other than the top of the repository.
func isBelowAny(name string, dirs map[string]bool) bool {
	return slices.ContainsFunc(parents(name), func(dir string) bool { return dir != "." && dirs[dir] })
}

// hasVariants reports whether files in two directories declare one workload for the same environment.
func (r *Repository) hasVariants(files []string, names environmentNames) bool {
	type deployed struct {
		object
		environment string
	}
	dirs := map[deployed]string{}
	for _, file := range files {
		for _, o := range filter(r.manifestAt(file).objects, object.isWorkload) {
			key := deployed{o, names.ofFile(file)}
			if dir, seen := dirs[key]; seen && dir != path.Dir(file) {
				return true
			}
			dirs[key] = path.Dir(file)
		}
	}
	return false
}

// takes reports whether the Unit of dir reaches a directory. That of the repository root takes no subdirectories.
func takes(dir, other string) bool { return other == dir || (dir != "." && within(other, dir)) }

// A plainSet holds the plain manifests of a directory that apply to one environment.
type plainSet struct {
	contents
	dir   string
	files []string
	// notes are about the files that it leaves out, and those that it takes only in this environment.
	notes scaffold.Notes
}

// plainSetAt selects the manifests below dir for an environment, which is one of names.
func (r *Repository) plainSetAt(dir, environment string, names environmentNames) plainSet {
	set := plainSet{dir: dir}
	files := filter(r.plainBelow()[dir], func(file string) bool { return takes(dir, path.Dir(file)) && r.includesFile(file) })
	hasWorkload := slices.ContainsFunc(files, func(file string) bool { return r.manifestAt(file).hasWorkload() })
	// If two files declare one object, the first keeps it: that of the environment, or else the one with the shorter path.
	isCommon := func(file string) bool { return names.ofFile(relative(dir, file)) == "" }
	slices.SortStableFunc(files, func(a, b string) int { return cmp.Compare(len(a), len(b)) })
	isDeclared := map[object]bool{}
	specific := filter(files, func(file string) bool { return !isCommon(file) })
	for _, file := range slices.Concat(specific, filter(files, isCommon)) {
		f := r.manifestAt(file)
		name := relative(dir, file)
		named := names.ofFile(name)
		switch {
		case names.setAside(path.Dir(name)) != "":
			set.notes.Add(names.setAside(path.Dir(name)), file)
		case named != "" && !slices.Contains(names, named):
			set.notes.Add(noteFileOfOtherEnvironment, file)
		case named != "" && named != environment:
			if names.ofFile(path.Base(name)) != "" {
				set.notes.Add(noteFileOfOneEnvironment, file)
			}
		case f.invalid || r.links[file]:
			set.notes.Add(noteInvalidManifest, file)
		case f.forController && hasWorkload:
			set.notes.Add(noteControllerFile, file)
		case slices.ContainsFunc(f.objects, func(o object) bool { return isDeclared[o] }):
			set.notes.Add(noteRepeatedObject, file)
		default:
			set.files = append(set.files, file)
			set.add(f.contents)
			maps.Copy(isDeclared, setOf(f.objects))
			if named != "" && names.ofFile(path.Base(name)) != "" {
				set.notes.Add(noteFileOfOneEnvironment, file)
			}
		}
	}
	slices.Sort(set.files)
	set.notes.Add(noteNoManifest, r.otherFilesBeside(set)...)
	return set
}

// otherFilesBeside returns the files that kubectl would read from the directories of a set, but that are no plain manifests.
func (r *Repository) otherFilesBeside(set plainSet) []string {
	isPlain := setOf(r.plainBelow()[set.dir])
	isUsed := setOf(distinct(set.files, path.Dir))
	return filter(r.dataFiles[set.dir], func(file string) bool {
		isWanted := r.includesFile(file) && !slices.Contains(resource.ProjectFileNames(), file)
		return isUsed[path.Dir(file)] && !isPlain[file] && isWanted
	})
}

var globSyntax = regexp.MustCompile(`[*?\[]`)

// patterns returns the value of materialize.paths that selects exactly the files of a set. It prefers wildcards, so that the Unit also
// deploys the files that are added later.
func (r *Repository) patterns(set plainSet) (patterns []string) {
	isTaken := setOf(set.files)
	hasJSON := slices.ContainsFunc(set.files, isJSON)
	others := filter(r.dataFiles[set.dir], func(file string) bool { return !isTaken[file] && (hasJSON || isYAML(file)) })
	hasDocuments := within(r.scope.Layout.EnvironmentsPath, set.dir) || within(r.scope.Layout.StackTemplatesPath, set.dir)
	if len(others) == 0 && !hasDocuments && !r.hasUnsearchedDir(set.dir) {
		if hasJSON {
			return append(slices.Clone(allYAML), "**/*.json")
		}
		return allYAML
	}
	hasOthers := setOf(distinct(others, path.Dir))
	for _, file := range set.files {
		name := globSyntax.ReplaceAllString(relative(set.dir, file), "[$0]")
		if !hasOthers[path.Dir(file)] && path.Dir(file) != "." { // the repository root gets gitopsctr.yaml
			name = path.Join(path.Dir(name), "*"+path.Ext(name))
		}
		if !slices.Contains(patterns, name) {
			patterns = append(patterns, name)
		}
	}
	return patterns
}

// hasUnsearchedDir reports whether Scan has skipped a directory below dir, whose files a recursive pattern would select.
func (r *Repository) hasUnsearchedDir(dir string) bool {
	return slices.ContainsFunc(r.skippedDirs, func(skipped string) bool { return within(skipped, dir) })
}

// hasTemplateSyntax reports whether a text holds a variable that a script replaces before it deploys.
func hasTemplateSyntax(text string) bool { return strings.ContainsAny(text, "${<") }
