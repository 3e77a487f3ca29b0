package adopt

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// Words in paths that hint at environments. The rules of directoryIndex also recognize environments with other names.
var (
	// environmentParents contain one entry per environment.
	environmentParents = strings.Fields("environments environment envs env stages workspaces")
	// containers are generic directory names, which are left out of Unit names.
	containers = slices.Concat(environmentParents, []string{tgconfig.StackDir}, strings.Fields(`terraform tf tofu opentofu infra
		infrastructure iac live stacks roots deployments deployment deploy accounts projects components`))
)

// oneOf reports whether a list of lower-case words contains word, in any case.
func oneOf(list []string, word string) bool { return slices.Contains(list, strings.ToLower(word)) }

// environmentNames recognizes the names of environments in paths, file names and default values.
type environmentNames struct {
	// declared are the names that --environments gives without a ROOT.
	declared []string
	// fallback is Options.Environment.
	fallback string
}

// isEnvironment reports whether a name is a common name for an environment, or one that the user gave.
func (n environmentNames) isEnvironment(name string) bool {
	if scaffold.IsCommonEnvironment(name) || oneOf(n.declared, name) {
		return true
	}
	return name == n.fallback && name != "live" // a directory named live often contains all environments
}

// A directoryIndex describes the directories that have roots in or below them.
type directoryIndex struct {
	environmentNames
	// roots maps each directory to the roots in or below it, keyed by their relative paths ("." for the directory itself).
	roots map[string]map[string]*root
	// children maps each directory to its subdirectories.
	children map[string][]string
	// suggestive maps each directory to the subdirectories whose names suggest an environment.
	suggestive map[string][]string
	// listed holds the names that occur as entries of a directory such as envs.
	listed map[string]bool
	// ofComponents holds the directories that only have such a name.
	ofComponents map[string]bool
}

func indexDirectories(roots []*root, names environmentNames) *directoryIndex {
	index := &directoryIndex{roots: map[string]map[string]*root{}, children: map[string][]string{}, suggestive: map[string][]string{},
		listed: map[string]bool{}, ofComponents: componentDirs(roots, names), environmentNames: names}
	for _, r := range roots {
		for _, dir := range ancestry(r.home) {
			if index.roots[dir] == nil {
				index.roots[dir] = map[string]*root{}
			}
			index.roots[dir][path.Clean("."+strings.TrimPrefix(r.home, dir))] = r
		}
	}
	for dir := range index.roots {
		parent := path.Dir(dir)
		name := path.Base(dir)
		index.children[parent] = append(index.children[parent], dir)
		if names.isEnvironment(name) || (!index.isRoot(dir) && slices.ContainsFunc(scaffold.Words(name), names.isEnvironment)) {
			index.suggestive[parent] = append(index.suggestive[parent], dir)
		}
		index.listed[name] = index.listed[name] || index.isListed(dir)
	}
	return index
}

func (index *directoryIndex) isRoot(dir string) bool { return index.roots[dir]["."] != nil }

// isListed reports whether dir is an entry of a directory that lists environments.
func (index *directoryIndex) isListed(dir string) bool {
	return isEnvironmentEntry(dir) && !index.ofComponents[path.Dir(dir)]
}

// isEnvironmentEntry reports whether dir is an entry of a directory such as envs, as envs/blue is. The directory into which a Terragrunt stack
// generates its units may lie between the two.
func isEnvironmentEntry(dir string) bool {
	return oneOf(environmentParents, path.Base(strings.TrimSuffix(path.Dir(dir), "/"+tgconfig.StackDir)))
}

// findEnvironmentDirs sets root.dirEnvironment to the directory, if any, that names the environment of each root: prod for
// envs/prod/network. It also finds the selectors of Terragrunt units. If nothing names a root's environment but it is in one of several
// parallel trees, such as eu/network and us/network, a note asks whether those are environments.
func (a *adoption) findEnvironmentDirs() {
	index := indexDirectories(a.roots, a.environmentNames)
	rules := index.rules()
	parallel := index.parallelTrees()
	for _, r := range a.roots {
		r.dirEnvironment = index.environmentDir(r, rules)
		a.findSelector(r)
		if r.dirEnvironment == "" && !r.hasVariants() && r.selector == "" {
			a.notes.Add(noteParallelTrees, filter(ancestry(r.home), func(dir string) bool { return parallel[dir] })...)
		}
	}
}

// A rule reports whether a directory names an environment.
type rule func(dir string) bool

// environmentDir returns the element of the root's path that names its environment, or "". A directory with a known environment name
// is the best evidence. The weaker rules, and last a directory named live, count only if the root does not select its environment
// with its own files or workspaces.
func (index *directoryIndex) environmentDir(r *root, weaker []rule) string {
	hasKnownName := func(dir string) bool {
		return index.isEnvironment(path.Base(dir)) && (!index.isRoot(path.Dir(dir)) || !r.hasVariants())
	}
	rules := []rule{hasKnownName}
	if !r.hasVariants() {
		rules = append(rules, weaker...)
	}
	dirs := filter(ancestry(r.home), func(dir string) bool { return path.Base(dir) != tgconfig.StackDir })
	if r.generated() {
		// Try the directories above a generated unit first. In the stack of dev, a unit named prod still belongs to dev.
		if name := firstMatch(dirs[:len(dirs)-1], rules); name != "" {
			return name
		}
	}
	if !r.hasVariants() {
		rules = append(rules, func(dir string) bool { return path.Base(dir) == "live" })
	}
	return firstMatch(dirs, rules)
}

