package adopt

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// unit returns the document of an instance.
func (in *instance) unit() scaffold.TerraformUnit {
	u := scaffold.TerraformUnit{Environment: in.environment, Name: in.name, SourcePath: in.dir, Existing: in.deployed,
		Backend: in.settings, Variables: in.variables, Outputs: slices.Sorted(slices.Values(in.observed))}
	if len(in.nested) > 0 {
		u.Inputs = in.inputPatterns(".")
	}
	if in.workspace != defaultWorkspace {
		u.Workspace = in.workspace
	}
	u.Tool = string(in.tool)
	u.Version = in.version
	for _, file := range in.varFiles {
		u.VarFiles = append(u.VarFiles, relative(in.dir, file))
	}
	for _, file := range in.backendFiles {
		u.BackendFiles = append(u.BackendFiles, relative(in.dir, file))
	}
	for _, o := range in.module.Outputs {
		if !slices.Contains(u.Outputs, o.Name) && !o.Secret {
			u.OtherOutputs = append(u.OtherOutputs, o.Name)
		}
	}
	for _, d := range in.dependencies {
		switch {
		case d.byTerragrunt: // runInPlace adds it
		case d.readsState:
			u.RemoteStates = append(u.RemoteStates, scaffold.RemoteState{Environment: in.environmentOf(d.producer),
				Unit: d.producer.name, Outputs: d.producer.recorded()})
		default:
			u.DependsOn = append(u.DependsOn, d.producer.name)
		}
	}
	if in.inPlace() {
		in.runInPlace(&u)
	}
	return u
}

// recorded returns the outputs that the instance's Receipts hold. A Unit that reads its state gets a reference to each of them. New
// Environments have the policy equalInputs: carry, under which a consumer runs again only if a value that it refers to has changed.
func (in *instance) recorded() []string {
	if in.existing != nil {
		return slices.Sorted(slices.Values(in.existing.Outputs))
	}
	return slices.Sorted(slices.Values(in.observed))
}

// inputPatterns returns patterns for all files in a subdirectory of the root, except those of nested roots.
func (r *root) inputPatterns(sub string) (patterns []string) {
	entries, _ := r.tree.ReadDir(path.Join(r.dir, sub)) // rootFinder.index has reported an unreadable directory
	for _, e := range entries {
		name := path.Join(sub, e.Name())
		switch dir := path.Join(r.dir, name); {
		case !e.IsDir():
			patterns = lists.AppendNew(patterns, path.Join(sub, "*"))
		case strings.HasPrefix(e.Name(), "."), slices.Contains(r.nested, dir):
		case slices.ContainsFunc(r.nested, func(nested string) bool { return below(nested, dir) }):
			patterns = append(patterns, r.inputPatterns(name)...)
		default:
			patterns = append(patterns, name+"/**/*")
		}
	}
	// A local module that the root calls is an input even if it lies inside a nested root.
	for _, dir := range r.withLocalModules(r.dir) {
		if sub == "." && slices.ContainsFunc(r.nested, func(nested string) bool { return within(dir, nested) }) {
			patterns = append(patterns, relative(r.dir, dir)+"/**/*")
		}
	}
	slices.Sort(patterns)
	return patterns
}
