package terraform

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// A terragruntAnalyzer analyzes a Unit whose source is a Terragrunt unit. It evaluates the Terragrunt files without running Terragrunt,
// to find the files that the Unit depends on and the state that it uses.
//
// Unlike the analyzer of a plain module, it does not check variables and outputs. The module is complete only after Terragrunt has
// generated its files, so the run checks those.
type terragruntAnalyzer struct {
	*analyzer
	// env holds the Unit's own variables. Those of the job are left out, so that all jobs get the same result.
	env map[string]string
	// own is the unit's directory. It is below dir if dir is a stack, and otherwise equal to dir.
	own string

	mu     sync.Mutex
	reader *tgconfig.Reader
}

func (a *analyzer) analyzeTerragrunt() driver.Analysis {
	out := driver.Analysis{Errors: missingFields(a.subject.Spec), StateFiles: []string{tgconfig.ConfigFile}, SettingFiles: a.settingFiles(),
		Loads: func(name string) bool { return loads(name) || tgconfig.IsConfigFile(name) }}
	generated := a.spec.Terraform.generatedUnit()
	if generated != "" {
		out.Loads = func(name string) bool { return name == tgconfig.StackFile }
	}
	if a.dir = path.Clean(a.spec.Source.Path); a.subject.Tree == nil || !fs.ValidPath(a.dir) {
		return out
	}
	dir, exists := a.subject.Tree.Real(a.dir)
	if !exists {
		return out
	}
	a.dir = dir
	t := &terragruntAnalyzer{analyzer: a, env: map[string]string{}, own: path.Join(dir, generated),
		reader: tgconfig.NewReader(a.subject.Tree, &a.driver.modules)}
	for _, v := range a.spec.Env {
		t.env[v.Name] = v.Value
	}
	problems := a.spec.Terraform.validate(a.subject.Tree, a.dir, a.spec.Prepare == nil)
	if out.Errors = append(out.Errors, problems...); !fs.ValidPath(t.own) {
		return out
	}
	if generated != "" && len(problems) == 0 && a.spec.Prepare == nil {
		if units, all := t.reader.GeneratedUnits(dir, t.env); all && !slices.Contains(units, t.own) {
			out.Errors = append(out.Errors, notGenerated(dir, t.own, units))
		}
	}
	unit := t.read(t.dir, t.own, t.env)
	if tooDeep := t.reader.TooDeep; tooDeep != nil { // Terragrunt may still read it, and its inputs would be unknown
		out.Errors = append(out.Errors, nestingError(".", tooDeep))
	}
	out.Warnings = a.versionFileWarnings(cmp.Or(configuredTool(a.driver.options.Env, unit.Binary), string(tools.OpenTofu)))
	out.ExternalInputs = func() []driver.Part { return t.externalInputs(unit) }
	out.SoughtInputs = func() []string { return t.soughtInputs(unit) }
	out.Protection = func() string {
		return config.Protection(a.subject.Tree, slices.Concat([]string{dir, unit.Template}, unit.Modules, expand(a.subject.Tree, unit.Files))...)
	}
	out.ReadDependencies = slices.DeleteFunc(slices.Clone(unit.Dependencies), func(dir string) bool { return slices.Contains(unit.OrderOnly, dir) })
	out.Code = driver.Code{Name: unit.ModuleName(), Modules: unit.Modules, Configuration: append([]string{unit.Config}, unit.Includes...)}
	out.Files = func() driver.FileUsage {
		template := *a
		template.dir = cmp.Or(unit.Template, t.own)
		return driver.FileUsage{Incidental: t.incidentalFiles(unit), Needs: template.needs, Globs: t.globs(unit)}
	}
	if out.Claim = t.backendClaim(unit); out.Claim == nil {
		out.Claim = t.directoryClaim()
	}
	return out
}

// globs returns driver.FileUsage.Globs. The patterns of a local module are no Reads, because a hook may generate their files.
func (t *terragruntAnalyzer) globs(unit *tgconfig.Unit) []string {
	globs := []string{loadedGlob(t.dir)}
	if unit.Module == "" {
		return globs
	}
	return append(globs, config.FileUsage(t.subject.Tree, unit.Module, unit.Inputs.Strings()).Enumerated()...)
}

// read reads the unit in dir, and returns an empty description if that fails. If Terragrunt cannot read the unit either, the run
// reports the error.
func (t *terragruntAnalyzer) read(source, dir string, env map[string]string) *tgconfig.Unit {
	t.mu.Lock()
	defer t.mu.Unlock()
	if unit, err := readUnit(t.reader, source, dir, env); err == nil {
		return unit
	}
	return &tgconfig.Unit{Dir: dir}
}

// readUnit reads the unit in dir. source is the stack that generates it, or else dir itself.
func readUnit(reader *tgconfig.Reader, source, dir string, env map[string]string) (*tgconfig.Unit, error) {
	if source == dir {
		return reader.Read(dir, env)
	}
	return reader.ReadGenerated(source, dir, env)
}

