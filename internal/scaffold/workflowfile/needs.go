package workflowfile

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/shell"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Needs lists the tools, secrets and permissions that the Units of an environment require of their job.
type Needs struct {
	// Host reports that a Unit runs programs or reads files of the runner, which the container does not have.
	Host bool
	// Toolchains may repeat.
	Toolchains []Toolchain
	// Secrets are the job variables that secret sources name, and that of an age key. They may repeat.
	Secrets []string
	// Clouds are the clouds that the Units name. They may repeat.
	Clouds []*cloud
	// Packages is the access to the forge's registry: "", "read" or "write".
	Packages string
	// Downloads reports that gitopsctr downloads tools or providers, which the job should cache.
	Downloads bool
	// Logins describe the access and the programs for which the team must add a step. They may repeat.
	Logins []string
	// Kubeconfig reports that a Unit reads the job's kubeconfig.
	Kubeconfig bool
	// DefaultToolDirs are the source paths of the Units that run with the job's DefaultTool. They may repeat.
	DefaultToolDirs []string
	// ProgramRoots are the Terraform roots that may start a program. They may repeat.
	ProgramRoots []ProgramRoot
	// Builds identify the images and sites that the Units build. They may repeat.
	Builds []string
	// WritesCache reports that a build exports a layer cache, which Docker's default builder cannot.
	WritesCache bool
	// UsesRunnerCache reports that a layer cache needs the runner's token.
	UsesRunnerCache bool
}

// with returns the union of two Needs. For Packages, "write" sorts after "read" and so wins.
func (n Needs) with(other Needs) Needs {
	return Needs{n.Host || other.Host, slices.Concat(n.Toolchains, other.Toolchains), slices.Concat(n.Secrets, other.Secrets),
		slices.Concat(n.Clouds, other.Clouds), max(n.Packages, other.Packages), n.Downloads || other.Downloads,
		slices.Concat(n.Logins, other.Logins), n.Kubeconfig || other.Kubeconfig, slices.Concat(n.DefaultToolDirs, other.DefaultToolDirs),
		slices.Concat(n.ProgramRoots, other.ProgramRoots), slices.Concat(n.Builds, other.Builds), n.WritesCache || other.WritesCache,
		n.UsesRunnerCache || other.UsesRunnerCache}
}

// An Environment is an environment as its documents describe it.
type Environment struct {
	Name string
	// PlanCheck is the policy's command, or "".
	PlanCheck string
	// Sources are the environments that it may be promoted from.
	Sources []string
	// Units are keyed by qualified name.
	Units map[string]Unit
}

// A Unit is a Unit and the resource.ExternalName of each Unit that it waits for.
type Unit struct {
	*resource.AuthoredUnit
	Producers []string
}

// New returns the stages and needs of environments whose sources are in tree.
func New(tree driver.Tree, drivers driver.Registry, environments []Environment) Workflow {
	nodes := map[string]*UnitNode{} // by resource.ExternalName
	own := map[*UnitNode]Needs{}    // the needs of each single node
	for _, env := range environments {
		// This node stands for the environment itself, which may have no Unit yet.
		nodes[env.Name] = &UnitNode{Environment: env.Name}
		if env.PlanCheck != "" {
			own[nodes[env.Name]] = Needs{Host: true, Toolchains: toolchainsIn(tree, ".", env.PlanCheck)}
		}
		for name, u := range env.Units {
			node := &UnitNode{Environment: env.Name}
			nodes[resource.ExternalName(env.Name, name)] = node
			own[node] = needsOf(tree, drivers, u.AuthoredUnit)
		}
	}
	linkProducers(nodes, environments)
	w := Workflow{Needs: map[string]Needs{}, Sources: Sources{}}
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		node := nodes[name]
		w.Needs[node.Environment] = w.Needs[node.Environment].with(own[node])
	}
	for _, env := range environments {
		if len(env.Sources) > 0 {
			w.Promoted = append(w.Promoted, env.Name)
			w.Sources[env.Name] = env.Sources
		}
		// fromOutput reads a secret from the producer's state, so the consumer's job needs the producer's tools and access too.
		for _, producer := range env.externalOutputProducers() {
			w.Needs[env.Name] = w.Needs[env.Name].with(own[nodes[producer]])
		}
	}
	w.Stages = Stages(slices.Collect(maps.Values(nodes)), w.Sources)
	return w
}

