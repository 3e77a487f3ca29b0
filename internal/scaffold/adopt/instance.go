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
	// settings are the backend settings that the Unit's document holds.
	settings     *document.Node
	variables    []scaffold.Variable
	state        stateAddress
	dependencies []*dependency
	// consumed reports that another instance may depend on this one.
	consumed bool
	// observed are the outputs that other instances read.
	observed []string
	tool     program
	// version and terragruntPin are the versions of the tool and of Terragrunt that the document pins, if any.
	version, terragruntPin string
	// configuration is the Terragrunt unit, evaluated with selection as the value of the root's selector variable.
	configuration *terragrunt.Unit
	selection     string
	// project is the Atlantis project that the instance was made from, if any.
	project *atlantisProject
	// existing is the Unit that already describes the instance, if any.
	existing *ExistingUnit
	// deployed reports that another program may have deployed the instance, so that its new Unit is marked as existing.
	deployed bool
	// questions are the reasons why the instance gets no Unit. remarks are printed only if it gets a new one.
	questions, remarks notes
}

func (in *instance) skip(question, place string) { in.questions.add(question, place) }

func (in *instance) skipped() bool { return len(in.questions) > 0 && in.existing == nil }

// place returns the root's directory with details in brackets, as a note shows it.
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
	backend := r.module.Backend
	if backend == nil || r.terragrunt != nil || backend.Settings["workspaces.name"] != "" {
		return false
	}
	settings := backend.Settings
	hasPrefix := settings["workspaces.prefix"] != "" || settings["workspace_key_prefix"] != ""
	hasOnlyWorkspaceDir := settings["workspace_dir"] != "" && settings["path"] == ""
	if backend.Type == "cloud" || hasPrefix || hasOnlyWorkspaceDir {
		return true
	}
	return slices.ContainsFunc(r.withLocalModules(r.dir), func(dir string) bool { return r.moduleAt(dir).UsesWorkspace })
}

// mayUseWorkspaces reports whether the root uses workspaces, or has var files for several environments and no other way to separate
// their states.
func (r *root) mayUseWorkspaces() bool {
	if r.usesWorkspaces() {
		return true
	}
	if r.module.Backend == nil || r.module.Backend.Settings["workspaces.name"] != "" {
		return false
	}
	separatesStates := r.dirEnvironment != "" || len(r.environmentFiles(true)) > 0
	return !separatesStates && len(r.varFileEnvironments()) > 1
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
		found[0].environment = names[0]
		found[0].label = appendNew(found[0].label, names[0])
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

// discoverInstances infers the instances of a root from the most reliable evidence that it has. The cases are in that order.
func (a *adoption) discoverInstances(r *root) []*instance {
	declared := a.Answers.declaredEnvironments()
	answered := a.Answers.statePerEnvironment(r)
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
			in.workspace = workspaces[i]
			if !answered {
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

// inEnvironments returns a new instance of the root for each of the environments.
func (a *adoption) inEnvironments(r *root, names ...string) (instances []*instance) {
	for _, name := range names {
		name = resourceName(name, a.Environment)
		instances = append(instances, &instance{root: r, environment: name, label: label{name}})
	}
	return instances
}

// backendFileInstances returns one instance for each label of the root's backend files. A label that is part of a longer one gets
// none: with [prod] and [prod eu], both files apply to one instance.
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
