package adopt

import (
	"cmp"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// A unitMatcher recognizes the instances that already have a Unit, so that running init again gives none of them a second one.
type unitMatcher struct {
	existing []ExistingUnit
	answers  Answers
	// project is Options.Project, which Unit names can be made from.
	project string
}

// matchExistingUnits gives each instance that already has a Unit that Unit's environment and name.
func (m unitMatcher) matchExistingUnits(instances []*instance) {
	bySource := map[string][]*instance{}
	for _, in := range instances {
		for _, dir := range lists.AppendNew(lists.AppendNew([]string{in.home}, in.appliedPath()), in.moduleDir()) {
			bySource[dir] = append(bySource[dir], in)
		}
	}
	for _, u := range m.existing {
		if in := m.instanceOf(u, bySource[u.appliedPath()]); in != nil {
			in.existing = &u
			in.environment = u.Environment
			in.name = u.Name
		}
	}
}

// instanceOf returns the instance that an existing Unit describes, even if the user has renamed or moved the Unit. It narrows the
// candidates by source, then by environment and then by name, until one is left. It returns nil if none matches.
func (m unitMatcher) instanceOf(u ExistingUnit, found []*instance) *instance {
	for _, same := range []func(*instance) bool{
		func(in *instance) bool { return in.mayBe(u) },
		func(in *instance) bool { return in.environment == u.Environment },
		func(in *instance) bool {
			return in.shortName(in.home, m.project) == u.Name || resourceName(in.home, "") == u.Name
		},
	} {
		found = filter(found, same)
		if len(found) == 1 && found[0].existing == nil && !m.addsEnvironment(found[0], u) {
			return found[0]
		}
	}
	return nil
}

func (u ExistingUnit) appliedPath() string {
	return path.Clean(cmp.Or(resource.AppliedPath(u.Spec), u.SourcePath))
}

// mayBe reports whether an existing Unit has the instance's source. A Terragrunt unit matches whether its Unit runs it in place or
// runs its module with plain Terraform. Otherwise init would write a second Unit for the same state.
func (in *instance) mayBe(u ExistingUnit) bool {
	source := u.appliedPath()
	if source == in.appliedPath() || source == in.home {
		return true
	}
	if source != in.moduleDir() {
		return false
	}
	// The Unit runs the module of this Terragrunt unit, so it may have replaced it. Several units can share a module, so compare their
	// states. If the state is unknown or may depend on environment variables, the environment must decide.
	backend := in.terragrunt.Backend
	if backend == nil || len(in.terragrunt.Variables) > 0 {
		return in.environment == u.Environment || in.selector != ""
	}
	differs := func(setting string) bool {
		existing := u.Spec.Path("terraform", "backend", setting).Str()
		return existing != "" && existing != backend.Settings[setting] && !isUnknown(backend.Settings[setting])
	}
	return !slices.ContainsFunc(backendTypes[backend.Type].address, differs)
}

// addsEnvironment reports whether the instance deploys the root of an existing Unit to a further environment, with a state of its
// own. The instance is then not that Unit.
func (m unitMatcher) addsEnvironment(in *instance, u ExistingUnit) bool {
	if in.environment == u.Environment {
		return false
	}
	if in.hasVariants() || in.hasPartialBackend() || m.answers.statePerEnvironment(in.root) {
		return true
	}
	return in.selector != "" && in.dirEnvironment == ""
}
