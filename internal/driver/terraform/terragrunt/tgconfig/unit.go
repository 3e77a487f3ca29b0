// Package tgconfig finds the Terragrunt units of a repository, and the modules, files and other units that they use. It runs
// nothing.
//
// It evaluates a configuration as far as the repository determines it. The results of commands, cloud APIs and dependencies are
// unknown, and a path with an unknown part becomes a pattern. The results describe a unit; only Terragrunt deploys it.
package tgconfig

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/zclconf/go-cty/cty"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// The files that Terragrunt looks for.
const (
	ConfigFile = "terragrunt.hcl"
	StackFile  = "terragrunt.stack.hcl"
	valuesFile = "terragrunt.values.hcl"
	// StackDir is the directory, beside a StackFile, in which Terragrunt generates its units by default.
	StackDir = ".terragrunt-stack"
)

// IsConfigFile reports whether a file name is ConfigFile, in either syntax.
func IsConfigFile(name string) bool { return name == ConfigFile || name == ConfigFile+".json" }

// configIn returns the configuration file of the unit in dir. Terragrunt prefers the one in JSON syntax.
func (r *Reader) configIn(dir string) string {
	name := path.Join(dir, ConfigFile)
	if r.exists(name + ".json") {
		return name + ".json"
	}
	return name
}

// A Unit is the configuration of one directory, merged with its includes. Paths are relative to the top of the repository.
type Unit struct {
	Dir string
	// Config is the unit's own configuration file, or that of its Template.
	Config string
	// Stack is the directory of the committed StackFile that generates Dir, or "". Template is the directory that it copies, or "" if
	// that is not in the repository.
	Stack, Template string
	// Assumed reports that the configuration of a generated unit is not available, so the other fields follow from conventions.
	Assumed bool
	// Uncommitted reports that a generated copy of a remote unit or stack was read. A checkout lacks it, and so yields other Files.
	Uncommitted bool
	// Module is the directory of the root module. It is Dir without terraform.source, and "" for a remote or computed source.
	Module string
	// Modules are the directories of the local modules that the unit uses, even if they do not exist.
	Modules []string
	// Includes are the files that include blocks merge in.
	Includes []string
	// Files are the files, directories and patterns outside Dir that a run may read, including modules. Each matches something.
	Files []string
	// Missing are the paths and patterns that the configuration looks for in vain. They would be among Files if they existed.
	Missing []string
	// Data are the files and patterns whose contents the configuration reads with functions such as file.
	Data []string
	// Decrypted are the sorted files that the configuration, or a stack file that generates it, may pass to DecryptFunction.
	Decrypted []string
	// Dependencies are the sorted directories of the units that are applied first.
	Dependencies []string
	// OrderOnly are those whose outputs are not read: only a dependencies block names them, or they have skip_outputs.
	OrderOnly []string
	// Variables are the environment variables that the configuration reads, with their defaults.
	Variables map[string]string
	// External are the functions that the configuration calls to read from outside the repository, such as run_cmd.
	External []string
	// Unresolved names the paths that could not be computed, such as `dependency "vpc"`.
	Unresolved []string
	// Backend is nil if neither the configuration nor a local module has one.
	Backend *config.Backend
	// LocalState reports that the state is a file in the working directory or the repository.
	LocalState bool
	// Inputs are the values of the module's variables. They are nil if even their names are unknown.
	Inputs config.Values
	// Binary is the value of terraform_binary.
	Binary string
	// Excluded reports that terragrunt run --all apply leaves the unit out.
	Excluded bool
	// MayExclude reports whether the configuration has a skip attribute or an exclude block, whatever its value.
	MayExclude bool

	// generates reports whether the configuration has a generate block.
	generates bool
	// source is the value of terraform.source, or "".
	source string
}

// ModuleName returns the last path element of terraform.source, without a query such as ?ref=v1 and without the suffix .git. It returns ""
// if the unit has no source, the element is unknown, or the module is the top of the repository.
func (u *Unit) ModuleName() string {
	if u.source == "" || u.Assumed || u.Module == "." {
		return ""
	}
	address, _, _ := strings.Cut(u.source, "?")
	name := path.Base(cmp.Or(u.Module, path.Clean(address)))
	if strings.Contains(name, config.Unknown) {
		return ""
	}
	return strings.TrimSuffix(name, ".git")
}

