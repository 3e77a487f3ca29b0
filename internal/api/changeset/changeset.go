// Package changeset compares a plan with the plans that were reviewed (docs/spec/reviewed-plans.md).
//
// A driver describes its plan as Resources, which hold real values and stay in memory. A Record keeps only addresses, actions,
// changed attributes and digests of values that are not sensitive. Compare returns the parts of a plan that no record allows.
// The package knows nothing about tools, Git or forges.
package changeset

import (
	"maps"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// An Action is one thing that happens to a resource.
type Action string

// The actions.
const (
	Create  Action = "create"
	Update  Action = "update"
	Replace Action = "replace"
	Destroy Action = "destroy"
	Forget  Action = "forget"
	Move    Action = "move"
	Import  Action = "import"
	Run     Action = "run" // a hook or a Terraform action
)

// Destructive reports whether the action deletes a live resource.
func (a Action) Destructive() bool { return a == Destroy || a == Replace }

// includes reports whether b does at most what a does. A replacement becomes an update if an unknown value turns out to be
// unchanged, and a creation if it was interrupted.
func (a Action) includes(b Action) bool {
	return a == b || a == Replace && (b == Update || b == Create)
}

// A Resource is one planned action. A resource that is moved and updated appears twice.
type Resource struct {
	Address       string
	Action        Action
	Before, After Value
}

// A Redactor replaces the secrets in a string.
type Redactor func(string) string

// attributes returns the new values of the attributes that the action sets, by JSON Pointer.
func (r Resource) attributes() map[string]Value {
	changed := map[string]Value{}
	if r.Action == Replace {
		diff(changed, "", Value{}, r.After)
	}
	if r.Action != Destroy && r.Action != Forget {
		diff(changed, "", r.Before, r.After)
	}
	return changed
}

// diff descends into objects and single nested blocks. Any other list is one attribute, because its indexes are not stable.
func diff(changed map[string]Value, path string, before, after Value) {
	switch {
	case equal(before, after):
	case before.sensitive || after.sensitive: // even its keys are secret
		changed[path] = after.Sensitive()
	case before.objectOrNull() && after.objectOrNull() && len(before.fields)+len(after.fields) > 0:
		keys := map[string]Value{}
		maps.Copy(keys, before.fields)
		maps.Copy(keys, after.fields)
		for key := range keys {
			diff(changed, path+"/"+document.PointerToken(key), before.fields[key], after.fields[key])
		}
	case after.block() && before.block():
		diff(changed, path+"/0", before.items[0], after.items[0])
	case after.block() && before.null():
		diff(changed, path+"/0", Value{}, after.items[0])
	default:
		changed[path] = after
	}
}
