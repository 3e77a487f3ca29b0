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

// A directoryIndex maps each directory to the roots in or below it, by their relative paths ("." for itself).
type directoryIndex map[string]map[string]*root

// placeRoots finds the directory, if any, that names the environment of each root.
func (a *adoption) placeRoots() {
	index := directoryIndex{}
	for _, r := range a.roots {
		for _, dir := range ancestry(r.home) {
			if index[dir] == nil {
				index[dir] = map[string]*root{}
			}
			index[dir][path.Clean("."+strings.TrimPrefix(r.home, dir))] = r
		}
	}
	for _, r := range a.roots {
		r.dirEnvironment = a.environmentDir(r, index)
		if a.findSelector(r); r.dirEnvironment != "" || r.hasVariants() || r.selector != "" {
			continue
		}
		for _, dir := range ancestry(r.home) {
			if len(index[dir]) > 1 && slices.ContainsFunc(index.siblings(dir), func(other string) bool {
				return maps.EqualFunc(index[dir], index[other], func(_, _ *root) bool { return true })
			}) {
				a.notes.add(noteParallelTrees, dir)
			}
		}
	}
}

// environmentDir tries the rules from the most reliable to the least, each from the top of the repository down.
func (a *adoption) environmentDir(r *root, index directoryIndex) string {
	isRoot := func(dir string) bool { return index[dir]["."] != nil }
	suggestsEnvironment := func(dir string) bool {
		return a.isEnvironment(path.Base(dir)) || !isRoot(dir) && slices.ContainsFunc(words(path.Base(dir)), a.isEnvironment)
	}
	rules := []func(dir string) bool{
		func(dir string) bool {
			return a.isEnvironment(path.Base(dir)) && (!isRoot(path.Dir(dir)) || !r.hasVariants())
		},
		func(dir string) bool {
			return oneOf(environmentParents, path.Base(strings.TrimSuffix(path.Dir(dir), "/"+terragrunt.StackDir)))
		},
		func(dir string) bool {
			return slices.ContainsFunc(index.siblings(dir), func(other string) bool {
				return (suggestsEnvironment(dir) || suggestsEnvironment(other)) && index.alike(dir, other)
			})
		},
		func(dir string) bool { return oneOf(groupEnvironments, path.Base(dir)) && !isRoot(dir) },
		func(dir string) bool {
			return slices.ContainsFunc(index.siblings(dir), suggestsEnvironment) && index.listsEnvironment(path.Base(dir))
		},
		func(dir string) bool {
			return !isRoot(dir) && oneOf(commonEnvironments, strings.Join(words(path.Base(dir)), ""))
		}, // non-prod
		func(dir string) bool { return path.Base(dir) == "live" },
	}
	if r.hasVariants() {
		rules = rules[:1]
	}
	dirs := filter(ancestry(r.home), func(dir string) bool { return path.Base(dir) != terragrunt.StackDir })
	for _, rule := range rules {
		if i := slices.IndexFunc(dirs, rule); i >= 0 {
			return path.Base(dirs[i])
		}
	}
	return ""
}

// ancestry returns a, a/b and a/b/c for a/b/c.
func ancestry(dir string) []string {
	if dir == "." {
		return nil
	}
	return append(ancestry(path.Dir(dir)), dir)
}

func (index directoryIndex) siblings(dir string) (dirs []string) {
	parent, _ := path.Split(dir)
	for other := range index {
		if name, ok := strings.CutPrefix(other, parent); ok && other != dir && !strings.Contains(name, "/") {
			dirs = append(dirs, other)
		}
	}
	return dirs
}

// listsEnvironment reports whether any directory such as envs has an entry of this name.
func (index directoryIndex) listsEnvironment(name string) bool {
	for dir := range index {
		if path.Base(dir) == name && oneOf(environmentParents, path.Base(path.Dir(dir))) {
			return true
		}
	}
	return false
}

// alike reports whether two directories contain a root of the same name, or are roots that call the same local modules.
func (index directoryIndex) alike(a, b string) bool {
	for name, r := range index[a] {
		other := index[b][name]
		if other != nil && (name != "." || len(r.module.Calls) > 0 && maps.Equal(r.module.Calls, other.module.Calls)) {
			return true
		}
	}
	return false
}