// A Reader reads the units of one tree, and parses each file once, so the tree must not change. It is not safe for concurrent use.
type Reader struct {
	// TooDeep is set once a configuration file was nested too deeply to be read.
	TooDeep *config.NestingError
	// base is the repository, and tree is the repository with the generated directories of mounts.
	tree, base config.Tree
	mounts     mounts
	modules    *config.Reader
	// The maps below cache the results of parse, inBase, contents and stack.
	syntax  map[string]parsed
	present map[string]bool
	texts   map[dataFile]cty.Value
	stacks  map[string]*stack
}

// NewReader returns a Reader that shares a cache of modules with its caller.
func NewReader(tree config.Tree, modules *config.Reader) *Reader {
	return &Reader{tree: tree, base: tree, modules: modules, syntax: map[string]parsed{}, present: map[string]bool{},
		texts: map[dataFile]cty.Value{}, stacks: map[string]*stack{}}
}

// Read evaluates the unit in dir. Environment variables that env lacks have their defaults, but Files covers any value of them.
// It fails if the unit's file or one of its includes is missing or malformed.
func (r *Reader) Read(dir string, env map[string]string) (*Unit, error) {
	name := r.configIn(dir)
	return readTwice(name, env, func(ignoreDefaults bool) (*evaluation, *Unit, error) {
		e := r.newEvaluation(dir, env)
		e.ignoreDefaults = ignoreDefaults
		root, err := e.load(name)
		if err != nil {
			return e, nil, err
		}
		return e, e.describe(root), nil
	})
}

// ReadAny is like Read, but dir may also be generated by a stack.
func (r *Reader) ReadAny(dir string, env map[string]string) (*Unit, error) {
	if stack := r.StackOf(dir, env); stack != "" {
		return r.ReadGenerated(stack, dir, env)
	}
	return r.Read(dir, env)
}

// readTwice evaluates a unit once or twice, and completes its Files. name is the file to name in errors.
//
// A path may depend on an environment variable, as in "${get_env("STAGE", "dev")}.yaml". The first pass uses the defaults of the
// variables that env lacks, and gives the result. If there are such variables, a second pass treats them as unknown. It adds the files
// that it reads, here *.yaml, so that Files is right for any value that a job may set.
func readTwice(name string, env map[string]string, read func(ignoreDefaults bool) (*evaluation, *Unit, error)) (u *Unit, err error) {
	defer func() {
		if cause := recover(); cause != nil { // cty panics on a value of an unexpected type
			u = nil
			err = fmt.Errorf("%s: cannot be evaluated", name)
		}
	}()
	e, u, err := read(false)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(keys(u.Variables), func(name string) bool { return env[name] == "" }) {
		if withUnknowns, _, _ := read(true); withUnknowns != nil { // it fails if a variable selects an include
			maps.Copy(e.files, withUnknowns.files)
			maps.Copy(e.missing, withUnknowns.missing)
		}
	}
	u.Files = e.outsideFiles()
	u.Missing = keys(e.missing)
	return u, nil
}

// Dependencies returns Unit.Dependencies of the unit in dir without reading its modules. It returns nil if the unit cannot be read.
func (r *Reader) Dependencies(dir string, env map[string]string) (all []string) {
	r.withMerged(dir, env, func(e *evaluation, merged cty.Value) { all, _ = e.dependencies(merged) })
	return all
}

// StoreSetting is the attribute with which a block needs Terragrunt's content store.
const StoreSetting = "update_source_with_cas"

// NeedsStore reports whether the unit in dir has StoreSetting.
func (r *Reader) NeedsStore(dir string, env map[string]string) (needs bool) {
	r.withMerged(dir, env, func(_ *evaluation, merged cty.Value) {
		needs = text(field(merged, "terraform", StoreSetting)) == "true"
	})
	return needs
}

// withMerged calls use with the merged configuration of the unit in dir, unless that cannot be read.
func (r *Reader) withMerged(dir string, env map[string]string, use func(*evaluation, cty.Value)) {
	defer func() { _ = recover() }() // cty panics on a value of an unexpected type
	e := r.newEvaluation(dir, env)
	root, err := e.load(r.configIn(dir))
	if err != nil {
		return
	}
	if name := path.Join(dir, "terragrunt.autoinclude.hcl"); e.exists(name) {
		root.autoinclude = e.readConfig(name)
	}
	use(e, root.merged())
}

