package tgconfig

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

// A stack predicts the result of "terragrunt stack generate" for one committed StackFile, without running it.
//
// For each block such as
//
//	unit "vpc" {
//	  source = "../../units/vpc"
//	  path   = "vpc"
//	}
//
// Terragrunt copies the source directory, here called the template, to the generated directory .terragrunt-stack/vpc. A stack block
// does the same with a nested stack, which is then generated in turn. The prediction copies nothing. It "mounts" the template instead,
// so that its Reader shows the template's files in the generated directory.
type stack struct {
	// Reader reads the repository with the templates of this stack mounted.
	*Reader
	dir            string
	env            map[string]string
	ignoreDefaults bool

	units map[string]*component
	// generated holds the directories of all units and nested stacks.
	generated map[string]bool
	// templates are the directories of the repository that the stack copies.
	templates []string
	// catalogs holds the remote sources, by the directory that each generates.
	catalogs map[string]string
	// files holds the evaluation of each StackFile, the committed one first.
	files []*evaluation
	// opaque names the blocks whose units only Terragrunt can list.
	opaque []string
	// mayBeStale reports that some units are known only from files that Terragrunt generated earlier.
	mayBeStale bool
	// broken holds the error for each generated directory that cannot be evaluated.
	broken map[string]error
	// newer are the nested blocks that an older Terragrunt ignores.
	newer []NewerBlock
}

// A component is a unit block or a stack block in a stack file.
type component struct {
	// dir is the generated directory, and template its source, or "" if that is not in the repository.
	dir, template string
	block         cty.Value
	// origin holds the evaluations of the stack files that lead to the component, from the committed one to the one that has the block.
	origin []*evaluation
}

// maxNesting limits the depth of nested stacks, so that a stack which generates itself ends.
const maxNesting = 8

// stack expands the StackFile in dir. The result is cached, so callers must not change it.
func (r *Reader) stack(dir string, env map[string]string, ignoreDefaults bool) *stack {
	key := fmt.Sprintf("%q %q %t", dir, env, ignoreDefaults)
	if s, ok := r.stacks[key]; ok {
		return s
	}
	s := &stack{Reader: r.withMounts(), dir: dir, env: env, ignoreDefaults: ignoreDefaults, units: map[string]*component{},
		generated: map[string]bool{}, catalogs: map[string]string{}, broken: map[string]error{}}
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
		blocks := config.Fields(field(f.merged(), kind))
		for _, name := range keys(blocks) {
			c := &component{dir: generatedDir(parent.dir, blocks[name]), block: blocks[name], origin: origin}
			s.add(c, kind, fmt.Sprintf("%s (%s %q)", s.source(f.path), kind, name))
		}
	}
}

// evaluationOf returns a new evaluation for the directory of a component, with the values that its block passes.
func (s *stack) evaluationOf(c *component) *evaluation {
	e := s.newEvaluation(c.dir, s.env)
	e.ignoreDefaults = s.ignoreDefaults
	if c.block.IsNull() {
		return e
	}
	e.values = field(c.block, "values")
	if e.values.IsNull() {
		e.values = cty.EmptyObjectVal
	}
	return e
}

// generatedDir returns the directory that a block in the stack file of dir generates, or "" if it is unknown or not allowed.
func generatedDir(dir string, block cty.Value) string {
	base := path.Join(dir, StackDir)
	if text(field(block, "no_dot_terragrunt_stack")) == "true" {
		base = dir
	}
	name := text(field(block, "path"))
	if strings.Contains(name, config.Unknown) {
		return ""
	}
	at := path.Join(base, name)
	if at == dir || !fs.ValidPath(at) || !within(at, base) {
		return ""
	}
	return at
}

// add records the unit or nested stack that a block generates. kind is "unit" or "stack", and place names the block in messages.
func (s *stack) add(c *component, kind, place string) {
	e := c.origin[len(c.origin)-1]
	if text(field(c.block, "enabled")) == "false" || expandsToNothing(c.block) {
		return
	}
	if c.dir == "" {
		s.addUnpredictable(e.unit, c, place)
		return
	}
	s.generated[c.dir] = true
	s.newer = append(s.newer, newerBlocksOf(c, kind, place)...)
	if err := s.mount(c, e.unit); err != nil {
		s.broken[c.dir] = fmt.Errorf("%s: %w", place, err)
		return
	}
	switch {
	case kind == "unit" && (c.template == "" || s.exists(s.configIn(c.dir))):
		s.units[c.dir] = c
	case kind == "unit":
		return // the template has no configuration, so the block only copies files
	case len(c.origin) < maxNesting && s.exists(path.Join(c.dir, StackFile)):
		s.mayBeStale = s.mayBeStale || c.template == ""
		s.expand(c)
		if hasBlock(c.block, "autoinclude") { // it may add units to the nested stack
			s.addUnpredictable(c.dir, c, place)
		}
	default:
		s.opaque = append(s.opaque, place)
	}
}

