package adopt

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

const defaultWorkspace = "default"

// An instance is one deployment of a root, with its own state. A root with dev.tfvars and prod.tfvars has two. Each becomes one Unit.
// The steps of Propose fill in the fields one after another.
type instance struct {
	*root
	environment, name string
	// label selects the root's var files and backend files; see the type. It is empty if nothing names an environment.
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
	// consumed is set once another instance depends on this one. Until then, no dependency of this one can close a cycle.
	consumed bool
	// observed are the outputs that other instances read. They become the Unit's terraform.observeOutputs.
	observed []string
	tool     program
	// version and terragruntPin are the versions of the tool and of Terragrunt that the document pins, if any.
	version, terragruntPin string
	// configuration is the Terragrunt unit, evaluated with selection as the value of the root's selector variable.
	configuration *tgconfig.Unit
	selection     string
	// project is the Atlantis project that the instance was made from, if any.
	project *atlantisProject
	// existing is the Unit that already describes the instance, if any.
	existing *ExistingUnit
	// deployed reports that another program may have deployed the instance, so that its new Unit is marked as existing.
	deployed bool
	// leftOut reports that the user has not asked for the instance's environment, or that a Stack is to deploy it.
	leftOut bool
	// questions are the reasons why the instance gets no Unit. remarks are printed only if it gets a new one.
	questions, remarks scaffold.Notes
}

// skip records a question that the user must answer before the instance can get a Unit. place is the directory or file to look at.
func (in *instance) skip(question, place string) { in.questions.Add(question, place) }

// skipped reports whether the instance gets no Unit. Open questions do not matter if it already has one.
func (in *instance) skipped() bool {
	return in.leftOut || (len(in.questions) > 0 && in.existing == nil)
}

// place returns the root's directory with details in brackets, as a note shows it.
func (r *root) place(details ...string) string {
	return fmt.Sprintf("%s (%s)", r.home, strings.Join(details, ", "))
}

// An instanceSet is a list of instances with an index for finding those of one root.
type instanceSet struct {
	instances []*instance
	// byHome indexes the instances by the home directory of their root.
	byHome map[string][]*instance
}

func newInstanceSet(instances []*instance) instanceSet {
	byHome := map[string][]*instance{}
	for _, in := range instances {
		byHome[in.home] = append(byHome[in.home], in)
	}
	return instanceSet{instances: instances, byHome: byHome}
}

func (s instanceSet) instancesAt(home string) []*instance { return s.byHome[path.Clean(home)] }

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
	separatesStates := r.dirEnvironment != "" || len(r.environmentBackendFiles()) > 0
	return !separatesStates && len(r.varFileEnvironments()) > 1
}

// hasVariants reports whether the root's directory may serve several environments: it uses workspaces, or has its own var files or
// backend files for environments.
func (r *root) hasVariants() bool {
	return r.usesWorkspaces() || slices.ContainsFunc(r.files, func(f *valueFile) bool { return f.selectsEnvironment && !f.shared })
}

func (r *root) varFileEnvironments() (names []string) {
	for _, f := range r.environmentVarFiles() {
		names = lists.AppendNew(names, f.label[0])
	}
	return names
}

// resolve makes paths that are relative to the root relative to the repository. An empty path means no file.
func (r *root) resolve(files []string) (paths []string) {
	for _, file := range files {
		if file != "" {
			paths = lists.AppendNew(paths, path.Join(r.dir, file))
		}
	}
	return paths
}
