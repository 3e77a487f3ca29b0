package application

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// helmfileName matches the paths of the files that helmfile reads by default.
var helmfileName = regexp.MustCompile(`(^|/)helmfile(\.d/[^/]+)?\.ya?ml(\.gotmpl)?$`)

// belongsToHelmfile reports whether a chart lies beside a helmfile, or is named in one. The helmfile then has the names and values of its
// releases, of which there may be many.
func (r *Repository) belongsToHelmfile(chart string) bool {
	return slices.ContainsFunc(r.helmfiles, func(file string) bool {
		dir := path.Dir(file)
		if isFixture(dir) || !r.includesFile(file) {
			return false
		}
		text, _ := fs.ReadFile(r.tree, file) // an unreadable file names no chart
		isNamed := slices.ContainsFunc(strings.Fields(string(text)), func(word string) bool {
			return path.Join(dir, strings.Trim(word, `"',{}`)) == chart
		})
		if path.Base(dir) == "helmfile.d" {
			dir = path.Dir(dir)
		}
		return isNamed || within(chart, dir)
	})
}
