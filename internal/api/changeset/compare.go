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
	text := d.Change.String()
	if len(d.Unreviewed) == 0 {
		return text + ": not in the reviewed plan"
	}
	return text + ": unreviewed value for " + strings.Join(d.Unreviewed, ", ")
}

// Compare returns the parts of a plan that go beyond the reviewed changes, which may come from several records. It runs before a plan is
// applied. A plan may do less than was reviewed, but each of its actions, and each value that an action sets, must have been reviewed.
func Compare(plan []Resource, reviewed []Change, redact Redactor) []Difference {
	all := reviews{byAddress: map[string][]Change{}, redact: redact}
	for _, c := range reviewed {
		all.byAddress[c.Address] = append(all.byAddress[c.Address], c)
	}
	var differences []Difference
	for _, r := range plan {
		if unreviewed, allowed := all.check(r); !allowed {
			differences = append(differences, Difference{Change: r.Change(redact), Unreviewed: unreviewed})
		}
	}
	return differences
}

// reviews holds the reviewed changes of all addresses.
type reviews struct {
	byAddress map[string][]Change
	redact    Redactor
}

// of returns the review of an address. Records store addresses in redacted form, so it also tries that form.
func (all reviews) of(address string) review {
	changes := all.byAddress[address]
	if changes == nil {
		changes = all.byAddress[all.redact(address)]
	}
	return review{changes, all.redact}
}

// check reports whether a planned action is allowed. If the action is refused because of its values, unreviewed names those attributes.
func (all reviews) check(r Resource) (unreviewed []string, allowed bool) {
	if r.Incidental {
		return nil, true
	}
	if r.Predicted != nil {
		if _, allowed := all.check(*r.Predicted); allowed {
			return nil, true
		}
	}
	own := all.of(r.Address)
	if slices.ContainsFunc(own.changes, func(c Change) bool { return c.Action.includes(r.Action) }) {
		unreviewed = own.unreviewed(r)
		if len(unreviewed) == 0 {
			return nil, true
		}
	}
	isCleanup := r.LeftoverOf != "" && all.of(r.LeftoverOf).allowsCleanup(r)
	if !isCleanup {
		return unreviewed, false
	}
	if r.Action != Replace {
		return nil, true
	}
	// Removing the leftover is allowed, but the object that replaces it must still match the review.
	unreviewed = own.unreviewed(r.creation())
	return unreviewed, len(unreviewed) == 0
}

// A review holds the reviewed changes of one address.
type review struct {
	changes []Change
	redact  Redactor
}

// has reports whether an action was reviewed with the given order.
func (v review) has(action Action, order Order) bool {
	return slices.ContainsFunc(v.changes, func(c Change) bool { return c.Action == action && c.Order == order })
}

// allowsCleanup reports whether the review allows removing r, a tainted or deposed object that a failed apply left behind. No reviewer
// saw that removal. It is allowed if it only finishes a reviewed creation or replacement.
func (v review) allowsCleanup(r Resource) bool {
	switch {
	case r.Action == Forget:
		return v.has(Create, "")
	case !r.Action.Destructive():
		return false
	case v.has(Forget, ""):
		return false // the review promised to keep an object at this address, and r may be that object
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
	total := 0                // the reviewed changes that allow the action
	count := map[string]int{} // how many of them set each attribute
	for _, c := range v.changes {
		if c.Action.includes(r.Action) {
			total++
			for path := range c.Attributes {
				count[path]++
			}
		}
	}
	var paths []string
	for path, n := range count {
		if n == total && r.After.lacks(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

// allows reports whether the edit of the attribute at path was reviewed. resource is the whole planned object. For a list of named
// objects, such as containers, it is enough that the edit of each item was reviewed.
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
