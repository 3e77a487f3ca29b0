// Package config reads Terraform modules as they are written, without running anything: which variables and outputs a module
// declares, which local modules it calls, and where its state is.
//
// HashiCorp's terraform-config-inspect reads the declarations, and hcl the backend, which that leaves out. The central idea is
// modesty: what is not literally there is not known, and a module of which a single file cannot be read is not Complete, so
// that nobody draws conclusions from what is missing in it.
package config

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/hcl/v2"
)

// A Module is one directory of Terraform files.
type Module struct {
	// Complete tells that every file was read and understood, and that there is one: only then a name that is not in
	// Variables or Outputs is not declared.
	Complete bool
	// Files are the names of its files, as Terraform takes them.
	Files []string
	// Variables and Outputs are those that it declares, sorted by name.
	Variables []Variable
	Outputs   []Output
	// Providers tells that the module configures a provider, which those that others call seldom do.
	Providers bool
	// AsksWorkspace tells that an expression has the name of the workspace in it.
	AsksWorkspace bool
	// Calls are the sources of its local modules as written, "../../modules/m", by the module's name.
	Calls map[string]string
	// Paths are files and directories above the module that its texts name.
	Paths []Path
	// Broken is the first syntax error of a file, "main.tf line 3: Argument or block definition required"; "" when there is none.
	Broken string
	// Backend is the module's backend or cloud block, nil without one. It is certain when the module is Complete only.
	Backend *Backend

	// required are the sources of the providers that it requires, by their local names: two for one name are a mistake.
	required map[string]string
}

// A Variable is one that a module declares.
type Variable struct {
	Name string
	// Type is the type as written, "list(string)", "" without one.
	Type string
	// Required tells that it has no default, Secret that it is marked sensitive.
	Required, Secret bool
}

// An Output is one that a module declares. Secret tells that it is marked sensitive.
type Output struct {
	Name   string
	Secret bool
}

// Variable finds a variable; declared is false when there is none of that name.
func (m *Module) Variable(name string) (v Variable, declared bool) {
	i, ok := slices.BinarySearchFunc(m.Variables, name, func(v Variable, name string) int { return strings.Compare(v.Name, name) })
	if !ok {
		return Variable{}, false
	}
	return m.Variables[i], true
}

// Output finds an output; declared is false when there is none of that name.
func (m *Module) Output(name string) (o Output, declared bool) {
	i, ok := slices.BinarySearchFunc(m.Outputs, name, func(o Output, name string) int { return strings.Compare(o.Name, name) })
	if !ok {
		return Output{}, false
	}
	return m.Outputs[i], true
}

// A Tree is a file system with the sources of one revision.
type Tree interface {
	fs.ReadDirFS
	fs.ReadFileFS
	// ID names the content at a path: equal ids mean equal content. It is "" when there is no telling.
	ID(path string) string
}

// A Reader reads each module once, however many Units use it and in however many revisions it is the same, and blocks that many modules
// have alike once as well. The zero value is ready; it may be used concurrently.
type Reader struct {
	mu      sync.Mutex
	modules map[moduleKey]*entry
	texts   texts
}

type moduleKey struct {
	id, dir string
	tofu    bool
}

type entry struct {
	once   sync.Once
	module *Module
}

// Module reads the directory of a tree, with tofu as OpenTofu would: it prefers NAME.tofu to NAME.tf. A directory that is not there
// is an empty module that is not Complete.
func (r *Reader) Module(tree Tree, dir string, tofu bool) *Module {
	dir = path.Clean(dir)
	id := tree.ID(dir)
	if id == "" {
		return r.read(tree, dir, tofu)
	}
	key := moduleKey{id, dir, tofu}
	r.mu.Lock()
	e := r.modules[key]
	if e == nil {
		if r.modules == nil {
			r.modules = map[moduleKey]*entry{}
		}
		e = &entry{}
		r.modules[key] = e
	}
	r.mu.Unlock()
	e.once.Do(func() { e.module = r.read(tree, dir, tofu) })
	return e.module
}

