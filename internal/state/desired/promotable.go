package desired

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// CheckEnvironmentReferences validates a Unit's fromEnvironment pointers, in document order.
func CheckEnvironmentReferences(u *resource.AuthoredUnit, env *resource.Environment) []*document.Error {
	var errs []*document.Error
	value := env.ReferenceValue()
	eachReference(u, func(r *expression.Reference) {
		if r.Kind != expression.FromEnvironment {
			return
		}
		if _, err := value.At(r.Pointer); err != nil {
			e := &document.Error{File: u.File, Pointer: "/spec" + r.At,
				Message: fmt.Sprintf("%s can never be resolved: %s", r, describeMissingKey(value, err)),
				Fix:     "correct the pointer, or add the value to " + env.File}
			e.Line, e.Column = r.Node.Line, r.Node.Column
			errs = append(errs, e)
		}
	})
	return errs
}

// describeMissingKey describes a key that the Environment lacks and lists the available ones, the closest first.
func describeMissingKey(value *document.Node, err error) string {
	var problem *document.PointerError
	if !errors.As(err, &problem) || problem.Index < 0 {
		return err.Error()
	}
	tokens, _ := document.ParsePointer(problem.Pointer) // already parsed
	at := value
	for _, token := range tokens[:problem.Index] {
		at = at.Get(token)
	}
	if at == nil || at.Kind != document.Map {
		return err.Error()
	}
	keys := at.Keys()
	if near := wording.Nearest(problem.Token, keys); near != "" {
		keys = append([]string{near}, slices.DeleteFunc(keys, func(key string) bool { return key == near })...)
	}
	text := fmt.Sprintf("there is no %q", problem.Token)
	if problem.Index == 0 && problem.Token == "spec" {
		text += ", since the pointer starts within spec"
	}
	return text + "; there is " + wording.Some(keys, 12)
}

// A PromotionWarning is a fromPromotion that the current documents of no source can resolve. It is not an error, because an earlier or
// later state may be promoted.
type PromotionWarning struct {
	Reference *expression.Reference
	Reason    string
}

// CheckPromotionReferences checks a Unit's fromPromotion references against the authored Units of the allowed sources. A pointer that
// no kind can have is an error.
func CheckPromotionReferences(u *resource.AuthoredUnit,
	sources map[string]map[string]*resource.AuthoredUnit) (errs []*document.Error, warnings []PromotionWarning) {
	eachReference(u, func(ref *expression.Reference) {
		if ref.Kind != expression.FromPromotion {
			return
		}
		pointer := ref.Pointer
		unit := ref.Unit
		if !ref.HasPointer {
			pointer = ref.At
		}
		if unit == "" {
			unit = u.Name
		}
		if err := inAnySpec(u.Kind, pointer); err != nil && ref.Name == "" {
			e := &document.Error{File: u.File, Pointer: "/spec" + ref.At, Message: fmt.Sprintf("%s can never be resolved: %s", ref, err),
				Fix: "the pointer starts at the promoted Unit's spec"}
			e.Line, e.Column = ref.Node.Line, ref.Node.Column
			errs = append(errs, e)
			return
		}
		if reason := unresolvable(u, ref, unit, pointer, sources); reason != "" {
			warnings = append(warnings, PromotionWarning{ref, reason})
		}
	})
	return errs, warnings
}

// unresolvable returns why no source can serve the reference, or "" if one can.
func unresolvable(u *resource.AuthoredUnit, ref *expression.Reference, unit, pointer string,
	sources map[string]map[string]*resource.AuthoredUnit) string {
	if len(sources) == 0 {
		return "nothing can be promoted into this environment, so the reference waits forever; list the environments to promote from in spec.promotion.allowedSources of the Environment"
	}
	reason := fmt.Sprintf("no environment that may be promoted from defines the Unit %q", unit)
	for _, name := range slices.Sorted(maps.Keys(sources)) {
		from := sources[name][unit]
		if from == nil {
			continue
		}
		err := checkPromoted(from, ref.Name, pointer)
		switch {
		case !ref.HasPointer && from.Kind != u.Kind:
			reason = fmt.Sprintf("the Unit %q of environment %s is a %s, this one is a %s; give the pointer into its spec",
				unit, name, from.Kind, u.Kind)
		case err != nil:
			reason = fmt.Sprintf("the Unit %q of environment %s: %s", unit, name, err)
		default:
			return ""
		}
	}
	return reason
}

// checkPromoted checks a pointer into a Unit's spec, or into its artifact unless that is "".
func checkPromoted(from *resource.AuthoredUnit, artifact, pointer string) error {
	if artifact == "" {
		return resource.CheckSpecPointer(from.Kind, pointer)
	}
	kind, _ := resource.UnitKindOf(from.Kind)
	gvk, declared := kind.Artifacts[artifact]
	if !declared {
		return fmt.Errorf("a %s has no artifact %q", from.Kind, artifact)
	}
	return resource.CheckArtifactPointer(gvk, from.Kind, from.Spec, pointer)
}

// inAnySpec checks that some kind's spec can hold the pointer. The error describes the given kind.
func inAnySpec(kind, pointer string) error {
	for _, other := range resource.UnitKinds() {
		if resource.CheckSpecPointer(other, pointer) == nil {
			return nil
		}
	}
	return resource.CheckSpecPointer(kind, pointer)
}
