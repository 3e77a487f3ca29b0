package adopt

import (
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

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
