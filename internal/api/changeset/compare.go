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
	attributes := r.attributes()
	for _, path := range slices.Sorted(maps.Keys(attributes)) {
		value, redacted := attributes[path], redactPath(path, redact)
		if !slices.ContainsFunc(shown, func(c Change) bool { return c.allows(path, value) || c.allows(redacted, value) }) {
			paths = append(paths, strings.TrimPrefix(redacted, "/"))
		}
	}
	return paths
}

// allows reports whether the change sets an attribute to this value, or leaves the attribute or one of its parents open.
func (c Change) allows(path string, v Value) bool {
	if c.Attributes[path].matches(v) {
		return true
	}
	for path != "" {
		if path = path[:strings.LastIndexByte(path, '/')]; c.Attributes[path].Any {
			return true
		}
	}
	return false
}
