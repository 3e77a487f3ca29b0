package tgrun

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// MissingLinks returns a warning for each Terragrunt dependency that a Unit's spec does not reference in its inputs.
//
// gitopsctr orders Units by their references, not by Terragrunt's dependency blocks. A Unit therefore needs a fromReceipt reference to
// /applied/path of each dependency's Unit. That reference resolves to the dependency's directory, which is the value that this function
// looks for.
func (c Config) MissingLinks(spec *document.Node) (warnings []string) {
	needed := c.dependencyDirs()
	if len(resource.DependencyNames(spec)) > 0 { // they may order the others, which validation checks
		needed = c.readDependencyDirs()
	}
	for _, dir := range c.unit.unitsAt(needed) {
		isLink := func(f document.Field) bool { return f.Value.Str() != "" && path.Clean(f.Value.Str()) == dir }
		if !slices.ContainsFunc(spec.Get("inputs").Fields(), isLink) {
			warnings = append(warnings, fmt.Sprintf(missingLink, dir, cmp.Or(strings.Trim(path.Base(dir), "./"), "root")))
		}
	}
	return warnings
}

const missingLink = "The Unit lacks its Terragrunt dependency %s, so it may run too early and does not follow its outputs:\n" +
	"Add to spec.inputs, with the name of that directory's Unit: %s: {fromReceipt: {unit: NAME, pointer: /applied/path, dryFallback: %[1]s}}"

// unitsAt replaces each stack among the dependencies by its units.
func (u *Unit) unitsAt(dependencies []string) (dirs []string) {
	reader := u.newReader()
	for _, dir := range dependencies {
		dirs = append(dirs, reader.UnitsAt(dir, u.options.Target.Env)...)
	}
	return dirs
}

// dependencyDirs returns the directories of the units that must be applied first, as sorted paths in the repository.
func (c Config) dependencyDirs() []string {
	var paths []string
	for _, d := range c.dependencies() {
		paths = append(paths, c.unit.relative(d.dir))
	}
	for _, path := range c.root.Path("dependencies", "paths").Strs() {
		if dir := c.unitAt(path); !c.isDisabled(dir) {
			paths = append(paths, c.unit.relative(dir))
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// readDependencyDirs returns those of dependencyDirs whose outputs Terragrunt reads.
func (c Config) readDependencyDirs() []string {
	return slices.DeleteFunc(c.dependencyDirs(), func(dir string) bool {
		return !slices.ContainsFunc(c.dependencies(), func(d dependency) bool {
			return c.unit.relative(d.dir) == dir && !d.skipsOutputs()
		})
	})
}
