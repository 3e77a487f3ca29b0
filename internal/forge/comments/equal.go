package comments

import (
	"net/url"
	"slices"
)

// A Plan identifies the plan in a text, so that the index can group equal ones. The marker keeps it. It is zero for a text that equals no
// other, such as an outcome, a failed or outdated plan, or the comment of an earlier release.
type Plan struct {
	// Name is Markdown that stands for the comment in a list of equal plans.
	Name string
	// Changes and Values are digests. Plans with the same Changes differ at most in values, and those with the same Values are equal.
	Changes, Values string
	// folded marks a comment that has the text of Comparison.Folded.
	folded bool
}

// A Comparison lets Put compare a plan with those of the other environments.
type Comparison struct {
	Plan
	// IsCut reports whether Text.Body shortens the plan at a limit. Such a plan equals no other.
	IsCut func(limit int) bool
	// Folded replaces Text.Body if the run has already posted an equal plan. It returns "" if the plan must stay open.
	Folded func(limit int) string
}

// among returns the text as it is to be posted on a page, where its body may have limit bytes.
func (t Text) among(p page, limit int) Text {
	c := t.Comparison
	if c.Values == "" || c.IsCut(limit) {
		return t
	}
	t.compared = c.Plan
	// The other plan must be open, or a re-run of its job would fold the last copy.
	showsEqualPlan := func(n note) bool {
		return n.key != t.Key && n.by.ID == t.By.ID && n.compared.Values == c.Values && !n.compared.folded
	}
	if !slices.ContainsFunc(p.current(), showsEqualPlan) {
		return t
	}
	if folded := c.Folded(limit); folded != "" && len(folded) <= limit {
		t.Body = func(int) string { return folded }
		t.compared.folded = true
	}
	return t
}

// addTo adds the Plan to the values of a marker.
func (p Plan) addTo(values url.Values) {
	if p.Values == "" {
		return
	}
	values.Set("name", p.Name)
	values.Set("changes", p.Changes)
	values.Set("values", p.Values)
	if p.folded {
		values.Set("folded", "true")
	}
}

func planOf(values url.Values) Plan {
	return Plan{Name: values.Get("name"), Changes: values.Get("changes"), Values: values.Get("values"), folded: values.Has("folded")}
}
