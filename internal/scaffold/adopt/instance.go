package adopt

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config/terragrunt"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

const defaultWorkspace = "default"

// An instance is a root with one state. It becomes one Unit.
type instance struct {
	*root
	environment, name string
	// label selects the root's files. It is empty if nothing names an environment.
	label label
	// workspace is empty if nothing names one.
	workspace string
	// varFiles and backendFiles are relative to the top of the repository.
	varFiles, backendFiles []string
	settings               *document.Node
	variables              []scaffold.Variable
	state                  stateAddress
	dependencies           []*dependency
	// consumed reports that another instance may depend on this one.
	consumed bool
	// observed are the outputs that other instances read.
	observed               []string
	tool                   program
	version, terragruntPin string
	// configuration is the Terragrunt unit, evaluated with selection as the value of its selector.
	configuration *terragrunt.Unit
	selection     string
	project       *atlantisProject
	existing      *ExistingUnit
	// deployed reports that another program may have deployed the instance, so that its new Unit is marked as existing.
	deployed bool
	// questions prevent the Unit from being written; remarks accompany it.
	questions, remarks notes
}

func (in *instance) skip(question, place string) { in.questions.add(question, place) }

func (in *instance) skipped() bool { return len(in.questions) > 0 && in.existing == nil }

// place names the root and details in it, for a note.
func (r *root) place(details ...string) string {
	return fmt.Sprintf("%s (%s)", r.home, strings.Join(details, ", "))
}

func (a *adoption) indexInstances() {
	a.byHome = map[string][]*instance{}
	for _, in := range a.instances {
		a.byHome[in.home] = append(a.byHome[in.home], in)
	}
}

func (a *adoption) instancesAt(home string) []*instance { return a.byHome[path.Clean(home)] }

// usesWorkspaces reports whether the source shows that the root may run outside the default workspace.
func (r *root) usesWorkspaces() bool {
	b := r.module.Backend
	if b == nil || r.terragrunt != nil || b.Settings["workspaces.name"] != "" {
		return false
	}
	return b.Type == "cloud" || b.Settings["workspaces.prefix"] != "" || b.Settings["workspace_key_prefix"] != "" ||
		b.Settings["workspace_dir"] != "" && b.Settings["path"] == "" ||
		slices.ContainsFunc(r.withLocalModules(r.dir), func(dir string) bool { return r.moduleAt(dir).AsksWorkspace })
}

// mayUseWorkspaces also covers a root that has var files for several environments and no other way to separate their states.
func (r *root) mayUseWorkspaces() bool {
	return r.usesWorkspaces() || r.dirEnvironment == "" && len(r.environmentFiles(true)) == 0 && len(r.varFileEnvironments()) > 1 &&
		r.module.Backend != nil && r.module.Backend.Settings["workspaces.name"] == ""
}

// hasVariants reports whether workspaces or the root's own files select its environment.
func (r *root) hasVariants() bool {
	return r.usesWorkspaces() || slices.ContainsFunc(r.files, func(f *valueFile) bool { return f.selectsEnvironment && !f.shared })
}

func (r *root) varFileEnvironments() (names []string) {
	for _, f := range r.environmentFiles(false) {
		names = appendNew(names, f.label[0])
	}
	return names
}

// instancesOf returns one instance per environment of a root.
func (a *adoption) instancesOf(r *root) []*instance {
	found := a.discoverInstances(r)
	names := a.Answers.environmentsOf(r)
	if names == nil {
		return found
	}
	if len(names) == 1 && len(found) == 1 { // the only instance moves, and keeps its files
		found[0].environment, found[0].label = names[0], appendNew(found[0].label, names[0])
		return found
	}
	chosen := a.inEnvironments(r, names...)
	for i, in := range chosen {
		if at := slices.IndexFunc(found, func(other *instance) bool { return other.environment == in.environment }); at >= 0 {
			chosen[i] = found[at]
		}
	}
	return chosen
}

// discoverInstances uses the most reliable evidence that the root has.
func (a *adoption) discoverInstances(r *root) []*instance {
	declared, answered := a.Answers.declaredEnvironments(), a.Answers.statePerEnvironment(r)
	switch {
	case slices.ContainsFunc(r.atlantis, (*atlantisProject).isVariant):
		return a.atlantisInstances(r)
	case r.dirEnvironment != "":
		return a.inEnvironments(r, r.dirEnvironment)
	case r.inPlace() && r.selector != "":
		return a.selectorInstances(r)
	case len(r.environmentFiles(true)) > 0:
		return a.backendFileInstances(r)
	case answered && len(declared) > 0:
		return a.inEnvironments(r, declared...)
	}
	if workspaces := r.workspaceKeys(); len(workspaces) > 0 {
		instances := a.inEnvironments(r, workspaces...)
		for i, in := range instances {
			if in.workspace = workspaces[i]; !answered {
				in.remarks.add(noteMapWorkspaces, r.place(workspaces...))
			}
		}
		return instances
	}
	if names := r.varFileEnvironments(); len(names) > 0 {
		instances := a.inEnvironments(r, names...)
		if r.environmentFiles(false)[0].shared && a.Answers.environmentsOf(r) == nil {
			for _, in := range instances {
				in.remarks.add(noteAssumedEnvironments, r.place(names...))
			}
		}
		return instances
	}
	return []*instance{{root: r, environment: a.Environment}}
}

func (a *adoption) inEnvironments(r *root, names ...string) (instances []*instance) {
	for _, name := range names {
		name = resourceName(name, a.Environment)
		instances = append(instances, &instance{root: r, environment: name, label: label{name}})
	}
	return instances
}

// backendFileInstances returns one instance per label, except for labels that another one extends.
func (a *adoption) backendFileInstances(r *root) (instances []*instance) {
	count := map[string]int{}
	for _, f := range slices.Backward(r.environmentFiles(true)) { // longest labels first
		if !slices.ContainsFunc(instances, func(in *instance) bool { return in.label.includes(f.label) }) {
			instances = append(instances, &instance{root: r, environment: resourceName(f.label[0], a.Environment), label: f.label})
			count[f.label[0]]++
		}
	}
	for _, in := range instances {
		if count[in.label[0]] > 1 {
			in.environment = resourceName(strings.Join(in.label, "-"), in.environment)
		}
	}
	return instances
}

// resolve makes paths that are relative to the root relative to the repository. An empty path means no file.
func (r *root) resolve(files []string) (paths []string) {
	for _, file := range files {
		if file != "" {
			paths = appendNew(paths, path.Join(r.dir, file))
		}
	}
	return paths
}

// workspaceKeys returns the only workspaces in which the root can run. It returns nil if they include the default workspace,
// which may or may not be deployed.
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