// describe interprets the merged configuration, and records the files that its settings name.
func (e *evaluation) describe(root *file) *Unit {
	merged := root.merged()
	u := &Unit{
		Dir:        e.unit,
		Config:     root.path,
		Module:     e.module(field(merged, "terraform", "source")),
		Variables:  e.variables,
		External:   keys(e.external),
		Inputs:     config.Fields(field(merged, "inputs")),
		Binary:     text(field(merged, "terraform_binary")),
		Excluded:   excluded(merged),
		Data:       keys(e.data),
		MayExclude: !field(merged, "skip").IsNull() || !field(merged, "exclude").IsNull(),
		generates:  len(config.Fields(field(merged, "generate"))) > 0,
		source:     text(field(merged, "terraform", "source")),
	}
	if field(merged, "inputs").IsNull() {
		u.Inputs = config.Values{}
	}
	for _, included := range root.includes {
		if included.strategy != "no_merge" {
			u.Includes = append(u.Includes, included.path)
		}
	}
	for _, name := range []string{"terraform", "inputs", "generate"} {
		e.recordMentions(without(field(merged, name), "source"), e.unit, cmp.Or(u.Module, e.unit))
	}
	e.useModule(e.unit)
	if u.Module != "" {
		e.useModule(u.Module)
	}
	u.Modules = keys(e.moduleDirs)
	u.Dependencies, u.OrderOnly = e.dependencies(merged)
	u.Backend = e.backend(merged, u.Module)
	u.LocalState = isLocal(u.Backend)
	u.Unresolved = keys(e.unresolved)
	u.Decrypted = keys(e.decrypted)
	return u
}

// module returns the directory that terraform.source names, or "" if it is remote, missing or unknown. The source may have the form
// DIRECTORY//MODULE?QUERY.
func (e *evaluation) module(source cty.Value) string {
	if source.IsNull() {
		return e.unit
	}
	name, _, _ := strings.Cut(strings.TrimPrefix(text(source), "file://"), "?")
	if strings.Contains(name, "::") || strings.Contains(name, "://") || strings.HasPrefix(name, "git@") {
		return ""
	}
	dir, inside := resolve(e.unit, name)
	switch {
	case inside && e.exists(dir):
		return dir
	case inside && strings.Contains(dir, config.Unknown) && !strings.HasPrefix(name, config.Unknown):
		e.read("terraform.source", name, e.unit)
	case strings.HasPrefix(name, ".") || strings.HasPrefix(name, "/") || strings.HasPrefix(name, config.Unknown):
		e.unresolved["terraform.source"] = true
	}
	if inside && !strings.Contains(dir, config.Unknown) {
		e.moduleDirs[dir] = true
	}
	return ""
}

// dependencies returns the sorted directories of the units that this one depends on. It includes the dependency blocks of files
// that were read with read_terragrunt_config, because the unit may use their outputs.
func (e *evaluation) dependencies(merged cty.Value) (all, orderOnly []string) {
	found, read := map[string]bool{}, map[string]bool{}
	add := func(what, base string, target cty.Value, readsOutputs bool) {
		dir, inside := resolve(base, text(target))
		if path.Ext(strings.TrimSuffix(dir, ".json")) == ".hcl" {
			dir = path.Dir(dir)
		}
		if !inside || strings.Contains(dir, config.Unknown) {
			e.unresolved[what] = true
			return
		}
		for _, unit := range e.UnitsAt(dir, e.env) {
			found[unit] = true
			read[unit] = read[unit] || readsOutputs
		}
	}
	addBlocks := func(base string, configuration cty.Value) {
		for name, block := range config.Fields(field(configuration, "dependency")) {
			if text(field(block, "enabled")) != "false" {
				add(fmt.Sprintf("dependency %q", name), base, field(block, "config_path"), text(field(block, "skip_outputs")) != "true")
			}
		}
	}
	addBlocks(e.unit, merged)
	for name, configuration := range e.configurations {
		if !IsConfigFile(path.Base(name)) {
			addBlocks(path.Dir(name), configuration)
		}
	}
	for _, target := range items(field(merged, "dependencies", "paths")) {
		add("dependencies", e.unit, target, false)
	}
	delete(found, e.unit)
	all = keys(found)
	for _, unit := range all {
		if !read[unit] {
			orderOnly = append(orderOnly, unit)
		}
	}
	return all, orderOnly
}

// excluded reports whether skip or an exclude block leaves the unit out of terragrunt run --all apply.
func excluded(merged cty.Value) bool {
	if text(field(merged, "skip")) == "true" {
		return true
	}
	if text(field(merged, "exclude", "if")) != "true" {
		return false
	}
	return slices.ContainsFunc(items(field(merged, "exclude", "actions")), func(action cty.Value) bool {
		return slices.Contains([]string{"apply", "all", "all_except_output"}, text(action))
	})
}