// linkProducers sets the Producers of the Units' nodes. It ignores producers that have no node.
func linkProducers(nodes map[string]*UnitNode, environments []Environment) {
	for _, env := range environments {
		for name, u := range env.Units {
			node := nodes[resource.ExternalName(env.Name, name)]
			for _, producer := range u.Producers {
				if nodes[producer] != nil {
					node.Producers = append(node.Producers, nodes[producer])
				}
			}
		}
	}
}

// externalOutputProducers returns the Units of other environments that the environment's Units read with fromOutput.
func (env Environment) externalOutputProducers() (producers []string) {
	for _, name := range slices.Sorted(maps.Keys(env.Units)) {
		for _, producer := range resource.OutputProducers(env.Units[name].Kind, env.Units[name].Spec) {
			if resource.IsExternal(producer) {
				producers = append(producers, producer)
			}
		}
	}
	return producers
}

// needsOf returns the tools, secrets and permissions that one Unit requires of its job.
func needsOf(tree driver.Tree, drivers driver.Registry, u *resource.AuthoredUnit) (n Needs) {
	var programs driver.Programs
	if lister, ok := drivers[u.Kind].(driver.ProgramLister); ok {
		programs = lister.Programs(driver.Subject{Spec: u.Spec, Tree: tree})
	}
	dir := path.Clean(u.Spec.Path("source", "path").Str())
	n = accessOf(tree, dir, u)
	if programs.Kubeconfig {
		n.Kubeconfig = true
		n.Logins = append(n.Logins, "a kubeconfig with the context "+cmp.Or(programs.KubeContext, "of "+u.Name))
	}
	if programs.DefaultTool {
		n.DefaultToolDirs = []string{dir}
	}
	if programs.Build != "" {
		n.Builds = []string{u.Kind + " " + programs.Build}
	}
	n.WritesCache = programs.WritesCache
	n.UsesRunnerCache = programs.UsesRunnerCache
	for _, repository := range programs.CacheRepositories {
		n.Logins = append(n.Logins, "a docker login that can write the layer cache "+repository)
	}
	for _, p := range programs.Named {
		// The container image includes OpenTofu, and gitopsctr downloads a pinned version of Terraform. Other programs need the runner.
		runsInContainer := p.Name == string(openTofuTool) || p.Name == string(terraformTool)
		n.Host = n.Host || !runsInContainer
		toolchains := toolchainsOf(tree, dir, p)
		if len(toolchains) == 0 {
			n.Logins = append(n.Logins, "the program "+p.Name)
		}
		n.Toolchains = append(n.Toolchains, toolchains...)
	}
	if programs.Indirect != nil {
		n = n.with(needsOfUses(tree, dir, programs.Indirect()))
	}
	for _, script := range slices.Concat(resource.SettingsOf(u.Spec).Prepare, programs.Scripts) {
		n.Host = true
		n.Toolchains = append(n.Toolchains, toolchainsIn(tree, dir, script)...)
	}
	for _, use := range resource.SecretsOf(u.Kind, u.Spec) {
		if use.Variable != "" {
			n.Secrets = append(n.Secrets, use.Variable)
		}
	}
	return n.with(needsOfSops(tree, encryptedCandidates(drivers, programs, dir, u), u))
}

// toolchainsIn returns the toolchains that a script names, directly or in a shell script of the repository that it names.
func toolchainsIn(tree fs.FS, dir, script string) (found []Toolchain) {
	words := wordsOf(script)
	for _, word := range words {
		if data, err := fs.ReadFile(tree, path.Join(dir, word)); err == nil && isShellScript(word, string(data)) {
			words = append(words, wordsOf(string(data))...)
		}
	}
	for _, word := range words {
		found = append(found, toolchainsOf(tree, dir, driver.Program{Name: word})...)
	}
	return found
}

func isShellScript(name, text string) bool {
	first, _, _ := strings.Cut(text, "\n")
	hasShebang := strings.HasPrefix(first, "#!") && strings.Contains(first, "sh")
	return path.Ext(name) == ".sh" || hasShebang
}

// wordsOf returns the words of a script that may be programs. A wrong word costs at most an unneeded setup step.
func wordsOf(script string) (words []string) {
	for _, c := range shell.Commands(shell.Parse(script)) {
		words = append(words, shell.Fields(c.Words...)...)
	}
	return words
}
