package validation

import (
	"fmt"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// checkSubmodules warns about modules in Git submodules that are not inputs. The checkout lacks their files, and their updates would
// not be deployed.
func (c *sourceChecker) checkSubmodules(u *resource.AuthoredUnit, analysis driver.Analysis, tree *source.Index) {
	if len(tree.Submodules()) == 0 {
		return
	}
	src := u.Source()
	handled := inputPaths(src, analysis, tree)
	for _, module := range analysis.Modules() {
		submodule, found := tree.SubmoduleOf(module)
		if !found || handled.Covers(submodule) {
			continue
		}
		handled.Add(submodule)
		dir, _ := tree.Real(src.Path)
		fromUnit, _ := filepath.Rel(dir, submodule) // both are relative to the root
		c.problems.warn(u.ErrorAt("/source/path",
			fmt.Sprintf("the module %s is in the Git submodule %s, which is not an input, so its updates are not deployed", module, submodule),
			fmt.Sprintf("add %q to source.extraInputs, and fetch it in spec.prepare: git submodule update --init %s",
				submodule, wording.ShellWord(filepath.ToSlash(fromUnit)))))
	}
}

// inputPaths returns the paths whose changes redeploy a Unit.
func inputPaths(src *resource.Source, analysis driver.Analysis, tree *source.Index) *source.Paths {
	paths := &source.Paths{}
	selected, _ := tree.Select(src) // sourceChecker.check reports the error
	for _, in := range selected {
		paths.Add(in.File.Path)
	}
	paths.Add(tree.LinksOut(src)...)
	for _, part := range analysis.ExternalInputs() {
		if real, exists := tree.Real(part.Path); exists {
			paths.Add(real)
		}
	}
	return paths
}
