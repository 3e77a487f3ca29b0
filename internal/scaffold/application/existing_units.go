package application

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// existingUnits finds the Units of an environment by the paths that they build or deploy. Each map has the first name for a path.
type existingUnits struct {
	// builders are keyed by Dockerfile, and deployers by source.path.
	builders, deployers map[string]string
	// entering holds the directories into which a pattern of plain manifests leads, and recursing those at which a ** starts.
	entering, recursing map[string]string
}

func indexUnits(units map[string]*resource.AuthoredUnit) existingUnits {
	index := existingUnits{builders: map[string]string{}, deployers: map[string]string{}, entering: map[string]string{}, recursing: map[string]string{}}
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(units))) {
		u := units[name]
		index.builders[path.Clean(u.Spec.Path("build", "dockerfile").Str())] = name
		// A script in the directory of a chart or of manifests deploys them, but one at the top of the repository may do anything.
		isScript := u.Kind == "Command" && sourcePathOf(u) != "."
		if u.Kind == releaseKind || u.Kind == manifestsKind || isScript {
			index.deployers[sourcePathOf(u)] = name
		}
		if u.Spec.Path("materialize", "type").Str() == "plain" {
			index.addPatterns(name, u)
		}
	}
	return index
}

func (index existingUnits) addPatterns(name string, u *resource.AuthoredUnit) {
	patterns := u.Spec.Path("materialize", "paths").Strs()
	if len(patterns) == 0 {
		patterns = allYAML
	}
	for _, pattern := range patterns {
		start := path.Join(sourcePathOf(u), globSyntax.Split(pattern, 2)[0])
		for _, dir := range append(parents(start), start) {
			index.entering[dir] = name
		}
		if strings.Contains(pattern, "**") {
			index.recursing[start] = name
		}
	}
}

// deployerOf returns a Unit that deploys a source, or "".
func (index existingUnits) deployerOf(s source) string {
	name := index.deployers[s.dir]
	if s.form != plainForm || s.dir == "." {
		return name
	}
	name = cmp.Or(name, index.entering[s.dir])
	for _, dir := range parents(s.dir) {
		name = cmp.Or(name, index.recursing[dir])
	}
	return name
}
