package tgconfig

import (
	"path"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// The files with which terragrunt run --all selects the units below its working directory.
const (
	excludesFile = ".terragrunt-excludes"
	filtersFile  = ".terragrunt-filters"
)

// FilteredBy returns the path of the .terragrunt-excludes or .terragrunt-filters file that keeps terragrunt run --all from
// deploying a unit, or "" if no file above the unit does.
func (r *Reader) FilteredBy(unit string) string {
	for dir := unit; dir != "."; {
		dir = path.Dir(dir)
		below := strings.TrimPrefix(unit, dir+"/")
		for _, pattern := range r.lines(path.Join(dir, excludesFile)) {
			if matchesPath(pattern, below) {
				return path.Join(dir, excludesFile)
			}
		}
		if !selects(r.lines(path.Join(dir, filtersFile)), below) {
			return path.Join(dir, filtersFile)
		}
	}
	return ""
}

// lines returns the lines of an optional file, without comments.
func (r *Reader) lines(name string) (lines []string) {
	if !r.inBase(name) {
		return nil
	}
	data, _ := r.base.ReadFile(name) // an unreadable file filters nothing
	for line := range strings.Lines(string(data)) {
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			lines = append(lines, line)
		}
	}
	return lines
}

// selects reports whether filters may select a unit. The unit must match no negated filter and, if there are positive filters, at
// least one of them. A positive filter that cannot be evaluated counts as a match.
func selects(filters []string, unit string) bool {
	var restricted, selected bool
	for _, filter := range filters {
		filter, negated := strings.CutPrefix(filter, "!")
		match, known := matchesFilter(filter, unit)
		if negated && match {
			return false
		}
		if !negated {
			restricted = true
			selected = selected || match || !known
		}
	}
	return selected || !restricted
}

// matchesFilter evaluates a filter by name or path. known is false for other filters, such as those by graph or Git history.
func matchesFilter(filter, unit string) (match, known bool) {
	if strings.ContainsAny(filter, "|[^") || strings.Contains(filter, "...") {
		return false, false
	}
	if strings.HasPrefix(filter, "{") && strings.HasSuffix(filter, "}") {
		return matchesPath(filter[1:len(filter)-1], unit), true
	}
	switch attribute, value, found := strings.Cut(filter, "="); {
	case !found && strings.Contains(filter, "/"):
		return matchesPath(filter, unit), true
	case !found:
		return matchesPath(filter, path.Base(unit)), true
	case attribute == "name":
		return matchesPath(value, path.Base(unit)), true
	}
	return false, false
}

func matchesPath(pattern, name string) bool {
	pattern = path.Clean(pattern)
	if strings.HasSuffix(pattern, "/**") {
		pattern += "/*" // for Terragrunt, the pattern does not match the directory itself
	}
	return doublestar.MatchUnvalidated(pattern, name)
}
