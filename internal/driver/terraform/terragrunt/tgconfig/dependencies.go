package tgconfig

import (
	"cmp"
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// IncidentalFiles returns the files that Terragrunt reads only to find the outputs of a target's direct and indirect dependencies, or to
// generate stacks. They must be in the checkout, but are not inputs of the Unit. stacks are the directories of the stacks that are known to
// be generated; those of the dependencies are added.
func (r *Reader) IncidentalFiles(t Target, dependencies, stacks []string) (names []string) {
	isGenerated := map[string]bool{}
	for _, dir := range stacks {
		isGenerated[dir] = true
	}
	seen := map[string]bool{t.Dir: true}
	for pending := dependencies; len(pending) > 0; pending = pending[1:] {
		dir := pending[0]
		if seen[dir] {
			continue
		}
		seen[dir] = true
		dependency := Target{Source: dir, Dir: dir, Env: t.Env}
		if !IsUnit(r.base, dir) {
			dependency.Source = cmp.Or(r.StackOf(dir, t.Env), dir)
			isGenerated[dependency.Source] = dependency.IsGenerated()
		}
		names = append(names, dir)
		if unit, err := r.ReadTarget(dependency); err == nil {
			names = append(names, expand(r.base, unit.Files)...)
			pending = append(pending, unit.Dependencies...)
		}
	}
	for dir, generated := range isGenerated {
		if generated {
			names = append(names, expand(r.base, r.StackFiles(dir, t.Env))...)
		}
	}
	return names
}

// StackToGenerate returns the directory of the stack that must be generated for a dependency on dir: the stack that generates dir, or
// else dir itself if it is a stack. It returns "" if there is none.
func (r *Reader) StackToGenerate(dir string, env map[string]string) string {
	if stack := r.StackOf(dir, env); stack != "" {
		return stack
	}
	if _, err := fs.Stat(r.base, path.Join(dir, StackFile)); err != nil {
		return ""
	}
	return dir
}

// LinkedUnits returns the Terragrunt units whose directories are values of spec.inputs. They include dependencies that static
// analysis cannot find.
func LinkedUnits(tree fs.FS, spec *document.Node) (dirs []string) {
	for _, f := range spec.Get("inputs").Fields() {
		dir := path.Clean(f.Value.Str())
		isPath := f.Value.Str() != "" && fs.ValidPath(dir)
		if isPath && (InStackDir(dir) || IsUnit(tree, dir)) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// expand returns the paths in tree that match the glob patterns.
func expand(tree fs.FS, patterns []string) (names []string) {
	for _, pattern := range patterns {
		matches, _ := fs.Glob(tree, pattern) // the reader writes valid patterns
		names = append(names, matches...)
	}
	return names
}
