package terraform

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgconfig"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

// generatedUnit returns terraform.terragrunt.unit, which is set only if source.path is a Terragrunt stack.
//
// A Terragrunt stack, which is unrelated to the Stack resource of gitopsctr, is a directory with a terragrunt.stack.hcl. Its units are
// not committed: "terragrunt stack generate" creates them, in directories such as .terragrunt-stack/vpc. A Unit deploys one of them.
func (s settings) generatedUnit() string {
	if s.Terragrunt == nil {
		return ""
	}
	return s.Terragrunt.Unit
}

// checkDir checks that source.path, given as dir, is a Terragrunt stack if t.Unit is set, and a Terragrunt unit otherwise. If complete
// is false, spec.prepare may still create files, so only the form of t.Unit is checked.
func (t terragruntSettings) checkDir(tree fs.FS, dir string, complete bool) *driver.Error {
	_, err := fs.Stat(tree, path.Join(dir, tgconfig.StackFile))
	switch isStack := err == nil; {
	case t.Unit != "" && (!fs.ValidPath(path.Clean(t.Unit)) || path.Clean(t.Unit) == "."):
		return driver.Invalid(unitPointer, fmt.Sprintf("%q is not below source.path", t.Unit), "write a path such as "+tgconfig.StackDir+"/NAME")
	case !complete:
		return nil
	case t.Unit == "" && tgrun.IsUnit(tree, dir):
		return nil
	case t.Unit != "" && isStack:
		return nil
	case t.Unit != "":
		return driver.Invalid(unitPointer, dir+" has no "+tgconfig.StackFile, "set source.path to the directory of the stack")
	case isStack:
		return driver.Invalid("/terraform/terragrunt", dir+" is a Terragrunt stack", "name one of its units: unit: "+tgconfig.StackDir+"/NAME")
	}
	return driver.Invalid("/terraform/terragrunt", dir+" has no terragrunt.hcl", "set source.path to the directory of the Terragrunt unit")
}

const unitPointer = "/terraform/terragrunt/unit"

// notGenerated returns the error for a stack that generates no unit in dir. units are the ones that it does generate.
func notGenerated(stack, dir string, units []string) *driver.Error {
	inStack := func(dir string) string { return strings.TrimPrefix(dir, stack+"/") }
	return driver.Invalid(unitPointer, fmt.Sprintf("%s generates no unit in %s%s", path.Join(stack, tgconfig.StackFile), inStack(dir),
		strings.Replace(suggestion(inStack(dir), units, inStack), "declares", "generates", 1)),
		"correct the path; to destroy the unit, remove its Unit's document in the same commit as its block")
}

// generateStacks runs "terragrunt stack generate" for every stack that the Unit needs: its own, if it has one, and those of its direct
// and indirect dependencies, whose configurations Terragrunt reads. dir is source.path with links resolved.
func (s *session) generateStacks(ctx context.Context, unit *tgrun.Unit, dir string, p purpose) error {
	tree := checkoutTree{os.DirFS(s.unit.Checkout.Dir)}
	env := driver.Variables(s.cli.env)
	own := path.Join(dir, s.spec.Terraform.generatedUnit())
	generated := map[string]bool{}
	reader := tgconfig.NewReader(tree, &config.Reader{})
	if own != dir {
		if err := unit.GenerateStack(ctx, dir); err != nil {
			return err
		}
		generated[dir] = true
		if !tgrun.IsUnit(tree, own) {
			units, _ := reader.GeneratedUnits(dir, env)
			return notGenerated(dir, own, units)
		}
		// A unit that was deployed without its block can still be inspected and destroyed.
		block, ignored := reader.IgnoredBlock(dir, own, env, func() string { return unit.Version(ctx) })
		if ignored && (p == previewing || p == deploying) {
			return driver.Invalid("/terraform/terragrunt/version", "this Terragrunt ignores the "+block.Name+" block in "+block.Place,
				"pin version "+block.Version+" or later in terraform.terragrunt.version or .terragrunt-version")
		}
	}
	seen := map[string]bool{}
	for pending := append(linkedUnits(tree, s.unit.Spec), own); len(pending) > 0; pending = pending[1:] {
		at := pending[0]
		if seen[at] {
			continue
		}
		seen[at] = true
		if !tgrun.IsUnit(tree, at) {
			stack := stackToGenerate(tree, reader, at, env)
			if stack == "" || generated[stack] {
				continue // nothing is left to generate; if the dependency is missing, Terragrunt reports that
			}
			if err := unit.GenerateStack(ctx, stack); err != nil {
				return err
			}
			generated[stack] = true
			reader = tgconfig.NewReader(tree, &config.Reader{}) // the old one has cached the tree without the new files
		}
		pending = append(pending, reader.Dependencies(at, env)...)
	}
	if len(generated) > 0 && s.unit.Checkout.Incidental != nil {
		// The analysis could not read the units that come from remote sources, so report the files that they need now.
		s.unit.Checkout.Incidental(unitGraph{tree, reader, env}.files(own, slices.Collect(maps.Keys(seen)), generated))
	}
	return nil
}

// stackToGenerate returns the directory of the stack that must be generated for a dependency on dir: the stack that generates dir, or
// else dir itself if it is a stack. It returns "" if there is none.
func stackToGenerate(tree fs.FS, reader *tgconfig.Reader, dir string, env map[string]string) string {
	if stack := reader.StackOf(dir, env); stack != "" {
		return stack
	}
	if _, err := fs.Stat(tree, path.Join(dir, tgconfig.StackFile)); err != nil {
		return ""
	}
	return dir
}

// A unitGraph follows the dependencies of Terragrunt units in a tree.
type unitGraph struct {
	tree   fs.FS
	reader *tgconfig.Reader
	env    map[string]string
}

// files returns the files that Terragrunt reads only to find the outputs of the direct and indirect dependencies of the unit in own, or
// to generate stacks. The keys of stacks whose value is true are the directories of the stacks to generate. files adds the stacks of
// the dependencies to that map.
func (g unitGraph) files(own string, dependencies []string, stacks map[string]bool) (names []string) {
	seen := map[string]bool{own: true}
	for pending := dependencies; len(pending) > 0; pending = pending[1:] {
		dir := pending[0]
		if seen[dir] {
			continue
		}
		seen[dir] = true
		source := dir
		if !tgrun.IsUnit(g.tree, dir) {
			source = cmp.Or(g.reader.StackOf(dir, g.env), dir)
			stacks[source] = source != dir
		}
		names = append(names, dir)
		if dependency, err := readUnit(g.reader, source, dir, g.env); err == nil {
			names = append(names, expand(g.tree, dependency.Files)...)
			pending = append(pending, dependency.Dependencies...)
		}
	}
	for dir, generated := range stacks {
		if generated {
			names = append(names, expand(g.tree, g.reader.StackFiles(dir, g.env))...)
		}
	}
	return names
}

// linkedUnits returns the Terragrunt units whose directories are values of spec.inputs. They include dependencies that static
// analysis cannot find.
func linkedUnits(tree fs.FS, spec *document.Node) (dirs []string) {
	for _, f := range spec.Get("inputs").Fields() {
		dir := path.Clean(f.Value.Str())
		isPath := f.Value.Str() != "" && fs.ValidPath(dir)
		if isPath && (tgconfig.InStackDir(dir) || tgrun.IsUnit(tree, dir)) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}
