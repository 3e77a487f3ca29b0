package shape

import (
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// expects describes the values that the shape accepts, for error messages: "a list", "an integer of at least 1".
func (s *Shape) expects() string {
	switch s.Kind {
	case ListKind:
		return "a list"
	case TextKind:
		if s.Allowed != nil {
			return OrQuoted(s.Allowed)
		}
		return "a string"
	case FlagKind:
		return "true or false"
	case IntegerKind:
		switch {
		case s.Exactly != nil:
			return "the integer " + strconv.FormatInt(*s.Exactly, 10)
		case s.AtLeast != nil:
			return "an integer of at least " + strconv.FormatInt(*s.AtLeast, 10)
		}
		return "an integer"
	case ScalarKind:
		return "a string, a number, true or false"
	case ValueKind, TemplateKind:
		return "a value"
	case TypedKind:
		return s.Elem.expects() + " or a reference"
	case UnionKind:
		if s.Elem != nil {
			return s.Elem.Rule.Description + " or a mapping with " + wording.Either(s.Selectors())
		}
	}
	return "a mapping"
}

// SwitchAdvice returns the remedy for an unknown field with which other tools switch a deployment off, or "" for any other name.
func SwitchAdvice(field string) string {
	switch field {
	case "enabled", "disabled", "suspend", "paused":
		hold := remedy.Remedy{Operation: remedy.KeepRestored, Units: []string{remedy.SomeUnit}, Reason: "REASON"}
		return "remove it; to pause deployments, run " + hold.CommandOrForm()
	}
	return ""
}

// OrQuoted lists quoted alternatives.
func OrQuoted(names []string) string {
	quoted := make([]string, len(names))
	for i, n := range names {
		quoted[i] = strconv.Quote(n)
	}
	return wording.Either(quoted)
}

// Quote quotes and shortens a string for an error message.
func Quote(s string) string {
	const limit = 60
	if r := []rune(s); len(r) > limit {
		s = string(r[:limit]) + "…"
	}
	return strconv.Quote(s)
}
