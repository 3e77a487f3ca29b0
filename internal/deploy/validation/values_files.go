package validation

import (
	"fmt"
	"io/fs"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// valuesFileLists are the fields of a spec that list a chart's values files.
var valuesFileLists = []string{"/valuesFiles", "/materialize/valuesFiles"}

// checkValuesFiles warns about values files that do not exist. A file that Git ignores counts as missing, because no job has it.
func (c *sourceChecker) checkValuesFiles(u *resource.AuthoredUnit, tree *source.Index) {
	dir, _ := tree.Real(u.Source().Path) // checked with the other inputs
	for _, list := range valuesFileLists {
		names, _ := u.Spec.At(list) // nil if absent
		for i, name := range names.Strs() {
			file := path.Join(dir, name)
			isRefused := path.IsAbs(name) || !fs.ValidPath(file) // by the driver
			if _, exists := tree.Real(file); exists || isRefused || stack.HasExpression(name) {
				continue
			}
			c.problems.warn(u.ErrorAt(fmt.Sprintf("%s/%d", list, i),
				fmt.Sprintf("there is no values file %q, and the Unit cannot be deployed without it", file),
				"write its path relative to source.path, and check that Git does not ignore it"))
		}
	}
}
