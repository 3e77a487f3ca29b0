package terragrunt

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A stack predicts the result of terragrunt stack generate for one committed StackFile, including the stacks that it generates.
type stack struct {
	// Reader sees the local templates in the generated directories.
	*Reader
	dir            string
	env            map[string]string
	ignoreDefaults bool

	units map[string]*component
	// generated holds the directories of all units and nested stacks.
	generated map[string]bool
	// templates are the directories of the repository from which they come.
	templates []string
	// files holds the evaluation of each StackFile, the committed one first.
	files []*evaluation
	// opaque names the blocks whose units only Terragrunt can list.
	opaque []string
	// mayBeStale reports that some units are known only from files that Terragrunt generated earlier.
	mayBeStale bool
	// broken holds the errors by generated directory.
	broken map[string]error
}

// A component is a unit or stack block.
type component struct {
	// dir is the generated directory, and template its source, or "" if that is not in the repository.
	dir, template string
	block         cty.Value
	// origin holds the evaluations of the stack files that lead to it.
	origin []*evaluation
}

// maxNesting ends stacks that generate themselves.
const maxNesting = 8

// stack expands the StackFile in dir. The result is shared.
func (r *Reader) stack(dir string, env map[string]string, ignoreDefaults bool) *stack {
	key := fmt.Sprintf("%q %q %t", dir, env, ignoreDefaults)
	if s, ok := r.stacks[key]; ok {
		return s
	}
	s := &stack{Reader: r.withMounts(), dir: dir, env: env, ignoreDefaults: ignoreDefaults, units: map[string]*component{},
		generated: map[string]bool{}, broken: map[string]error{}}
	s.expand(&component{dir: dir})
	r.stacks[key] = s
	return s
}

// expand adds the components of one stack file.
func (s *stack) expand(parent *component) {
	defer func() {
		if cause := recover(); cause != nil { // cty panics on a value of an unexpected type
			s.broken[parent.dir] = fmt.Errorf("%s: cannot be evaluated", s.source(path.Join(parent.dir, StackFile)))
		}
	}()
	e := s.evaluationOf(parent)
	s.files = append(s.files, e)
	f, err := e.load(path.Join(parent.dir, StackFile))
	if err != nil {
		s.broken[parent.dir] = err
		return
	}
	origin := append(slices.Clip(parent.origin), e)
	for _, kind := range []string{"unit", "stack"} {
		blocks := fields(field(f.merged(), kind))
		for _, name := range keys(blocks) {
			c := &component{dir: generatedDir(parent.dir, blocks[name]), block: blocks[name], origin: origin}
			s.add(c, kind, fmt.Sprintf("%s (%s %q)", s.source(f.path), kind, name))
		}
	}
}

func (s *stack) evaluationOf(c *component) *evaluation {
	e := s.newEvaluation(c.dir, s.env)
	e.ignoreDefaults = s.ignoreDefaults
	if !c.block.IsNull() {
		if e.values = field(c.block, "values"); e.values.IsNull() {
			e.values = cty.EmptyObjectVal
		}
	}
	return e
}

// generatedDir returns the directory of a block in the stack file of dir, or "" if it is not known.
func generatedDir(dir string, block cty.Value) string {
	base := path.Join(dir, StackDir)
	if text(field(block, "no_dot_terragrunt_stack")) == "true" {
		base = dir
	}
	name := text(field(block, "path"))
	if at := path.Join(base, name); !strings.Contains(name, config.Unknown) && at != dir && fs.ValidPath(at) && within(at, base) {
		return at
	}
	return ""
}

// add records a block, which place describes. Where the repository does not determine the result, it uses the files that
// Terragrunt has already generated, if there are any.
func (s *stack) add(c *component, kind, place string) {
	e := c.origin[len(c.origin)-1]
	if text(field(c.block, "enabled")) == "false" {
		return
	}
	if c.dir == "" {
		if s.mayBeStale = true; !s.addPresentUnits(path.Join(e.unit, StackDir), c.origin) {
			s.opaque = append(s.opaque, place)
		}
		return
	}
	s.generated[c.dir] = true
	if err := s.mount(c, e.unit); err != nil {
		s.broken[c.dir] = fmt.Errorf("%s: %w", place, err)
		return
	}
	switch {
	case kind == "unit" && (c.template == "" || s.exists(s.configIn(c.dir))):
		s.units[c.dir] = c
	case kind == "unit": // it only copies files
	case len(c.origin) < maxNesting && s.exists(path.Join(c.dir, StackFile)):
		s.mayBeStale = s.mayBeStale || c.template == ""
		s.expand(c)
	default:
		s.opaque = append(s.opaque, place)
	}
}

// mount makes a component's template appear in its directory, if the repository has the template.
func (s *stack) mount(c *component, base string) error {
	source := text(field(c.block, "source"))
	name, _, _ := strings.Cut(strings.TrimPrefix(source, "file://"), "?")
	at, inside := resolve(base, name)
	if inside && name != "" && s.exists(at) {
		if template, committed := s.committed(at); committed {
			c.template, s.mounts[c.dir], s.templates = template, template, append(s.templates, template)
		}
		return nil
	}
	if inside && !isUnknown(name) && (strings.HasPrefix(name, ".") || strings.HasPrefix(name, top)) {
		return fmt.Errorf("its source %s is not in the repository", at)
	}
	if _, subdirectory, ok := strings.Cut(strings.Replace(name, "://", "", 1), "//"); ok && s.exists(path.Clean(subdirectory)) {
		s.templates = append(s.templates, path.Clean(subdirectory)) // the repository is probably its own remote catalog
	}
	return nil
}

