package terraform

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// Sites implements driver.ChangeLocator. It finds no site for a Terragrunt Unit, whose module is copied and partly generated.
func (d *Driver) Sites(base, head driver.Tree) driver.SiteFinder {
	f := &siteFinder{driver: d, base: base, head: head, modules: map[moduleDir]moduleVersions{}}
	return f.find
}

// A siteFinder follows addresses from a root module through its local modules, and compares their blocks between two trees.
type siteFinder struct {
	driver     *Driver
	base, head driver.Tree
	modules    map[moduleDir]moduleVersions
}

// A moduleDir is a directory as one tool reads it.
type moduleDir struct {
	path string
	tofu bool
}

type moduleVersions struct{ base, head config.Blocks }

func (f *siteFinder) find(unit *document.Node, change driver.ResourceChange) *driver.Site {
	s := document.As[spec](unit)
	root, exists := f.head.Real(path.Clean(s.Source.Path))
	if !exists || s.Terraform.Terragrunt != nil {
		return nil
	}
	sites, removed := f.follow(moduleDir{root, f.driver.tools.ExpectsTofu(s.Terraform.toolRequest(), f.head, root)}, change)
	switch {
	case removed:
		return &driver.Site{}
	case len(sites) == 0:
		return nil
	}
	for _, site := range slices.Backward(sites) {
		if site.Edit > 0 {
			return &site
		}
	}
	return &sites[len(sites)-1]
}

// follow returns the blocks that lead to a resource, the outermost first. They end at the call of a module that is downloaded, or that
// cannot be read. removed reports that one of the blocks does not exist.
func (f *siteFinder) follow(dir moduleDir, change driver.ResourceChange) (sites []driver.Site, removed bool) {
	address, _, _ := strings.Cut(moved.WithoutKeys(change.Address), " ") // a deposed object has a remark
	forcing := strings.Fields(strings.ReplaceAll(change.ForcedBy, ",", " "))
	for step := range slices.Chunk(strings.Split(address, "."), 2) {
		module, name := f.read(dir), strings.Join(step, ".")
		if len(module.head.ByName[name]) == 0 {
			return sites, module.head.Complete
		}
		sites = append(sites, f.site(module.base.ByName[name], module.head.ByName[name], forcing))
		source := f.driver.modules.Module(f.head, dir.path, dir.tofu).Calls[strings.TrimPrefix(name, "module.")]
		called, exists := f.head.Real(path.Join(dir.path, source))
		if source == "" || !exists {
			break
		}
		dir.path = called
	}
	return sites, false
}

// site compares the two versions of a declaration and its overrides. It returns the last edited block, or else the declaration.
func (f *siteFinder) site(before, after []config.Block, forcing []string) (site driver.Site) {
	for i, block := range after {
		var old config.Block
		if i < len(before) {
			old = before[i]
		}
		if edit := block.EditSince(old, forcing); edit > 0 || i == 0 {
			file, _ := f.head.Real(block.File) // it was read
			site = driver.Site{File: file, Start: block.Start(), Edit: edit}
		}
	}
	return site
}

func (f *siteFinder) read(dir moduleDir) moduleVersions {
	if _, known := f.modules[dir]; !known {
		f.modules[dir] = moduleVersions{config.ReadBlocks(f.base, dir.path, dir.tofu), config.ReadBlocks(f.head, dir.path, dir.tofu)}
	}
	return f.modules[dir]
}
