package changeset

import (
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
	reviewOf := func(address string) review {
		if byAddress[address] == nil {
			address = redact(address)
		}
		return review{byAddress[address], redact}
	}
	var differences []Difference
	for _, r := range plan {
		shown := reviewOf(r.Address)
		reviewedAction := slices.ContainsFunc(shown.changes, func(c Change) bool { return c.Action.includes(r.Action) })
		var paths []string
		if reviewedAction {
			paths = shown.unreviewed(r)
		}
		allowed := reviewedAction && len(paths) == 0
		if !allowed && r.LeftoverOf != "" && reviewOf(r.LeftoverOf).allowsCleanup(r) {
			// Removing the leftover is allowed, but an object that replaces it must still match the review.
			paths = nil
			if r.Action == Replace {
				paths = shown.unreviewed(r.creation())
			}
			allowed = len(paths) == 0
		}
		if !allowed {
			differences = append(differences, Difference{Change: r.Change(redact), Unreviewed: paths})
		}
	}
	return differences
}

// A review holds the reviewed changes of one address.
type review struct {
	changes []Change
	redact  Redactor
}

// has reports whether an action was reviewed. A change without an order matches any.
func (v review) has(action Action, order Order) bool {
	return slices.ContainsFunc(v.changes, func(c Change) bool { return c.Action == action && (c.Order == "" || c.Order == order) })
}

// allowsCleanup reports whether the leftover object r may be removed, because that only finishes a reviewed change that failed.
func (v review) allowsCleanup(r Resource) bool {
	switch {
	case r.Action == Forget:
		return v.has(Create, "")
	case !r.Action.Destructive(), v.has(Forget, ""): // it may be the object that was to be kept
		return false
	case r.Action == Destroy:
		return v.has(Create, "") || v.has(Replace, CreateFirst)
	}
	return v.has(Create, "") || v.has(Replace, r.Order)
}

// unreviewed returns the redacted names of the attributes that no reviewed change allows.
func (v review) unreviewed(r Resource) []string {
	changed := r.edits()
	if r.Action == Create || r.Action == Run {
		for _, path := range v.omitted(r) {
			changed[path] = edit{}
		}
	}
	var names []string
	for path, e := range changed {
		if !v.allows(r.After, path, e) {
			names = append(names, strings.TrimPrefix(redactPath(path, v.redact), "/"))
		}
	}
	if r.Action == Replace && !v.has(Replace, r.Order) {
		names = append(names, "(order)")
	}
	slices.Sort(names)
	return names
}

// omitted returns the attributes that a new object lacks although every review showed them. Such an omission needs a review too,
// because it selects a default that the reviewer did not see.
func (v review) omitted(r Resource) []string {
	reviews := 0
	count := map[string]int{}
	for _, c := range v.changes {
		if c.Action.includes(r.Action) {
			reviews++
			for path := range c.Attributes {
				count[path]++
			}
		}
	}
	var paths []string
	for path, n := range count {
		if n == reviews && r.After.lacks(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// allows reports whether an edit was reviewed as a whole or item by item.
func (v review) allows(resource Value, path string, e edit) bool {
	if slices.ContainsFunc(v.changes, func(c Change) bool { return c.allows(resource, path, v.redact) }) {
		return true
	}
	items := e.items(path)
	for path, item := range items {
		if !v.allows(resource, path, item) {
			return false
		}
	}
	return len(items) > 0
}

// allows reports whether the change has a matching pattern for an attribute of a resource, or for one of its parents.
func (c Change) allows(resource Value, path string, redact Redactor) bool {
	value := resource.at(path)
	if c.Attributes[path].matches(value) || c.Attributes[redactPath(path, redact)].matches(value) {
		return true
	}
	return path != "" && c.allows(resource, path[:strings.LastIndexByte(path, '/')], redact)
}
