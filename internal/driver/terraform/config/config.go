// Package config reads Terraform modules, var files and Terragrunt inputs without running anything. Only this package and
// tgconfig parse HCL. They serve the driver, validation and init.
//
// Values that only the tool can compute are unknown. A module with an unreadable file is not Complete, so callers must not
// draw conclusions from missing declarations.
package config

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A Module is one directory of Terraform files.
type Module struct {
	// Complete reports that the module has files and that all were understood.
	Complete bool
	// Variables and Outputs are sorted by name.
	Variables []Variable
	Outputs   []Output
	// Providers reports whether the module has a provider block, which suggests that it is a root module.
	Providers bool
	// UsesWorkspace reports whether an expression uses terraform.workspace.
	UsesWorkspace bool
	// ReadsStates reports whether the module has a terraform_remote_state or tfe_outputs data source.
	ReadsStates bool
	// LooksUp reports whether the module has an ephemeral resource, or a data source or a file function that may find the resources of other modules.
	LooksUp bool
	// Ephemeral reports whether the module has an ephemeral variable, whose value is not stored in a plan.
	Ephemeral bool
	// Encryption reports whether the module has an OpenTofu encryption block.
	Encryption bool
	// Constants reports whether a variable has the argument const. Terraform needs its value even to load the module.
	Constants bool
	// RequiredVersions are the values of required_version. From 1.12 on, OpenTofu ignores those in .tf files.
	RequiredVersions []string
	// RequiredTofuVersions are those of them that are in .tofu files, and so cannot mean a release of Terraform.
	RequiredTofuVersions []string
	// CompatibleTofuVersions are the constraints on OpenTofu in language blocks, which Terraform refuses. No override file changes them.
	CompatibleTofuVersions []string
	// Calls maps the names of local modules to their sources, such as "../../modules/m".
	Calls map[string]string
	// MovedFrom are the resources and modules that its moved blocks start from, without instance keys.
	MovedFrom []string
	// Paths are the relative paths with ".." in the module's strings. They name files that it may read outside its directory.
	Paths []Path
	// ProgramUses are the places that may start a program, in the order of the files.
	ProgramUses []driver.ProgramUse
	// SyntaxError is the first syntax error, with file and line, or "".
	SyntaxError string
	// TooDeep is set if a file is nested too deeply to be read. The name in it is relative to the module.
	TooDeep *NestingError
	// Backend is the backend or cloud block, or nil. It is reliable only if the module is Complete.
	Backend *Backend

	// providerSources maps the local name of each required provider to its source address.
	providerSources map[string]string
}

// A Variable is an input variable.
type Variable struct {
	Name string
	// Type is the type constraint as written, or "".
	Type string
	// Required reports that the variable has no default.
	Required bool
	// Secret reports that the variable is marked as sensitive.
	Secret bool
	// Ephemeral reports that plans do not store the variable's value.
	Ephemeral bool
}

// An Output is an output value. Secret reports that it is sensitive.
type Output struct {
	Name   string
	Secret bool
}

func (v Variable) compare(name string) int { return strings.Compare(v.Name, name) }
func (o Output) compare(name string) int   { return strings.Compare(o.Name, name) }

// Variable looks up a variable.
func (m *Module) Variable(name string) (v Variable, declared bool) {
	if i, ok := slices.BinarySearchFunc(m.Variables, name, Variable.compare); ok {
		return m.Variables[i], true
	}
	return Variable{}, false
}

// Output looks up an output.
func (m *Module) Output(name string) (o Output, declared bool) {
	if i, ok := slices.BinarySearchFunc(m.Outputs, name, Output.compare); ok {
		return m.Outputs[i], true
	}
	return Output{}, false
}

// HasFiles reports whether a directory has a file that Terraform or OpenTofu reads as part of a module.
func HasFiles(tree fs.FS, dir string) bool { return len(listFiles(tree, dir, true)) > 0 }