func (r *Reader) read(tree Tree, dir string, tofu bool) *Module {
	m := &Module{}
	files := listFiles(tree, dir, tofu)
	if len(files) == 0 {
		return m
	}
	m.Complete = true
	m.Files = make([]string, 0, len(files))
	var parts []*Module
	for _, f := range files {
		m.Files = append(m.Files, f.name)
		data, err := tree.ReadFile(f.path)
		if err != nil {
			m.Complete = false
			continue
		}
		parts = append(parts, r.texts.read(f.name, data)...)
	}
	m.join(parts)
	return m
}

// join takes in what all texts of the module say, in their order.
func (m *Module) join(texts []*Module) {
	variables, outputs := 0, 0
	for _, text := range texts {
		variables, outputs = variables+len(text.Variables), outputs+len(text.Outputs)
	}
	m.Variables, m.Outputs = make([]Variable, 0, variables), make([]Output, 0, outputs)
	for _, text := range texts {
		m.add(text)
	}
	m.Variables = oneOfEach(m.Variables, func(v Variable) string { return v.Name }, Variable.overriding)
	m.Outputs = oneOfEach(m.Outputs, func(o Output) string { return o.Name }, Output.overriding)
	maps.DeleteFunc(m.Calls, func(_, from string) bool { return !local(from) })
	m.required = nil
}

// add takes in what a later text of the module says. Of two blocks with one name the later one counts, as overrides are read last.
func (m *Module) add(text *Module) {
	m.Complete = m.Complete && text.Complete
	m.Broken = cmp.Or(m.Broken, text.Broken)
	m.Variables = append(m.Variables, text.Variables...)
	m.Outputs = append(m.Outputs, text.Outputs...)
	m.Providers = m.Providers || text.Providers
	m.AsksWorkspace = m.AsksWorkspace || text.AsksWorkspace
	m.Backend = cmp.Or(text.Backend, m.Backend)
	for name, from := range text.Calls {
		put(&m.Calls, name, cmp.Or(from, m.Calls[name]))
	}
	for name, from := range text.required {
		m.Complete = m.Complete && (m.required[name] == "" || m.required[name] == from)
		put(&m.required, name, from)
	}
	for _, p := range text.Paths {
		if !slices.Contains(m.Paths, p) {
			m.Paths = append(m.Paths, p)
		}
	}
}

// overriding is a variable that is declared twice: an override file need only say what differs. What one of them calls a secret is one.
func (v Variable) overriding(earlier Variable) Variable {
	v.Type = cmp.Or(v.Type, earlier.Type)
	v.Required, v.Secret = v.Required && earlier.Required, v.Secret || earlier.Secret
	return v
}

func (o Output) overriding(earlier Output) Output {
	o.Secret = o.Secret || earlier.Secret
	return o
}

// oneOfEach sorts what is declared by name, and joins what has one name.
func oneOfEach[D any](declared []D, name func(D) string, overriding func(later, earlier D) D) []D {
	slices.SortStableFunc(declared, func(a, b D) int { return strings.Compare(name(a), name(b)) })
	out := declared[:0]
	for _, d := range declared {
		if last := len(out) - 1; last >= 0 && name(out[last]) == name(d) {
			out[last] = overriding(d, out[last])
			continue
		}
		out = append(out, d)
	}
	return out
}

// put adds to a map that most modules have no need of.
func put[V any](into *map[string]V, name string, value V) {
	if *into == nil {
		*into = map[string]V{}
	}
	(*into)[name] = value
}

func syntaxError(name string, diagnostics hcl.Diagnostics) string {
	for _, d := range diagnostics {
		if d.Severity == hcl.DiagError && d.Subject != nil {
			return fmt.Sprintf("%s line %d: %s", name, d.Subject.Start.Line, d.Summary)
		}
	}
	return ""
}

// local tells whether a module's source is a path; Terraform takes nothing else for one.
func local(source string) bool {
	return source == "." || source == ".." || strings.HasPrefix(source, "./") || strings.HasPrefix(source, "../")
}

// LocalModules are the directories of all local modules that a root module calls, directly or not, sorted. Directories outside of
// the tree are left out.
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
