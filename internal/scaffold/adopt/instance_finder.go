package adopt

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// An instanceFinder decides in which environments each root is deployed, and returns one instance for each. It looks at one root at
// a time. The instances have no name and no state address yet.
type instanceFinder struct {
	environmentNames
	answers  Answers
	existing []ExistingUnit
}

// instancesOfAll returns the instances of the roots, in the order of the roots.
func (finder instanceFinder) instancesOfAll(roots []*root) instanceSet {
	var instances []*instance
	for _, r := range roots {
		instances = append(instances, finder.instancesOf(r)...)
	}
	return newInstanceSet(instances)
}

// instancesOf returns one instance per environment of a root. If --environments names the root's environments, that list decides. An
// instance that was discovered for one of them keeps its files and workspace.
func (finder instanceFinder) instancesOf(r *root) []*instance {
	found := finder.discoverInstances(r)
	names := finder.answers.environmentsOf(r)
	if names == nil {
		return found
	}
	if len(names) == 1 && len(found) == 1 { // the answer only renames the environment, so the instance keeps its files
		found[0].environment = names[0]
		found[0].label = lists.AppendNew(found[0].label, names[0])
		return found
	}
	chosen := finder.inEnvironments(r, names...)
	for i, in := range chosen {
		if at := slices.IndexFunc(found, func(other *instance) bool { return other.environment == in.environment }); at >= 0 {
			chosen[i] = found[at]
		}
	}
	return chosen
}

// discoverInstances infers the instances of a root from the most reliable evidence that it has. The cases are in that order.
func (finder instanceFinder) discoverInstances(r *root) []*instance {
	answered := finder.answers.statePerEnvironment(r)
	switch {
	case slices.ContainsFunc(r.atlantis, (*atlantisProject).isVariant):
		return finder.atlantisInstances(r)
	case r.dirEnvironment != "":
		return finder.inEnvironments(r, r.dirEnvironment)
	case r.selector != "":
		return finder.selectorInstances(r)
	case len(r.environmentBackendFiles()) > 0:
		return finder.backendFileInstances(r)
	case answered && len(finder.declared) > 0:
		return finder.inEnvironments(r, finder.declared...)
	}
	if workspaces := r.workspaceKeys(); len(workspaces) > 0 {
		instances := finder.inEnvironments(r, workspaces...)
		for i, in := range instances {
			in.workspace = workspaces[i]
			if !answered {
				in.remarks.Add(noteMapWorkspaces, r.place(workspaces...))
			}
		}
		return instances
	}
	if names := r.varFileEnvironments(); len(names) > 0 {
		instances := finder.inEnvironments(r, names...)
		if r.environmentVarFiles()[0].shared && finder.answers.environmentsOf(r) == nil {
			for _, in := range instances {
				in.remarks.Add(noteAssumedEnvironments, r.place(names...))
			}
		}
		return instances
	}
	return []*instance{{root: r, environment: finder.fallback}}
}

// inEnvironments returns a new instance of the root for each of the environments.
func (finder instanceFinder) inEnvironments(r *root, names ...string) (instances []*instance) {
	for _, name := range names {
		name = resourceName(name, finder.fallback)
		instances = append(instances, &instance{root: r, environment: name, label: label{name}})
	}
	return instances
}

// backendFileInstances returns one instance for each label of the root's backend files. A label that is part of a longer one gets
// none: with [prod] and [prod eu], both files apply to one instance.
func (finder instanceFinder) backendFileInstances(r *root) (instances []*instance) {
	perEnvironment := map[string]int{}
	for _, f := range slices.Backward(r.environmentBackendFiles()) { // longest labels first
		if !slices.ContainsFunc(instances, func(in *instance) bool { return in.label.includes(f.label) }) {
			instances = append(instances, &instance{root: r, environment: resourceName(f.label[0], finder.fallback), label: f.label})
			perEnvironment[f.label[0]]++
		}
	}
	for _, in := range instances {
		if perEnvironment[in.label[0]] > 1 { // [prod eu] and [prod us] become the environments prod-eu and prod-us
			in.environment = resourceName(strings.Join(in.label, "-"), in.environment)
		}
	}
	return instances
}

// workspaceKeys returns the keys of the map that the root indexes with terraform.workspace, which are the only workspaces in which
// it can run. It returns nil if they include the default workspace, which may or may not be deployed.
func (r *root) workspaceKeys() []string {
	if !r.usesWorkspaces() {
		return nil
	}
	keys := r.evaluator.WorkspaceKeys(r.dir, (&instance{root: r}).values())
	if slices.Contains(keys, defaultWorkspace) {
		return nil
	}
	return keys
}
