package remedy

import "strings"

// An Entry is a field of the generated workflow's form, and the value to enter.
type Entry struct{ Field, Value string }

// Form returns the entries that start the operation in the generated workflow, apart from the environment. It returns nil if the form
// cannot start it.
func (r Remedy) Form() []Entry {
	//exhaustive:enforce
	switch r.Operation {
	case LiftHold:
		return entries("lift-hold", list("revision", r.Holds), list("unit", r.Units))
	case KeepRestored:
		return entries("hold", list("unit", r.Units), Entry{"reason", r.Reason})
	case Converge:
		if !r.WithoutProducers {
			return entries("converge", list("unit", r.Covered))
		}
	case Promote:
		return entries("promote", list("unit", r.Covered), Entry{"from", r.Source})
	case Rollback:
		return entries("rollback", list("stack", r.Services), list("unit", r.Units), Entry{"revision", r.Revision}, Entry{"reason", r.Reason})
	case Delete:
		return entries("delete", Entry{r.Kind, r.Name})
	case StopManaging:
		return entries("delete", Entry{r.Kind, r.Name}, Entry{"approve", "keep-resources"})
	case DestroyFirst:
		return entries("reapply", Entry{"unit", r.Name})
	case Recover:
		return entries("recover", Entry{"unit", r.Name})
	case ShowStatus:
		return entries("status")
	case Opaque, ConfirmTeardown, ReleaseLease, ConfirmRecovery, ShowLeases:
	}
	return nil
}

// entries returns the form's operation, and those of the arguments that have a value.
func entries(operation string, arguments ...Entry) []Entry {
	all := []Entry{{"operation", operation}}
	for _, argument := range arguments {
		if argument.Value != "" {
			all = append(all, argument)
		}
	}
	return all
}

func list(field string, values []string) Entry { return Entry{field, strings.Join(values, ",")} }
