package plans

import (
	"reflect"

	tfjson "github.com/hashicorp/terraform-json"
)

// triggers has the attribute that replaces each type of resource which exists only in the state.
var triggers = map[string]string{"null_resource": "triggers", "terraform_data": "triggers_replace"}

// hasUnknownTrigger reports whether such a resource is replaced only because its trigger is known after the apply. With timestamp() or
// uuid(), every plan does that.
func hasUnknownTrigger(r *tfjson.ResourceChange) bool {
	trigger, found := triggers[r.Type]
	return found && forcedBy(r.Change) == trigger && equalWhereKnown(r.Change.Before, r.Change.After, r.Change.AfterUnknown)
}

// onlyBecomesUnknown reports whether an update changes no known value. Every plan has one for a resource that reads the result of such a
// replacement.
func onlyBecomesUnknown(c *tfjson.Change) bool {
	return anyTrue(c.AfterUnknown) && equalWhereKnown(c.Before, c.After, c.AfterUnknown)
}

// equalWhereKnown reports whether two values differ only in the parts that a mask marks as unknown.
func equalWhereKnown(before, after, unknown any) bool {
	if !anyTrue(unknown) {
		return reflect.DeepEqual(before, after)
	}
	was, will, mask := partsOf(before), partsOf(after), partsOf(unknown)
	if len(mask) == 0 { // the whole value is unknown
		return true
	}
	for _, parts := range []map[any]any{was, will} {
		for key := range parts {
			if !equalWhereKnown(was[key], will[key], mask[key]) {
				return false
			}
		}
	}
	return true
}

// partsOf returns the fields of a JSON object by name, or the items of a list by index.
func partsOf(value any) map[any]any {
	parts := map[any]any{}
	switch v := value.(type) {
	case map[string]any:
		for name, part := range v {
			parts[name] = part
		}
	case []any:
		for i, part := range v {
			parts[i] = part
		}
	}
	return parts
}
