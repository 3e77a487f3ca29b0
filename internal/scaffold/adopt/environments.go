package adopt

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config/terragrunt"
)

// These words are hints. Environments with other names are recognized by their position and by their siblings.
var (
	commonEnvironments = strings.Fields(`dev develop development test testing qa int integration stage staging stg uat preprod
		preproduction nonprod nonproduction preview sandbox demo prod prd production`)
	// groupEnvironments name an environment only as a directory of roots. A root with such a name is just a root.
	groupEnvironments = strings.Fields("global shared mgmt management")
	// environmentParents contain one entry per environment.
	environmentParents = strings.Fields("environments environment envs env stages workspaces")
	// containers are left out of Unit names.
	containers = slices.Concat(environmentParents, []string{terragrunt.StackDir}, strings.Fields(`terraform tf tofu opentofu infra
		infrastructure iac live stacks roots deployments deployment deploy accounts projects components`))
)

func oneOf(list []string, word string) bool { return slices.Contains(list, strings.ToLower(word)) }

func (a *adoption) isEnvironment(name string) bool {
	return oneOf(commonEnvironments, name) || oneOf(a.Answers.declaredEnvironments(), name) || name == a.Environment && name != "live"
}

// A directoryIndex describes the directories that have roots in or below them.
type directoryIndex struct {
	// roots maps each directory to these roots, by their relative paths ("." for itself).
	roots map[string]map[string]*root
	// children holds the subdirectories by parent, and suggestive those of them whose names suggest an environment.
	children, suggestive map[string][]string
	// listed are the names of the entries of directories such as envs.
	listed map[string]bool
}

func (a *adoption) indexDirectories() *directoryIndex {
	index := &directoryIndex{roots: map[string]map[string]*root{}, children: map[string][]string{}, suggestive: map[string][]string{},
		listed: map[string]bool{}}
	for _, r := range a.roots {
		for _, dir := range ancestry(r.home) {
			if index.roots[dir] == nil {
				index.roots[dir] = map[string]*root{}
			}
			index.roots[dir][path.Clean("."+strings.TrimPrefix(r.home, dir))] = r
		}
	}
	for dir := range index.roots {
		parent, name := path.Dir(dir), path.Base(dir)
		index.children[parent] = append(index.children[parent], dir)
		if a.isEnvironment(name) || !index.isRoot(dir) && slices.ContainsFunc(words(name), a.isEnvironment) {
			index.suggestive[parent] = append(index.suggestive[parent], dir)
		}
		index.listed[name] = index.listed[name] || isListed(dir)
	}
	return index
}

func (index *directoryIndex) isRoot(dir string) bool { return index.roots[dir]["."] != nil }

// isListed reports whether dir is an entry of a directory such as envs, or of a stack in one.
func isListed(dir string) bool {
	return oneOf(environmentParents, path.Base(strings.TrimSuffix(path.Dir(dir), "/"+terragrunt.StackDir)))
}

// placeRoots finds the directory, if any, that names the environment of each root.
func (a *adoption) placeRoots() {
	index := a.indexDirectories()
	rules, parallel := index.rules(), index.parallelTrees()
	for _, r := range a.roots {
		r.dirEnvironment = a.environmentDir(r, index, rules)
		if a.findSelector(r); r.dirEnvironment == "" && !r.hasVariants() && r.selector == "" {
			a.notes.add(noteParallelTrees, filter(ancestry(r.home), func(dir string) bool { return parallel[dir] })...)
		}
	}
}

// A rule reports whether a directory names an environment.
type rule func(dir string) bool

// environmentDir tries the rules from the most reliable to the least, each from the top of the repository down.
func (a *adoption) environmentDir(r *root, index *directoryIndex, others []rule) string {
	rules := []rule{func(dir string) bool {
		return a.isEnvironment(path.Base(dir)) && (!index.isRoot(path.Dir(dir)) || !r.hasVariants())
	}}
	if !r.hasVariants() {
		rules = append(rules, others...)
	}
	find := func(dirs []string, rules ...rule) string {
		for _, applies := range rules {
			if i := slices.IndexFunc(dirs, applies); i >= 0 {
				return path.Base(dirs[i])
			}
		}
		return ""
	}
	dirs := filter(ancestry(r.home), func(dir string) bool { return path.Base(dir) != terragrunt.StackDir })
	if r.generated() { // in the stack of an environment, a unit named prod only manages something for prod
		if name := find(dirs[:len(dirs)-1], rules...); name != "" {
			return name
		}
	}
	if !r.hasVariants() {
		rules = append(rules, func(dir string) bool { return path.Base(dir) == "live" })
	}
	return find(dirs, rules...)
}

// rules returns the rules for directories whose own name is not enough.
func (index *directoryIndex) rules() []rule {
	resembles := map[string]bool{}
	for parent, suggestive := range index.suggestive {
		for _, dir := range suggestive {
			for _, other := range index.children[parent] {
				if other != dir && (!resembles[dir] || !resembles[other]) && index.alike(dir, other) {
					resembles[dir], resembles[other] = true, true
				}
			}
		}
	}
	return []rule{
		isListed,
		func(dir string) bool { return resembles[dir] },
		func(dir string) bool { return oneOf(groupEnvironments, path.Base(dir)) && !index.isRoot(dir) },
		func(dir string) bool {
			return index.listed[path.Base(dir)] && slices.ContainsFunc(index.suggestive[path.Dir(dir)], func(other string) bool { return other != dir })
		},
		func(dir string) bool { // non-prod
			return !index.isRoot(dir) && oneOf(commonEnvironments, strings.Join(words(path.Base(dir)), ""))
		},
	}
}

// parallelTrees returns the directories that have several roots, and a sibling with the same ones.
func (index *directoryIndex) parallelTrees() map[string]bool {
	parallel, first := map[string]bool{}, map[string]string{}
	for dir, roots := range index.roots {
		if len(roots) < 2 {
			continue
		}
		key := strings.Join(append(slices.Sorted(maps.Keys(roots)), path.Dir(dir)), "\x00")
		if other, ok := first[key]; ok {
			parallel[dir], parallel[other] = true, true
		}
		first[key] = dir
	}
	return parallel
}

// ancestry returns a, a/b and a/b/c for a/b/c.
func ancestry(dir string) []string {
	if dir == "." {
		return nil
	}
	return append(ancestry(path.Dir(dir)), dir)
}

// alike reports whether two directories contain a root of the same name, or are roots that call the same local modules.
func (index *directoryIndex) alike(a, b string) bool {
	for name, r := range index.roots[a] {
		other := index.roots[b][name]
		if other != nil && (name != "." || len(r.module.Calls) > 0 && maps.Equal(r.module.Calls, other.module.Calls)) {
			return true
		}
	}
	return false
}
