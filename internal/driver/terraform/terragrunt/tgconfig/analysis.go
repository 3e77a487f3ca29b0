package tgconfig

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/backend"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// An Analysis has the parts of a driver.Analysis that follow from a target's Terragrunt files: the files that the Unit depends on, and the
// state that it uses. It is safe for concurrent use.
type Analysis struct {
	// Unit has only its Dir if it cannot be read. If Terragrunt cannot read it either, the run reports the error.
	Unit *Unit
	// TooDeep is set if a file is nested too deeply to be read. Terragrunt may still read it, and its inputs would be unknown.
	TooDeep *config.NestingError

	tree    driver.Tree
	modules *config.Reader
	target  Target

	mu     sync.Mutex // guards reader
	reader *Reader
}

// Analyze reads a target. Its Env should hold only the Unit's own variables and not those of the job, so that all jobs get the same result.
func Analyze(tree driver.Tree, modules *config.Reader, target Target) *Analysis {
	reader := NewReader(tree, modules)
	unit, err := reader.ReadTarget(target)
	if err != nil {
		unit = &Unit{Dir: target.Dir}
	}
	return &Analysis{Unit: unit, TooDeep: reader.TooDeep, tree: tree, modules: modules, target: target, reader: reader}
}

// CheckGenerated returns an error if the target's stack is certain not to generate its unit.
func (a *Analysis) CheckGenerated() *driver.Error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if units, all := a.reader.GeneratedUnits(a.target.Source, a.target.Env); all && !slices.Contains(units, a.target.Dir) {
		return a.target.NotGenerated(units)
	}
	return nil
}

// Code returns driver.Analysis.Code.
func (a *Analysis) Code() driver.Code {
	u := a.Unit
	return driver.Code{Name: u.ModuleName(), Modules: u.Modules, Configuration: append([]string{u.Config}, u.Includes...)}
}

// ReadDependencies returns the directories of the dependencies whose outputs Terragrunt reads.
func (a *Analysis) ReadDependencies() []string {
	return slices.DeleteFunc(slices.Clone(a.Unit.Dependencies), func(dir string) bool { return slices.Contains(a.Unit.OrderOnly, dir) })
}

// Protection implements driver.Analysis.Protection.
func (a *Analysis) Protection() string {
	paths := slices.Concat([]string{a.target.Source, a.Unit.Template}, a.Unit.Modules, expand(a.tree, a.Unit.Files))
	return config.Protection(a.tree, paths...)
}

// FileInputs returns the includes, modules and data files outside the unit's directory.
func (a *Analysis) FileInputs() (parts []driver.Part) {
	for _, name := range expand(a.tree, a.Unit.Files) {
		parts = append(parts, driver.Part{Path: name, Name: name})
	}
	return parts
}

// WithStateInputs returns the inputs of the Unit, followed by the other files that determine where the states of its dependencies are.
//
// Terragrunt locates a dependency's state by reading these files in the checkout of this Unit, which is pinned to a commit. If the
// state moves, the Unit must therefore move to the new commit, or it would read the old state. Other edits of these files do not count
// as changes.
func (a *Analysis) WithStateInputs(inputs []driver.Part) []driver.Part {
	parts := slices.Clip(inputs)
	for _, dir := range a.Unit.Dependencies {
		location := func(tree driver.Tree) string { return NewReader(tree, a.modules).stateKey(dir, a.target.Env) }
		for _, name := range a.stateFiles(dir) {
			isInput := slices.ContainsFunc(inputs, func(p driver.Part) bool { return p.Path == name && p.Relevant == nil })
			if info, err := fs.Stat(a.tree, name); err == nil && !info.IsDir() && !isInput {
				parts = append(parts, driver.Part{Path: name, Name: "file " + name + ", which locates the state of " + dir + ",", Relevant: location})
			}
		}
	}
	return parts
}

// stateFiles returns the sorted paths that may determine the backend of the dependency in dir, or none if it cannot be read.
func (a *Analysis) stateFiles(dir string) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	u, err := a.reader.ReadAny(dir, a.target.Env)
	if err != nil {
		return nil
	}
	own := []string{u.Config, path.Join(dir, "*.hcl"), path.Join(dir, "*.tf"), path.Join(cmp.Or(u.Module, dir), "*.tf")}
	return slices.Compact(slices.Sorted(slices.Values(expand(a.tree, slices.Concat(own, u.Data, u.Files)))))
}

