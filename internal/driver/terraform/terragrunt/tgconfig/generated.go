package tgconfig

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/hashicorp/hcl/v2"
	"github.com/zclconf/go-cty/cty"
)

// ReadGenerated is like Read for the unit that the stack in stackDir generates in dir.
func (r *Reader) ReadGenerated(stackDir, dir string, env map[string]string) (*Unit, error) {
	return readTwice(path.Join(stackDir, StackFile), env, func(ignoreDefaults bool) (*evaluation, *Unit, error) {
		s := r.stack(stackDir, env, ignoreDefaults)
		c := s.units[dir]
		if c == nil {
			return nil, nil, cmp.Or(s.broken[stackDir], s.broken[dir],
				fmt.Errorf("%s: does not generate %s", path.Join(stackDir, StackFile), dir))
		}
		return s.read(c)
	})
}

// read describes a generated unit. The paths in the result are those of the committed templates, not of their generated copies.
func (s *stack) read(c *component) (*evaluation, *Unit, error) {
	e := s.evaluationOf(c)
	var u *Unit
	if name := s.configIn(c.dir); s.exists(name) {
		root, err := e.load(name)
		if err != nil {
			return nil, nil, err
		}
		root.autoinclude = field(c.block, "autoinclude")
		u = e.describe(root)
	} else {
		u = s.assume(e, c)
	}
	u.Stack = s.dir
	u.Config = s.source(u.Config)
	if module, ok := s.committed(u.Module); ok && u.Module != "" {
		u.Module = module
	}
	for i, name := range u.Includes {
		u.Includes[i] = s.source(name)
	}
	// The unit also depends on the files and variables that the stack files above it read.
	read := maps.Clone(e.files)
	for _, from := range c.origin {
		maps.Copy(read, from.files)
		maps.Copy(e.missing, from.missing)
		maps.Copy(e.decrypted, from.decrypted)
		for name, fallback := range from.variables {
			u.Variables[name] = cmp.Or(u.Variables[name], fallback)
		}
	}
	u.Decrypted = keys(e.decrypted)
	// Replace each generated path with the committed path that it is copied from.
	clear(e.files)
	u.Uncommitted = c.template == "" && !u.Assumed
	for name := range read {
		if source, ok := s.committed(name); ok {
			e.files[source] = true
		} else if path.Base(name) == StackFile {
			u.Uncommitted = true
		}
	}
	u.Template = c.template
	if c.template != "" {
		e.files[c.template] = true
	}
	return e, u, nil
}

// conventionalUnit is the configuration that is assumed for a unit from a remote catalog. The units of most catalogs contain it.
const conventionalUnit = `include "root" { path = find_in_parent_folders("root.hcl") }`

// assume describes a generated unit whose template is in another repository, and so cannot be read. It guesses from the usual
// conventions: the unit includes root.hcl, may read the other configuration files above it, and depends on the units whose paths the
// stack passes to it as values.
func (s *stack) assume(e *evaluation, c *component) *Unit {
	name := path.Join(c.dir, ConfigFile)
	root := e.newFile(name, c.dir, parseText(name, []byte(conventionalUnit)))
	if err := root.evaluateAll(); err != nil { // there is no usable root.hcl
		root.includes = nil
		root.value = cty.EmptyObjectVal
	}
	root.autoinclude = field(c.block, "autoinclude")
	u := e.describe(root)
	u.Assumed = true
	u.Config = ""
	u.Module = ""
	u.Inputs = nil
	if u.LocalState { // the remote template may configure a backend
		u.LocalState = false
		u.Backend = unknownBackend()
	}
	s.recordConfigsAbove(e, c.dir)
	for _, value := range stringsIn(e.values) {
		dir, inside := resolve(c.dir, value)
		isPath := strings.HasPrefix(value, "../") || strings.HasPrefix(value, top)
		switch {
		case !inside || !isPath || within(c.dir, dir):
			continue
		case s.units[dir] != nil: // another unit of this stack
			u.Dependencies = append(u.Dependencies, dir)
		case !s.covers(dir) && s.isUnit(dir): // a unit outside this stack
			u.Dependencies = append(u.Dependencies, dir)
		default:
			e.recordMentions(cty.StringVal(value), c.dir)
		}
	}
	slices.Sort(u.Dependencies)
	u.Dependencies = slices.Compact(u.Dependencies)
	return u
}

// recordConfigsAbove records the .hcl files in all directories above dir as read, except for stack files and hidden files.
func (s *stack) recordConfigsAbove(e *evaluation, dir string) {
	for dir != "." {
		dir = path.Dir(dir)
		entries, _ := s.tree.ReadDir(dir) // a generated directory may not exist
		for _, entry := range entries {
			name := entry.Name()
			isConfig := path.Ext(name) == ".hcl" && name != StackFile && name[0] != '.'
			if isConfig && !entry.IsDir() {
				e.files[path.Join(dir, name)] = true
			}
		}
	}
}

// isUnit reports whether dir is a committed unit, or seems to be one that another stack generates.
func (s *stack) isUnit(dir string) bool {
	if s.exists(s.configIn(dir)) {
		return true
	}
	return !isUnknown(dir) && !within(dir, path.Join(s.dir, StackDir)) && InStackDir(dir)
}

// InStackDir reports whether a path is below a StackDir.
func InStackDir(name string) bool { return strings.Contains("/"+name, "/"+StackDir+"/") }

// stringsIn returns the known strings of a value, at any depth.
func stringsIn(value cty.Value) (found []string) {
	switch {
	case !value.IsKnown() || value.IsNull():
		return nil
	case value.Type() == cty.String:
		return []string{value.AsString()}
	default:
		for _, item := range items(value) {
			found = append(found, stringsIn(item)...)
		}
	}
	return found
}

// refersToComponents reports whether any of the references starts with unit or stack.
func refersToComponents(traversals []hcl.Traversal) bool {
	return slices.ContainsFunc(traversals, func(t hcl.Traversal) bool { return t.RootName() == "unit" || t.RootName() == "stack" })
}
