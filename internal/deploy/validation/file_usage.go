package validation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// checkFileUsage warns about files that a Unit's source reads but that are not its inputs, so that their changes would not be deployed.
func (c *sourceChecker) checkFileUsage(u *resource.AuthoredUnit, analysis driver.Analysis, tree *source.Index) {
	usage := analysis.Files()
	if len(usage.Reads) == 0 {
		return
	}
	tracked := trackedPaths(u, analysis, tree)
	for _, read := range usage.Reads {
		outside := slices.DeleteFunc(read.Matches(tree.FileSystem()), func(file string) bool {
			return slices.ContainsFunc(tracked, func(p string) bool { return p == "." || strings.HasPrefix(file+"/", p+"/") })
		})
		if len(outside) > 0 {
			c.problems.warn(u.ErrorAt("/source/path",
				fmt.Sprintf("%s reads %s, but changes there do not redeploy the Unit", read.Location, wording.Some(outside, 3)),
				"add the files to source.extraInputs"))
		}
	}
}

// checkMissingFiles warns about files that a Unit's tool needs and no commit will have. The analysis must be that of the input tree,
// which lacks the files that Git ignores.
func (c *sourceChecker) checkMissingFiles(u *resource.AuthoredUnit, analysis driver.Analysis) {
	if analysis.MissingFiles == nil {
		return
	}
	if missing := analysis.MissingFiles(); missing != nil {
		c.problems.warn(u.ErrorAt(missing.Pointer, missing.Detail, missing.Fix))
	}
}

// trackedPaths returns the Unit's directory and its external inputs.
func trackedPaths(u *resource.AuthoredUnit, analysis driver.Analysis, tree *source.Index) []string {
	src := u.Source()
	dir, _ := tree.Real(src.Path)
	tracked := []string{dir}
	for _, part := range analysis.ExternalInputs() {
		tracked = append(tracked, part.Path)
	}
	extra, _ := tree.SelectExtra(src) // checked with the other inputs
	for _, in := range extra {
		tracked = append(tracked, in.Path)
	}
	return tracked
}
