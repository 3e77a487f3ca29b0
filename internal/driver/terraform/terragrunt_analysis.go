package terraform

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	static "github.com/gitopsctr/gitopsctr/internal/driver/terraform/config/terragrunt"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt"
)

// A terragruntAnalyzer analyzes a Terragrunt unit. Its module is only complete once Terragrunt has generated its files, so variables
// and outputs are checked by the run.
type terragruntAnalyzer struct {
	*analyzer
	// env holds the Unit's own variables. Those of the job are left out, so that all jobs get the same result.
	env map[string]string

	mu     sync.Mutex
	reader *static.Reader
}

func (a *analyzer) analyzeTerragrunt() driver.Analysis {
	out := driver.Analysis{Errors: missingFields(a.subject.Spec), StateFiles: []string{static.ConfigFile},
		Loads: func(name string) bool { return loads(name) || slices.Contains(terragrunt.ConfigFiles(), name) }}
	if a.dir = path.Clean(a.spec.Source.Path); a.subject.Tree == nil || !fs.ValidPath(a.dir) {
		return out
	}
	dir, exists := a.subject.Tree.Real(a.dir)
	if !exists {
		return out
	}
	a.dir = dir
	t := &terragruntAnalyzer{analyzer: a, env: map[string]string{}, reader: static.NewReader(a.subject.Tree, &a.driver.modules)}
	for _, v := range a.spec.Env {
		t.env[v.Name] = v.Value
	}
	unit := t.read(a.dir, t.env)
	out.Errors = append(out.Errors, a.spec.Terraform.validate(a.subject.Tree, a.dir, a.spec.Prepare == nil)...)
	out.ExternalInputs = func() []driver.Part { return t.externalInputs(unit) }
	out.Files = func() driver.FileUsage { return driver.FileUsage{Incidental: t.dependencyFiles(unit), Needs: a.needs} }
	if out.Claim = t.backendClaim(unit); out.Claim == nil {
		out.Claim = t.directoryClaim()
	}
	return out
}

// read returns an empty description of a unit that cannot be read. Terragrunt reports why, if it agrees.
func (t *terragruntAnalyzer) read(dir string, env map[string]string) *static.Unit {
	t.mu.Lock()
	defer t.mu.Unlock()
	if unit, err := t.reader.Read(dir, env); err == nil {
		return unit
	}
	return &static.Unit{Dir: dir}
}

// externalInputs returns the includes, modules, data files and version pins outside the unit's directory.
func (t *terragruntAnalyzer) externalInputs(unit *static.Unit) []driver.Part {
	tree := t.subject.Tree
	parts := t.spec.Terraform.inputs(tree, t.dir)
	for _, name := range t.expand(unit.Files) {
		parts = append(parts, driver.Part{Path: name, Name: name})
	}
	if pin := terragrunt.FindPin(tree, t.dir); t.spec.Terraform.Terragrunt.Version == "" && pin.Version != "" && path.Dir(pin.From) != t.dir {
		parts = append(parts, driver.Part{Path: pin.From, Name: "the Terragrunt version in " + pin.From,
			Relevant: func(tree driver.Tree) string { return terragrunt.FindPin(tree, t.dir).Version }})
	}
	return parts
}

func (t *terragruntAnalyzer) expand(patterns []string) (names []string) {
	for _, pattern := range patterns {
		matches, _ := fs.Glob(t.subject.Tree, pattern) // the reader writes valid patterns
		names = append(names, matches...)
	}
	return names
}

// dependencyFiles returns the files of the direct and indirect dependencies, which Terragrunt reads only to find their outputs.
func (t *terragruntAnalyzer) dependencyFiles(unit *static.Unit) (names []string) {
	seen := map[string]bool{unit.Dir: true}
	for pending := slices.Clone(unit.Dependencies); len(pending) > 0; pending = pending[1:] {
		if dir := pending[0]; !seen[dir] {
			seen[dir] = true
			dependency := t.read(dir, t.env)
			names, pending = slices.Concat(names, []string{dir}, t.expand(dependency.Files)), append(pending, dependency.Dependencies...)
		}
	}
	return names
}

// selectsWorkspace matches a hook or a variable that may select a workspace, but not the backend's settings for them.
var selectsWorkspace = regexp.MustCompile(`(?i)workspace\b`)

// backendClaim predicts the state. It returns nil unless the repository and the Unit alone determine it.
func (t *terragruntAnalyzer) backendClaim(unit *static.Unit) *driver.Claim {
	b := unit.Backend
	if b == nil || unit.LocalState || b.Settings["endpoints"] != "" || b.Settings["workspaces"] != "" { // nested settings are not evaluated
		return nil
	}
	for _, file := range append([]string{path.Join(t.dir, static.ConfigFile)}, unit.Includes...) {
		if text, err := t.subject.Tree.ReadFile(file); err != nil || selectsWorkspace.Match(text) {
			return nil
		}
	}
	// With a default value, a variable of the job would make the states of all environments look the same.
	unknown := map[string]string{}
	for name := range unit.Variables {
		unknown[name] = config.Unknown
	}
	maps.Copy(unknown, t.env)
	claim := t.claimOf(b)
	if claim == nil || maps.Equal(unknown, t.env) {
		return claim
	}
	if other := t.claimOf(t.read(t.dir, unknown).Backend); other == nil || other.Key != claim.Key {
		return nil
	}
	return claim
}

func (t *terragruntAnalyzer) claimOf(b *config.Backend) *driver.Claim {
	if b == nil {
		return nil
	}
	st, known := t.state(b)
	claim := st.claim(t.subject)
	if !known || claim == nil || strings.Contains(claim.Key, config.Unknown) {
		return nil
	}
	claim.Pointer = "/source/path"
	return claim
}

// directoryClaim stands for a state that only Terragrunt can locate: equal settings in one directory lead to the same one.
func (t *terragruntAnalyzer) directoryClaim() *driver.Claim {
	env := slices.Sorted(slices.Values(t.spec.Terraform.withWorkspace(t.unitEnvironment())))
	return &driver.Claim{Key: fmt.Sprintf("terragrunt %q %q %q", t.subject.Environment, t.dir, env),
		Shown: "the state of the Terragrunt unit " + t.dir, Pointer: "/source/path"}
}

// A checkoutTree lets the static reader read a checkout.
type checkoutTree struct{ fs.FS }

func (t checkoutTree) ReadDir(name string) ([]fs.DirEntry, error) { return fs.ReadDir(t.FS, name) }
func (t checkoutTree) ReadFile(name string) ([]byte, error)       { return fs.ReadFile(t.FS, name) }
func (checkoutTree) ID(string) string                             { return "" }

// predictBinary returns terraform_binary if it is known without Terragrunt, which needs a tool to evaluate the configuration.
func predictBinary(checkout fs.FS, dir string, env []string) string {
	variables := map[string]string{}
	for _, entry := range env {
		name, value, _ := strings.Cut(entry, "=")
		variables[name] = value
	}
	unit, err := static.NewReader(checkoutTree{checkout}, &config.Reader{}).Read(dir, variables)
	if err != nil || strings.Contains(unit.Binary, config.Unknown) {
		return ""
	}
	return unit.Binary
}
