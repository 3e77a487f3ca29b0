package terragrunt

import (
	"io/fs"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A Discovery sorts the directories that have a ConfigFile. Those that are in neither list only configure other units.
type Discovery struct {
	Units []*Unit
	// Unreadable holds the reasons by directory.
	Unreadable map[string]error
	// Templates are the directories from which stacks generate units and other stacks.
	Templates map[string]bool
}

// Discover reads the directories with a ConfigFile, with the defaults of all environment variables. Stacks are the directories
// with a StackFile.
func (r *Reader) Discover(dirs, stacks []string) Discovery {
	d := Discovery{Unreadable: map[string]error{}, Templates: map[string]bool{}}
	shared := map[string]bool{}
	for _, dir := range stacks {
		for _, template := range r.templates(dir) {
			shared[path.Join(template, ConfigFile)], d.Templates[template] = true, true
		}
	}
	for _, dir := range dirs {
		u, err := r.Read(dir, nil)
		if err != nil {
			d.Unreadable[dir] = err
			continue
		}
		d.Units = append(d.Units, u)
		for _, included := range u.Includes {
			shared[included] = true
		}
	}
	for dir := range d.Unreadable {
		if shared[path.Join(dir, ConfigFile)] {
			delete(d.Unreadable, dir)
		}
	}
	d.Units = slices.DeleteFunc(d.Units, func(u *Unit) bool {
		return shared[path.Join(u.Dir, ConfigFile)] || slices.Contains(u.Unresolved, valuesFile) || !r.hasModule(u, dirs)
	})
	return d
}

// hasModule reports whether Terraform would have something to run. A parent that only generates files is meant to be included.
func (r *Reader) hasModule(u *Unit, dirs []string) bool {
	entries, _ := r.tree.ReadDir(u.Dir) // its ConfigFile was read
	return u.Module != u.Dir || slices.ContainsFunc(entries, isModuleFile) ||
		u.generates && !slices.ContainsFunc(dirs, func(dir string) bool { return dir != u.Dir && within(dir, u.Dir) })
}

// templates returns the directories from which a stack generates its units.
func (r *Reader) templates(stack string) (dirs []string) {
	e := r.newEvaluation(stack, nil)
	for _, kind := range []string{"unit", "stack"} {
		for _, block := range fields(field(e.readConfig(path.Join(stack, StackFile)), kind)) {
			if dir := e.module(field(block, "source")); dir != "" && dir != stack {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

func isModuleFile(entry fs.DirEntry) bool { return config.IsModuleFile(entry.Name()) }