// ReadModule reads the module in a directory, which may be missing. If tofu is true, it reads the files as OpenTofu does: NAME.tofu
// replaces NAME.tf.
func ReadModule(tree fs.FS, dir string, tofu bool) *Module {
	files := listFiles(tree, dir, tofu)
	m := &Module{Complete: len(files) > 0, Calls: map[string]string{}, providerSources: map[string]string{}}
	for _, f := range files {
		data, err := fs.ReadFile(tree, f.path)
		if err != nil {
			m.Complete = false
			continue
		}
		m.addFile(f, data)
	}
	maps.DeleteFunc(m.Calls, func(_, source string) bool { return !isLocalSource(source) })
	return m
}

// A Tree is a file system with the sources of one revision.
type Tree interface {
	fs.ReadDirFS
	fs.ReadFileFS
	// ID identifies the content at a path, or returns "" if that is unknown.
	ID(path string) string
}

// A Reader caches modules by content, so that a shared module is parsed once instead of once per Unit and revision. The zero
// value is ready, and safe for concurrent use.
type Reader struct {
	modules sync.Map // moduleKey to func() *Module
}

type moduleKey struct {
	id, dir string
	tofu    bool
}

// Module is like ReadModule, but the result is shared and must not be modified.
func (r *Reader) Module(tree Tree, dir string, tofu bool) *Module {
	dir = path.Clean(dir)
	id := tree.ID(dir)
	if id == "" {
		id = digest(tree, dir, tofu)
	}
	cached, _ := r.modules.LoadOrStore(moduleKey{id, dir, tofu}, sync.OnceValue(func() *Module { return ReadModule(tree, dir, tofu) }))
	read, _ := cached.(func() *Module)
	return read()
}

// digest returns a hash of a module's files, as the cache key for a tree that has no ID. Reading them costs far less than parsing
// them.
func digest(tree fs.FS, dir string, tofu bool) string {
	hash := sha256.New()
	for _, f := range listFiles(tree, dir, tofu) {
		data, err := fs.ReadFile(tree, f.path)
		readable := err == nil
		_, _ = fmt.Fprintf(hash, "%q %t %d %s", f.path, readable, len(data), data) // never fails
	}
	return string(hash.Sum(nil))
}

// isLocalSource reports whether a module source is a path.
func isLocalSource(source string) bool {
	first, _, _ := strings.Cut(source, "/")
	return first == "." || first == ".."
}

// LocalModules returns the sorted directories of the modules in the tree that root calls, directly or not.
func (r *Reader) LocalModules(tree Tree, root string, tofu bool) []string {
	root = path.Clean(root)
	found := map[string]bool{root: true}
	next := []string{root}
	for len(next) > 0 {
		dir := next[0]
		next = next[1:]
		for _, source := range r.Module(tree, dir, tofu).Calls {
			target := path.Join(dir, source)
			if target == ".." || strings.HasPrefix(target, "../") || found[target] {
				continue
			}
			found[target] = true
			next = append(next, target)
		}
	}
	delete(found, root)
	return slices.Sorted(maps.Keys(found))
}

// DirTree returns the Tree of a directory, such as a checkout.
func DirTree(dir string) Tree { return dirTree{os.DirFS(dir)} }

type dirTree struct{ fs.FS }

func (t dirTree) ReadDir(name string) ([]fs.DirEntry, error) { return fs.ReadDir(t.FS, name) }
func (t dirTree) ReadFile(name string) ([]byte, error)       { return fs.ReadFile(t.FS, name) }
func (dirTree) ID(string) string                             { return "" }

// Suggestion returns a hint to append to the error about an undeclared name. The hint names a declaration with a similar spelling, or
// lists all declarations if they are few.
func Suggestion[D any](name string, declared []D, nameOf func(D) string) string {
	const maxNames = 8
	var names []string
	for _, d := range declared {
		if strings.EqualFold(strings.ReplaceAll(nameOf(d), "_", ""), strings.NewReplacer("_", "", "-", "").Replace(name)) {
			return fmt.Sprintf(" (did you mean %q?)", nameOf(d))
		}
		names = append(names, nameOf(d))
	}
	switch {
	case len(names) == 0:
		return ", nor any other"
	case len(names) > maxNames:
		return fmt.Sprintf(" (it declares %d others)", len(names))
	}
	return " (it declares " + strings.Join(names, ", ") + ")"
}