// firstMatch tries each rule in turn on all directories, and returns the base name of the first directory that passes, or "".
func firstMatch(dirs []string, rules []rule) string {
	for _, applies := range rules {
		if i := slices.IndexFunc(dirs, applies); i >= 0 {
			return path.Base(dirs[i])
		}
	}
	return ""
}

// rules returns the rules that recognize an environment directory whose name is not a known environment, most reliable first.
func (index *directoryIndex) rules() []rule {
	similar := index.similarSiblings()
	return []rule{index.isListed, func(dir string) bool { return similar[dir] }, index.isGroup, index.isListedElsewhere, index.isHyphenated}
}

// similarSiblings returns the pairs of sibling directories that have similar roots, if the name of one suggests an environment. With
// prod/network and blue/network, it contains prod and blue.
func (index *directoryIndex) similarSiblings() map[string]bool {
	similar := map[string]bool{}
	for parent, suggestive := range index.suggestive {
		for _, dir := range suggestive {
			for _, other := range index.children[parent] {
				alreadyMarked := similar[dir] && similar[other]
				if other != dir && !alreadyMarked && index.alike(dir, other) {
					similar[dir] = true
					similar[other] = true
				}
			}
		}
	}
	return similar
}

// isGroup reports whether dir has a name such as global or shared, and is not itself a root. A root with such a name is just a root.
func (index *directoryIndex) isGroup(dir string) bool {
	return scaffold.IsGroupEnvironment(path.Base(dir)) && !index.isRoot(dir)
}

// isListedElsewhere reports whether a directory such as envs has an entry with the name of dir, and a sibling of dir suggests an
// environment. If envs/blue exists, it accepts dns/blue next to dns/prod.
func (index *directoryIndex) isListedElsewhere(dir string) bool {
	isSibling := func(other string) bool { return other != dir }
	return index.listed[path.Base(dir)] && slices.ContainsFunc(index.suggestive[path.Dir(dir)], isSibling)
}

// isHyphenated reports whether dir has a common environment name with separators in it, such as non-prod, and is not itself a root.
func (index *directoryIndex) isHyphenated(dir string) bool {
	return !index.isRoot(dir) && scaffold.IsCommonEnvironment(strings.Join(scaffold.Words(path.Base(dir)), ""))
}

// parallelTrees returns the directories that contain several roots and have a sibling with roots at the same relative paths.
func (index *directoryIndex) parallelTrees() map[string]bool {
	parallel := map[string]bool{}
	first := map[string]string{}
	for dir, roots := range index.roots {
		if len(roots) < 2 {
			continue
		}
		key := strings.Join(append(slices.Sorted(maps.Keys(roots)), path.Dir(dir)), "\x00")
		if other, ok := first[key]; ok {
			parallel[dir] = true
			parallel[other] = true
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
		if other == nil {
			continue
		}
		if name != "." {
			return true
		}
		if len(r.module.Calls) > 0 && maps.Equal(r.module.Calls, other.module.Calls) {
			return true
		}
	}
	return false
}

// componentDirs returns the directories that are named like envs, but list the parts of one environment. That shows if one of their
// entries is a root that depends on another, as env/api on env/hosted_zone. A known name such as prod or shared is no such evidence,
// because environments do depend on a shared one.
func componentDirs(roots []*root, names environmentNames) map[string]bool {
	entries := map[string][]*root{}
	for _, r := range roots {
		name := path.Base(r.home)
		if isEnvironmentEntry(r.home) && !names.isEnvironment(name) && !scaffold.IsGroupEnvironment(name) {
			entries[path.Dir(r.home)] = append(entries[path.Dir(r.home)], r)
		}
	}
	maps.DeleteFunc(entries, func(_ string, siblings []*root) bool { return len(siblings) < 2 })
	dirs := map[string]bool{}
	for dir, siblings := range entries {
		dirs[dir] = slices.ContainsFunc(siblings, func(r *root) bool { return r.dependsOnAny(siblings) })
	}
	return dirs
}

// dependsOnAny reports whether the root names another of the roots as a Terragrunt dependency, or reads its state. There are no instances
// yet, so only the states that need no answers count.
func (r *root) dependsOnAny(roots []*root) bool {
	others := filter(roots, func(other *root) bool { return other != r })
	if r.terragrunt != nil {
		return slices.ContainsFunc(others, func(other *root) bool { return slices.Contains(r.terragrunt.Dependencies, other.home) })
	}
	for _, read := range r.evaluator.StateReads(r.dir, defaultWorkspace, (&instance{root: r}).values()) {
		address := newStateAddress(read.Backend, read.Settings, read.Workspace)
		writes := func(other *root) bool {
			backend := other.module.Backend
			return backend != nil && newStateAddress(backend.Type, backend.Settings, defaultWorkspace).mayBe(address)
		}
		if slices.ContainsFunc(others, writes) {
			return true
		}
	}
	return false
}
