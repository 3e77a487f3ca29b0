package observed

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// StackObservation returns the distinct observations of a Stack's Units, sorted, or N/A without Units.
func (v *Scan) StackObservation(stack *Root) (string, error) {
	var out []string
	for _, b := range stack.Bindings() {
		observation, err := v.bindingObservation(stack, b.Value)
		if err != nil {
			return "", err
		}
		out = append(out, observation)
	}
	if len(out) == 0 {
		return string(NotApplicable), nil
	}
	slices.Sort(out)
	return strings.Join(slices.Compact(out), ","), nil
}

// bindingObservation returns the observation of the Unit that one of a Stack's bindings names. It returns BROKEN(NAME:CAUSE) if
// that Unit is missing, has another digest or has another owner.
func (v *Scan) bindingObservation(stack *Root, binding *document.Node) (string, error) {
	broken := func(why string) (string, error) {
		return fmt.Sprintf("BROKEN(%s:%s)", binding.Get("name").Str(), why), nil
	}
	known := false
	for _, u := range v.byUID[binding.Get("uid").Str()] {
		if !binds(binding, u) {
			continue
		}
		known = true
		if u.BindingDigest() != binding.Get("desiredDigest").Str() {
			continue
		}
		owner := u.Metadata.Owner
		ownedByStack := owner != nil && owner.Kind == "Stack"
		if !ownedByStack || owner.Name != stack.Name || owner.UID != stack.Metadata.UID {
			return broken("owner")
		}
		state, err := v.UnitState(u.Name)
		return string(state.Observation), err
	}
	if known {
		return broken("mismatch")
	}
	return broken("missing")
}
