// Package changesite finds the line of code that is responsible for a planned change, for the annotations of a pull request. It compares
// the modules of two trees, and runs no tool.
package changesite

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A Finder follows addresses from a root module through its local modules, and compares their blocks between two trees. It caches
// the files that it reads, and is not safe for concurrent use.
type Finder struct {
	reader     *config.Reader
	base, head driver.Tree
	modules    map[moduleDir]moduleVersions
	varFiles   map[string]blockVersions
}

// NewFinder returns a Finder for the edits between two trees. It shares a cache of modules with its caller.
func NewFinder(reader *config.Reader, base, head driver.Tree) *Finder {
	return &Finder{reader: reader, base: base, head: head, modules: map[moduleDir]moduleVersions{}, varFiles: map[string]blockVersions{}}
}

// A Root is a root module, with the settings of its Unit that give values to variables.
type Root struct {
	// Dir is its directory, with symbolic links resolved.
	Dir string
	// Tofu reports that OpenTofu runs it.
	Tofu bool
	// Variables is terraform.variables, and VarFiles terraform.varFiles.
	Variables *document.Node
	VarFiles  []string
}

// A moduleDir is a directory as one tool reads it.
type moduleDir struct {
	path string
	tofu bool
}

type moduleVersions struct{ base, head config.Blocks }

type blockVersions struct{ base, head config.Block }

// A declaration is a resource, a module call or a named value in one use of a module.
type declaration struct {
	dir moduleDir
	// name is that of config.Blocks, and key the for_each key of the instance, or "".
	name, key string
	// call is the module call that leads to dir. It is nil in the root module.
	call *declaration
}

// sibling returns another declaration of the same module.
func (d declaration) sibling(name string) declaration {
	return declaration{dir: d.dir, name: name, call: d.call}
}

// Find returns the site of a change in the plan of a Unit, or nil if that is unknown.
func (f *Finder) Find(root Root, unit driver.EditedUnit, change driver.ResourceChange) *driver.Site {
	chain, removed := f.follow(moduleDir{root.Dir, root.Tofu}, change.Address)
	switch {
	case removed:
		return &driver.Site{}
	case len(chain) == 0:
		return nil
	}
	t := &tracer{Finder: f, unit: unit, root: root, visited: map[string]bool{}}
	sites := t.causes(chain, change)
	for _, d := range chain {
		sites = append(sites, f.edits(d)...)
	}
	if isCall := strings.HasPrefix(chain[0].name, "module."); isCall && change.IsLoss() {
		sites = append(sites, t.soleEdit(chain[0])...)
	}
	if len(sites) == 0 {
		sites = append(sites, f.site(f.read(chain[0].dir).head.ByName[chain[0].name][0], 0))
	}
	return &sites[0]
}

// addressStep matches a module call or a resource in an address, and its for_each key.
var addressStep = regexp.MustCompile(`([^][. ]+\.[^][. ]+)(?:\[("(?:[^"\\]|\\.)*")\])?`)

// follow returns the declarations that lead to a resource, the innermost first. That is the call of a module if the module is downloaded,
// or cannot be read. removed reports that one of the declarations does not exist.
func (f *Finder) follow(dir moduleDir, address string) (chain []declaration, removed bool) {
	var call *declaration
	for _, step := range addressStep.FindAllStringSubmatch(address, -1) {
		key, _ := strconv.Unquote(step[2]) // "" without a key
		d := declaration{dir: dir, name: step[1], key: key, call: call}
		if module := f.read(dir).head; len(module.ByName[d.name]) == 0 {
			return chain, module.Complete
		}
		chain = slices.Insert(chain, 0, d)
		called, isLocal := f.called(d)
		if !isLocal {
			break
		}
		dir, call = called, &d
	}
	return chain, false
}

// called returns the directory of the module that a declaration calls, and false if that is no local module.
func (f *Finder) called(d declaration) (moduleDir, bool) {
	source := f.reader.Module(f.head, d.dir.path, d.dir.tofu).Calls[strings.TrimPrefix(d.name, "module.")]
	dir, exists := f.head.Real(path.Join(d.dir.path, source))
	return moduleDir{dir, d.dir.tofu}, exists && source != ""
}

// blocks returns the blocks of a declaration in the order of their precedence: its overrides, and then the original.
func (f *Finder) blocks(d declaration) (blocks []blockVersions) {
	module := f.read(d.dir)
	for i, block := range slices.Backward(module.head.ByName[d.name]) {
		versions := blockVersions{head: block}
		if before := module.base.ByName[d.name]; i < len(before) {
			versions.base = before[i]
		}
		blocks = append(blocks, versions)
	}
	return blocks
}

// edits returns the first edit of each block of a declaration.
func (f *Finder) edits(d declaration) (sites []driver.Site) {
	for _, block := range f.blocks(d) {
		sites = append(sites, f.editAt(block)...)
	}
	return sites
}

// editAt returns the first edit of the value at a path in a block, if there is one.
func (f *Finder) editAt(block blockVersions, path ...string) []driver.Site {
	if line := block.head.Part(path...).EditSince(block.base.Part(path...)); line > 0 {
		return []driver.Site{f.site(block.head, line)}
	}
	return nil
}

func (f *Finder) site(block config.Block, edit int) driver.Site {
	file, _ := f.head.Real(block.File) // it was read
	return driver.Site{File: file, Start: block.Start, Edit: edit}
}

func (f *Finder) read(dir moduleDir) moduleVersions {
	if _, known := f.modules[dir]; !known {
		f.modules[dir] = moduleVersions{config.ReadBlocks(f.base, dir.path, dir.tofu), config.ReadBlocks(f.head, dir.path, dir.tofu)}
	}
	return f.modules[dir]
}

func (f *Finder) readVarFile(name string) blockVersions {
	if _, known := f.varFiles[name]; !known {
		f.varFiles[name] = blockVersions{config.ReadVarFileBlock(f.base, name), config.ReadVarFileBlock(f.head, name)}
	}
	return f.varFiles[name]
}