// addPresentUnits adds the units that exist below dir, and reports whether there are any.
func (s *stack) addPresentUnits(dir string, origin []*evaluation) (found bool) {
	_ = fs.WalkDir(struct{ fs.FS }{s.base}, dir, func(name string, entry fs.DirEntry, err error) error { // without following links
		switch at := path.Dir(name); {
		case err != nil:
		case entry.IsDir() && isToolDir(entry.Name()):
			return fs.SkipDir
		case IsConfigFile(entry.Name()):
			if found, s.generated[at] = true, true; s.units[at] == nil {
				s.units[at] = &component{dir: at, origin: origin}
			}
		}
		return nil
	})
	return found
}

func isToolDir(name string) bool { return strings.HasPrefix(name, ".") && name != StackDir }

// committed returns the path in the repository from which a path comes, and false if it exists only in a generated directory.
func (s *stack) committed(name string) (string, bool) {
	name = s.mounts.source(name)
	for dir := name; dir != "."; dir = path.Dir(dir) {
		if s.generated[dir] || path.Base(dir) == StackDir {
			return "", false
		}
	}
	return name, true
}

// StackOf returns the directory of the committed StackFile that generates dir, or "".
func (r *Reader) StackOf(dir string, env map[string]string) string {
	if before, _, found := strings.Cut("./"+dir, "/"+StackDir+"/"); found && r.exists(path.Join(before, StackFile)) {
		dir = path.Clean(before)
		if outer := r.StackOf(dir, env); outer != "" {
			return outer
		}
		return dir
	}
	outermost := ""
	for at := dir; at != "." && fs.ValidPath(at); {
		if at = path.Dir(at); r.exists(path.Join(at, StackFile)) && r.stack(at, env, false).covers(dir) {
			outermost = at
		}
	}
	return outermost
}

// covers reports whether dir is in a generated directory.
func (s *stack) covers(dir string) bool {
	for ; dir != "."; dir = path.Dir(dir) {
		if s.generated[dir] {
			return true
		}
	}
	return false
}

// GeneratedUnits returns the sorted directories of the units that the stack in dir generates. It returns false unless they are
// the same for all values of the variables that env lacks.
func (r *Reader) GeneratedUnits(dir string, env map[string]string) ([]string, bool) {
	s := r.stack(dir, env, true)
	return keys(s.units), len(s.opaque)+len(s.broken) == 0 && !s.mayBeStale
}

// UnitsAt returns the units for which a dependency on dir stands: those of a stack, or else dir itself.
func (r *Reader) UnitsAt(dir string, env map[string]string) []string {
	if r.exists(r.configIn(dir)) {
		return []string{dir}
	}
	units := keys(r.stack(cmp.Or(r.StackOf(dir, env), dir), env, false).units)
	if units = slices.DeleteFunc(units, func(unit string) bool { return !within(unit, dir) }); len(units) == 0 {
		return []string{dir}
	}
	return units
}

// StackFiles returns the files, directories and patterns that terragrunt stack generate reads in dir. It also generates the stacks
// in subdirectories.
func (r *Reader) StackFiles(dir string, env map[string]string) []string {
	found := map[string]bool{}
	_ = fs.WalkDir(struct{ fs.FS }{r.tree}, dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case entry.IsDir() && name != dir && isToolDir(entry.Name()):
			return fs.SkipDir
		case entry.Name() == StackFile:
			r.stack(path.Dir(name), env, false).addFiles(found)
			r.stack(path.Dir(name), env, true).addFiles(found)
		}
		return nil
	})
	return keys(found)
}

func (s *stack) addFiles(found map[string]bool) {
	for _, template := range s.mounts {
		found[pattern(template)] = true
	}
	for _, e := range s.files {
		for name := range e.files {
			if name, ok := s.committed(name); ok {
				found[pattern(name)] = true
			}
		}
	}
}

// componentPaths returns the value of unit or stack in a stack file, with which an autoinclude block names its siblings.
func (f *file) componentPaths(kind string) cty.Value {
	paths := map[string]cty.Value{}
	for _, block := range f.blocks(kind) {
		settings := map[string]cty.Value{}
		for _, name := range []string{"path", "no_dot_terragrunt_stack"} {
			if attribute := block.Body.Attributes[name]; attribute != nil && !refersToComponents(attribute.Expr.Variables()) {
				settings[name] = f.evaluate(attribute.Expr)
			}
		}
		dir := cty.DynamicVal
		if at := generatedDir(f.dir, cty.ObjectVal(settings)); at != "" {
			dir = cty.StringVal(absolute(at))
		}
		paths[strings.Join(block.Labels, "")] = cty.ObjectVal(map[string]cty.Value{"path": dir})
	}
	return cty.ObjectVal(paths)
}