// stateKey identifies the state of the unit in dir. It returns "" if the unit cannot be read or has no backend.
func (r *Reader) stateKey(dir string, env map[string]string) string {
	u, err := r.ReadAny(dir, env)
	if err != nil || u.Backend == nil {
		return ""
	}
	return backend.State{Type: u.Backend.Type, Settings: u.Backend.Settings}.Claim(driver.Subject{}).Key
}

// SoughtInputs implements driver.Analysis.SoughtInputs. versionFiles are the names of the files that pin a program in a parent directory.
// If the unit cannot be read, any deleted file may be the cause.
func (a *Analysis) SoughtInputs(versionFiles []string) []string {
	u := a.Unit
	if unreadable := u.Config == ""; unreadable {
		return []string{"."}
	}
	sought := slices.Concat(u.Files, u.Missing, u.Modules, driver.InParents(a.target.Source, versionFiles...))
	for _, dir := range u.Dependencies {
		sought = append(sought, path.Join(dir, "*"))
	}
	return sought
}

// IncidentalFiles returns driver.FileUsage.Incidental for a Unit's spec; see Reader.IncidentalFiles.
func (a *Analysis) IncidentalFiles(spec *document.Node) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	var stacks []string
	if a.target.IsGenerated() {
		stacks = []string{a.target.Source}
	}
	return a.reader.IncidentalFiles(a.target, append(LinkedUnits(a.tree, spec), a.Unit.Dependencies...), stacks)
}

// ModuleGlobs returns the patterns that a local root module lists files with. They are no driver.FileUsage.Reads, because a hook may
// generate their files.
func (a *Analysis) ModuleGlobs() []string {
	if a.Unit.Module == "" {
		return nil
	}
	return config.FileUsage(a.tree, a.Unit.Module, a.Unit.Inputs.Strings()).Enumerated()
}

// selectsWorkspace matches text that may select a workspace, such as TF_WORKSPACE or "workspace select" in a hook. It does not match
// backend settings such as workspace_key_prefix.
var selectsWorkspace = regexp.MustCompile(`(?i)workspace\b`)

// Claim returns the claim on the unit's state, with which the controller detects two Units that share a state. It returns nil if the
// location of the state may depend on anything but the repository and the Unit's spec. claimOf returns the claim for a backend, or nil if
// a setting is unknown.
func (a *Analysis) Claim(claimOf func(*config.Backend) *driver.Claim) *driver.Claim {
	if !a.hasPlainBackend() {
		return nil
	}
	// The backend was computed with the defaults of get_env for the variables that the Unit does not set. A job may set them differently
	// for each environment. So read the unit again with those variables unknown, and keep the claim only if it stays the same.
	unknown := map[string]string{}
	for name := range a.Unit.Variables {
		unknown[name] = config.Unknown
	}
	maps.Copy(unknown, a.target.Env)
	claim := claimOf(a.Unit.Backend)
	if claim == nil || maps.Equal(unknown, a.target.Env) {
		return claim
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	u, err := a.reader.ReadTarget(Target{Source: a.target.Source, Dir: a.target.Dir, Env: unknown})
	if err != nil || u.Backend == nil {
		return nil
	}
	if other := claimOf(u.Backend); other == nil || other.Key != claim.Key {
		return nil
	}
	return claim
}

// hasPlainBackend reports whether the unit has a durable backend whose evaluated settings alone locate its state.
func (a *Analysis) hasPlainBackend() bool {
	u := a.Unit
	if u.Backend == nil || u.LocalState || u.Assumed {
		return false
	}
	if u.Backend.Settings["endpoints"] != "" || u.Backend.Settings["workspaces"] != "" { // nested settings are not evaluated
		return false
	}
	return !slices.ContainsFunc(append([]string{u.Config}, u.Includes...), func(file string) bool {
		text, err := a.tree.ReadFile(file)
		return err != nil || selectsWorkspace.Match(text)
	})
}
