package changeset

import (
	"maps"
	"slices"
	"strings"
)

// A Difference is a planned action that was not reviewed, or not with these attributes. It contains no secrets.
type Difference struct {
	Change
	// Unreviewed lists the offending attributes. It is empty if the action itself was not reviewed.
	Unreviewed []string
}

func (d Difference) String() string {
	text := string(d.Action) + " " + d.Address
	if len(d.Unreviewed) == 0 {
		return text + ": not in the reviewed plan"
	}
	return text + ": unreviewed value for " + strings.Join(d.Unreviewed, ", ")
}

// Compare returns the parts of a plan that go beyond the reviewed changes, which may come from several records.
func Compare(plan []Resource, reviewed []Change, redact Redactor) []Difference {
	byAddress := map[string][]Change{}
	for _, c := range reviewed {
		byAddress[c.Address] = append(byAddress[c.Address], c)
	}
	var differences []Difference
	for _, r := range plan {
		shown := byAddress[r.Address]
		if shown == nil {
			shown = byAddress[redact(r.Address)]
		}
		if !slices.ContainsFunc(shown, func(c Change) bool { return c.Action.includes(r.Action) }) {
			differences = append(differences, Difference{Change: r.Change(redact)})
		} else if paths := r.unreviewed(shown, redact); len(paths) > 0 {
			differences = append(differences, Difference{Change: r.Change(redact), Unreviewed: paths})
		}
	}
	return differences
}

func (r Resource) unreviewed(shown []Change, redact Redactor) []string {
	var paths []string
	for _, path := range slices.Sorted(maps.Keys(r.attributes())) {
		if !slices.ContainsFunc(shown, func(c Change) bool { return c.allows(r.After, path, redact) }) {
			paths = append(paths, strings.TrimPrefix(redactPath(path, redact), "/"))
		}
	}
	return paths
}

// allows reports whether the change has a matching pattern for an attribute of a resource, or for one of its parents.
func (c Change) allows(resource Value, path string, redact Redactor) bool {
	value := resource.at(path)
	if c.Attributes[path].matches(value) || c.Attributes[redactPath(path, redact)].matches(value) {
		return true
	}
	return path != "" && c.allows(resource, path[:strings.LastIndexByte(path, '/')], redact)
}
