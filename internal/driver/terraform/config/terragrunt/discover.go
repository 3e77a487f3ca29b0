package terragrunt

import (
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// A Discovery sorts the directories that have a ConfigFile or get one from a stack. Those that are in neither Units nor Unreadable
// only configure other units.
type Discovery struct {
	Units []*Unit
	// Unreadable holds the reasons by directory.
	Unreadable map[string]error
	// Opaque describes the blocks of stacks whose units only Terragrunt can list, by the directory of the stack.
	Opaque map[string][]string
}

// Discover reads the directories with a ConfigFile, and the units of those with a StackFile, with the defaults of all environment
// variables.
func (r *Reader) Discover(dirs, stackDirs []string) Discovery {
	d := Discovery{Unreadable: map[string]error{}, Opaque: map[string][]string{}}
	stacks, templates, generated := r.deployedStacks(stackDirs)
	dirs = slices.DeleteFunc(slices.Clone(dirs), func(dir string) bool {
		return templates[dir] || generated[dir] || InStackDir(dir) && r.StackOf(dir, nil) != ""
	})
	included, parents := map[string]bool{}, map[string]bool{}
	add := func(dir string, u *Unit, err error) {
		if err != nil {
			d.Unreadable[dir] = err
			return
		}
		d.Units = append(d.Units, u)
		for _, name := range u.Includes {
			included[name] = true
		}
	}
	for _, dir := range dirs {
		u, err := r.Read(dir, nil)
		add(dir, u, err)
		for dir != "." {
			dir = path.Dir(dir)
			parents[dir] = true
		}
	}
	for _, s := range stacks {
		for _, dir := range keys(s.units) {
			u, err := r.ReadGenerated(s.dir, dir, nil)
			add(dir, u, err)
		}
		maps.Copy(d.Unreadable, s.broken)
		d.Opaque[s.dir] = s.opaque
	}
	maps.DeleteFunc(d.Unreadable, func(dir string, _ error) bool { return included[r.configIn(dir)] })
	d.Units = slices.DeleteFunc(d.Units, func(u *Unit) bool {
		return u.Stack == "" && (included[u.Config] || slices.Contains(u.Unresolved, valuesFile) || !r.hasModule(u, parents[u.Dir]))
	})
	return d
}

// deployedStacks expands the stacks that are neither templates nor generated. It also returns all directories that are.
func (r *Reader) deployedStacks(dirs []string) (stacks []*stack, templates, generated map[string]bool) {
	templates, generated = map[string]bool{}, map[string]bool{}
	for _, dir := range dirs {
		if InStackDir(dir) {
			continue
		}
		s := r.stack(dir, nil, false)
		stacks = append(stacks, s)
		maps.Copy(generated, s.generated)
		for _, template := range s.templates {
			templates[template] = true
		}
	}
	return slices.DeleteFunc(stacks, func(s *stack) bool {
		return templates[s.dir] || generated[s.dir] || s.files[0].unresolved[valuesFile]
	}), templates, generated
}

// hasModule reports whether Terraform would have something to run. A parent that only generates files is meant to be included.
func (r *Reader) hasModule(u *Unit, isParent bool) bool {
	if u.Module != u.Dir || u.generates && !isParent {
		return true
	}
	entries, _ := r.tree.ReadDir(u.Dir) // its ConfigFile was read
	return slices.ContainsFunc(entries, isModuleFile)
}

func isModuleFile(entry fs.DirEntry) bool { return config.IsModuleFile(entry.Name()) }
