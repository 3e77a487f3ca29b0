package ociimages

import (
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// patternSelects reports whether a glob pattern selects a file, or anything in a directory. Both are given as their path
// components. For example, src/*.go selects the file src/main.go and the directory src. The root directory counts as selected only
// if the pattern is empty or starts with "**".
func patternSelects(pattern, name []string, nameIsFile bool, matches componentMatcher) bool {
	switch {
	case len(pattern) == 0:
		return true // selecting a directory selects its content
	case len(name) == 0 && nameIsFile: // the path is used up, so the rest of the pattern must be able to match nothing
		return !slices.ContainsFunc(pattern, func(part string) bool { return part != "**" })
	case len(name) == 0:
		return pattern[0] == "**"
	case pattern[0] == "**": // it matches no component, or the first one and possibly more
		return patternSelects(pattern[1:], name, nameIsFile, matches) || patternSelects(pattern, name[1:], nameIsFile, matches)
	case !matches(pattern[0], name[0]):
		return false
	case len(name) == 1 && !nameIsFile:
		return true // the rest of the pattern selects something in this directory
	}
	return patternSelects(pattern[1:], name[1:], nameIsFile, matches)
}

// A componentMatcher reports whether one component of a pattern matches one of a path.
type componentMatcher func(pattern, name string) bool

// mayMatch is the componentMatcher of source.inputs for a path from a Dockerfile. That may have wildcards itself, and such a component is
// assumed to match.
func mayMatch(pattern, name string) bool { return hasWildcard(name) || source.MatchName(pattern, name) }

// matchesName is the componentMatcher of source.inputs for the path of a file, such as pages/[id].tsx.
func matchesName(pattern, name string) bool { return source.MatchName(pattern, name) }

// dockerMayMatch is mayMatch for a source of COPY. An invalid pattern matches nothing.
func dockerMayMatch(pattern, name string) bool {
	matched, err := path.Match(pattern, name)
	return hasWildcard(name) || (err == nil && matched)
}

func hasWildcard(name string) bool { return strings.ContainsAny(name, "*?[") }

// splitPath returns the components of a cleaned path, or nil for the root.
func splitPath(name string) []string {
	name = strings.Trim(path.Clean("/"+name), "/")
	if name == "" {
		return nil
	}
	return strings.Split(name, "/")
}
