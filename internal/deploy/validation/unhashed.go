package validation

import (
	"fmt"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// checkExcludedFiles warns about files that the tool reads but source.inputs excludes.
func (c *sourceChecker) checkExcludedFiles(u *resource.AuthoredUnit, analysis driver.Analysis, files *source.Index) {
	s := u.Source()
	if analysis.Loads == nil || s.Inputs == nil {
		return
	}
	selected, err := files.Select(s)
	if err != nil {
		return // sourceChecker.check reports the error
	}
	covered := map[string]bool{}
	for _, in := range selected {
		covered[path.Clean(in.Path)] = true
	}
	present, err := files.Glob(s.Path, "*")
	if err != nil {
		return
	}
	var left []string
	for _, m := range present {
		if m.File.Mode != source.ModeDir && analysis.Loads(m.Path) && !covered[path.Clean(m.Path)] {
			left = append(left, m.Path)
		}
	}
	if len(left) == 0 {
		return
	}
	kind, _ := resource.UnitKindOf(u.Kind)
	c.problems.warn(u.ErrorAt("/source/inputs",
		fmt.Sprintf("%s reads %s in %s, but source.inputs excludes it, so changes are not deployed",
			kind.Driver, wording.Some(left, 5), s.Path),
		"add it to the inputs, or remove source.inputs to include all files"))
}