// externalInputs returns the includes, modules, data files and version pins outside the unit's directory.
func (t *terragruntAnalyzer) externalInputs(unit *tgconfig.Unit) []driver.Part {
	tree := t.subject.Tree
	parts := t.spec.Terraform.inputs(tree, t.dir, t.own)
	for _, name := range expand(tree, unit.Files) {
		parts = append(parts, driver.Part{Path: name, Name: name})
	}
	if pin := tgrun.FindPin(tree, t.dir); t.spec.Terraform.Terragrunt.Version == "" && pin.Version != "" && path.Dir(pin.From) != t.own {
		parts = append(parts, driver.Part{Path: pin.From, Name: "the Terragrunt version in " + pin.From,
			Relevant: func(tree driver.Tree) string { return tgrun.FindPin(tree, t.dir).Version }})
	}
	for _, dir := range unit.Dependencies {
		parts = append(parts, t.stateParts(dir, parts)...)
	}
	return parts
}

// soughtInputs implements driver.Analysis.SoughtInputs. If the unit cannot be read, any deleted file may be the cause.
func (t *terragruntAnalyzer) soughtInputs(unit *tgconfig.Unit) []string {
	if unreadable := unit.Config == ""; unreadable {
		return []string{"."}
	}
	sought := slices.Concat(unit.Files, unit.Missing, unit.Modules, driver.InParents(t.dir, append(tools.VersionFiles(), ".terragrunt-version")...))
	for _, dir := range unit.Dependencies {
		sought = append(sought, path.Join(dir, "*"))
	}
	return sought
}

// stateParts returns, as inputs of this Unit, the files that determine where the state of its dependency in dir is. It leaves out the
// files that are inputs in known already.
//
// Terragrunt locates a dependency's state by reading these files in the checkout of this Unit, which is pinned to a commit. If the
// state moves, the Unit must therefore move to the new commit, or it would read the old state. Other edits of these files do not count
// as changes.
func (t *terragruntAnalyzer) stateParts(dir string, known []driver.Part) (parts []driver.Part) {
	t.mu.Lock()
	defer t.mu.Unlock()
	tree := t.subject.Tree
	dependency, err := t.reader.ReadAny(dir, t.env)
	if err != nil {
		return nil
	}
	location := func(tree driver.Tree) string {
		u, err := tgconfig.NewReader(tree, &t.driver.modules).ReadAny(dir, t.env)
		if err != nil || u.Backend == nil {
			return ""
		}
		return backend.State{Type: u.Backend.Type, Settings: u.Backend.Settings}.Claim(driver.Subject{}).Key
	}
	own := []string{dependency.Config, path.Join(dir, "*.hcl"), path.Join(dir, "*.tf"), path.Join(cmp.Or(dependency.Module, dir), "*.tf")}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(expand(tree, slices.Concat(own, dependency.Data, dependency.Files))))) {
		isInput := slices.ContainsFunc(known, func(p driver.Part) bool { return p.Path == name && p.Relevant == nil })
		if info, err := fs.Stat(tree, name); err == nil && !info.IsDir() && !isInput {
			parts = append(parts, driver.Part{Path: name, Name: "file " + name + ", which locates the state of " + dir + ",", Relevant: location})
		}
	}
	return parts
}

// expand returns the paths in tree that match the glob patterns.
func expand(tree fs.FS, patterns []string) (names []string) {
	for _, pattern := range patterns {
		matches, _ := fs.Glob(tree, pattern) // the reader writes valid patterns
		names = append(names, matches...)
	}
	return names
}

// incidentalFiles returns the files that Terragrunt reads only to find the outputs of dependencies or to generate stacks. They must be
// in the checkout, but are not inputs of the Unit.
func (t *terragruntAnalyzer) incidentalFiles(unit *tgconfig.Unit) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	dependencies := append(linkedUnits(t.subject.Tree, t.subject.Spec), unit.Dependencies...)
	return unitGraph{t.subject.Tree, t.reader, t.env}.files(t.own, dependencies, map[string]bool{t.dir: t.own != t.dir})
}

// A checkoutTree adapts the file system of a checkout to config.Tree, so that a tgconfig.Reader can read it.
type checkoutTree struct{ fs.FS }

func (t checkoutTree) ReadDir(name string) ([]fs.DirEntry, error) { return fs.ReadDir(t.FS, name) }
func (t checkoutTree) ReadFile(name string) ([]byte, error)       { return fs.ReadFile(t.FS, name) }
func (checkoutTree) ID(string) string                             { return "" }

// predictBinary returns the unit's setting terraform_binary, or "" if it is not set or cannot be evaluated statically. Terragrunt
// cannot be asked yet, because it needs a tool to evaluate the configuration.
func predictBinary(checkout fs.FS, source, dir string, env []string) string {
	unit, err := readUnit(tgconfig.NewReader(checkoutTree{checkout}, &config.Reader{}), source, dir, driver.Variables(env))
	if err != nil || strings.Contains(unit.Binary, config.Unknown) {
		return ""
	}
	return unit.Binary
}