// addUnpredictable falls back to the units that an earlier run of Terragrunt has generated for the stack file in dir. Without any, it
// lists the block as opaque.
func (s *stack) addUnpredictable(dir string, c *component, place string) {
	s.mayBeStale = true
	if !s.addPresentUnits(path.Join(dir, StackDir), c.origin) {
		s.opaque = append(s.opaque, place)
	}
}

// mount makes a component's template appear in its generated directory, if the template is in the repository. base is the directory of
// the stack file. It fails if the source is a local path that does not exist.
func (s *stack) mount(c *component, base string) error {
	source := text(field(c.block, "source"))
	name, _, _ := strings.Cut(strings.TrimPrefix(source, "file://"), "?")
	at, inside := resolve(base, name)
	if inside && name != "" && s.exists(at) {
		if template, committed := s.committed(at); committed {
			c.template = template
			s.mounts[c.dir] = template
			s.templates = append(s.templates, template)
		}
		return nil
	}
	isPath := strings.HasPrefix(name, ".") || strings.HasPrefix(name, top)
	if inside && !isUnknown(name) && isPath {
		return fmt.Errorf("its source %s is not in the repository", at)
	}
	s.catalogs[c.dir] = source
	if _, subdirectory, ok := strings.Cut(strings.Replace(name, "://", "", 1), "//"); ok && s.exists(path.Clean(subdirectory)) {
		// The source is remote, as in URL//units/vpc, but this repository has that directory too. The URL probably names this
		// repository, so the directory counts as a template and not as a unit to deploy.
		s.templates = append(s.templates, path.Clean(subdirectory))
	}
	return nil
}

// addPresentUnits adds the units that exist below dir, and reports whether there are any.
func (s *stack) addPresentUnits(dir string, origin []*evaluation) (found bool) {
	// The struct hides the other methods of the tree, which keeps the walk from following links. The callback returns no error.
	_ = fs.WalkDir(struct{ fs.FS }{s.base}, dir, func(name string, entry fs.DirEntry, err error) error {
		switch at := path.Dir(name); {
		case err != nil:
			return nil // nothing has been generated there
		case entry.IsDir() && isToolDir(entry.Name()):
			return fs.SkipDir
		case IsConfigFile(entry.Name()):
			found = true
			s.generated[at] = true
			if s.units[at] == nil {
				s.units[at] = &component{dir: at, origin: origin}
			}
		}
		return nil
	})
	return found
}

// isToolDir reports whether a directory is a hidden one of a tool, such as .terragrunt-cache.
func isToolDir(name string) bool { return strings.HasPrefix(name, ".") && name != StackDir }

// committed returns the committed path that a path stands for: the path in the template if name is in a mounted directory, and
// otherwise name itself. It returns false if the path exists only after generation.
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
		at = path.Dir(at)
		if r.exists(path.Join(at, StackFile)) && r.stack(at, env, false).covers(dir) {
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

// Catalogs returns the known remote sources of a generated unit and of the nested stacks that hold it.
func (r *Reader) Catalogs(t Target) (sources []string) {
	if !t.IsGenerated() {
		return nil
	}
	catalogs := r.stack(t.Source, t.Env, false).catalogs
	for _, dir := range keys(catalogs) {
		if within(t.Dir, dir) && !strings.Contains(catalogs[dir], config.Unknown) {
			sources = append(sources, catalogs[dir])
		}
	}
	return sources
}

// UnitsAt returns the units that a dependency on dir refers to: the units that a stack generates there, or else dir itself.
func (r *Reader) UnitsAt(dir string, env map[string]string) []string {
	if r.exists(r.configIn(dir)) {
		return []string{dir}
	}
	units := keys(r.stack(cmp.Or(r.StackOf(dir, env), dir), env, false).units)
	units = slices.DeleteFunc(units, func(unit string) bool { return !within(unit, dir) })
	if len(units) == 0 {
		return []string{dir}
	}
	return units
}

// StackFiles returns the files, directories and patterns that terragrunt stack generate reads in dir. That command also generates
// the stacks in subdirectories, so their files are included.
func (r *Reader) StackFiles(dir string, env map[string]string) []string {
	found := map[string]bool{}
	// The struct hides the other methods of the tree, which keeps the walk from following links. The callback returns no error.
	_ = fs.WalkDir(struct{ fs.FS }{r.tree}, dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return nil // Terragrunt reports an unreadable directory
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

// addFiles adds the patterns of the stack's templates, and of the committed files that its stack files read.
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

// componentPaths returns the value of the variable unit or stack in a stack file: the generated path of each block of that kind, by
// label. An autoinclude block uses it to name its siblings.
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
