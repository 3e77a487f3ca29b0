package adopt

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

const atlantisFile = "atlantis.yaml"

// An atlantisProject is an entry of projects in atlantis.yaml.
type atlantisProject struct {
	Name, Dir, Workspace, Workflow string
	DependsOn                      []string `json:"depends_on"`
	Version                        string   `json:"terraform_version"`
	Distribution                   string   `json:"terraform_distribution"`
	// arguments are the extra_args of the plan stage of the project's workflow.
	arguments []string
}

// readAtlantis attaches the projects of atlantis.yaml to their roots.
func (f *rootFinder) readAtlantis() {
	data, err := f.tree.ReadFile(atlantisFile)
	if err != nil {
		return // most repositories have no such file
	}
	var file struct {
		Projects  []atlantisProject
		Workflows map[string]struct {
			Plan struct{ Steps []json.RawMessage }
		}
	}
	if err := yaml.Unmarshal(data, &file); err != nil {
		f.notes.Add("ignored, so its workspaces and arguments are missing from the Units: "+err.Error(), atlantisFile)
		return
	}
	for _, p := range file.Projects {
		workflow, defined := file.Workflows[p.Workflow]
		arguments, complete := extraArguments(workflow.Plan.Steps)
		p.Workspace = cmp.Or(p.Workspace, defaultWorkspace)
		p.arguments = arguments
		definedOnServer := p.Workflow != "" && !defined
		for _, r := range filter(f.roots, func(r *root) bool { return r.dir == path.Clean(p.Dir) && r.terragrunt == nil }) {
			r.atlantis = append(r.atlantis, &p)
			if definedOnServer || !complete {
				f.notes.Add("the Atlantis workflow has custom steps or shell variables, or is defined on the server. "+
					"Pass its arguments with --var-file, --var and --backend-config", r.place(p.Workflow))
			}
		}
	}
}

// extraArguments returns the literal arguments of the init and plan steps. complete is false if the steps do anything else.
func extraArguments(steps []json.RawMessage) (arguments []string, complete bool) {
	complete = true
	for _, raw := range steps {
		var step map[string]struct {
			Arguments []string `json:"extra_args"`
		}
		if raw[0] == '"' { // a built-in step without arguments
			continue
		}
		err := json.Unmarshal(raw, &step)
		found := slices.Concat(step["init"].Arguments, step["plan"].Arguments)
		if err != nil || len(found) == 0 || strings.Contains(string(raw), "$") {
			complete = false
			continue
		}
		for _, argument := range found {
			if flag, value, ok := strings.Cut(argument, " "); ok && strings.HasPrefix(flag, "-") && !strings.Contains(flag, "=") {
				argument = flag + "=" + value // Atlantis passes the arguments through a shell
			}
			arguments = append(arguments, argument)
		}
	}
	return arguments, complete
}

// flag returns the values of a Terraform flag. A nil project has none.
func (p *atlantisProject) flag(name string) (values []string) {
	if p == nil {
		return nil
	}
	for i, argument := range p.arguments {
		flag, value, joined := strings.Cut(argument, "=")
		if flag != "-"+name && flag != "--"+name {
			continue
		}
		if !joined && i+1 < len(p.arguments) {
			value = p.arguments[i+1]
		}
		if len(value) > 1 && strings.ContainsAny(value[:1], `"'`) {
			value = strings.TrimSuffix(value[1:], value[:1])
		}
		values = append(values, value)
	}
	return values
}

func (p *atlantisProject) variables() []string     { return p.flag("var") }
func (p *atlantisProject) varFiles() []string      { return p.flag("var-file") }
func (p *atlantisProject) backendConfig() []string { return p.flag("backend-config") }

// isVariant reports whether the project differs from a plain terraform run in its directory.
func (p *atlantisProject) isVariant() bool {
	return p.Workspace != defaultWorkspace || len(p.variables())+len(p.varFiles())+len(p.backendConfig()) > 0
}

// sameRun reports whether two projects of one directory run Terraform with the same workspace and arguments.
func (p *atlantisProject) sameRun(other *atlantisProject) bool {
	return p.Workspace == other.Workspace && slices.Equal(p.arguments, other.arguments)
}

// atlantisInstances returns one instance for each distinct way in which Atlantis runs the root.
func (finder instanceFinder) atlantisInstances(r *root) (instances []*instance) {
	for i, p := range r.atlantis {
		if slices.ContainsFunc(r.atlantis[:i], p.sameRun) {
			continue
		}
		in := finder.inEnvironments(r, finder.atlantisEnvironment(r, p))[0]
		in.project = p
		in.workspace = p.Workspace
		in.varFiles = r.resolve(p.varFiles())
		automatic := path.Join(r.dir, "env", p.Workspace+".tfvars") // Atlantis passes this file last
		if r.exists(automatic) {
			in.varFiles = lists.AppendNew(in.varFiles, automatic)
		}
		instances = append(instances, in)
	}
	return instances
}

// atlantisEnvironment infers the environment of a project from its directory, its workspace, its files or its name, in that order.
// It returns "" if none of them names an environment.
func (finder instanceFinder) atlantisEnvironment(r *root, p *atlantisProject) string {
	if r.dirEnvironment != "" {
		return r.dirEnvironment
	}
	if p.Workspace != defaultWorkspace {
		return p.Workspace
	}
	used := r.resolve(slices.Concat(p.backendConfig(), p.varFiles()))
	for _, f := range r.files {
		if f.selectsEnvironment && slices.Contains(used, f.path) {
			return f.label[0]
		}
	}
	return cmp.Or(filter(scaffold.Words(p.Name), finder.isEnvironment)...)
}

// projects returns the Atlantis projects that the instance replaces.
func (in *instance) projects() []*atlantisProject {
	if in.project == nil {
		return in.atlantis
	}
	return filter(in.atlantis, in.project.sameRun)
}

// linkAtlantis adds the dependencies that depends_on declares in atlantis.yaml.
func (l linker) linkAtlantis(in *instance) {
	for _, p := range in.projects() {
		for _, other := range l.instances {
			if slices.ContainsFunc(other.projects(), func(q *atlantisProject) bool { return slices.Contains(p.DependsOn, q.Name) }) {
				in.dependOn(other)
			}
		}
	}
}
