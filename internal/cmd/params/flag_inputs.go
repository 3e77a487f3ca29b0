package params

import (
	"slices"
	"strings"
)

// AdviceForFlag returns the inputs that take the place of a flag, if a step has that flag as an input and ignoring it could make one of its
// operations do more. It returns "" for any other name, and if the step's inputs say the same already.
func AdviceForFlag(flag string, operations []Operation, input Values) string {
	has := func(some ...Operation) bool { return overlap(some, operations) }
	unless := func(isSaid bool, advice string) string {
		if isSaid {
			return ""
		}
		return advice
	}
	switch { // these flags have no input of their own
	case flag == "dry-run" && has(Converge):
		return "to deploy nothing, set operation to plan"
	case flag == "dry-run" && has(Reconcile):
		return unless(input("plan") == "true", "use the input plan")
	case flag == "fail-on-destroy" && has(Converge, Reconcile, Rollback, Delete):
		return unless(FailsOn(input, "destroy"), "add destroy to the input fail-on")
	case flag == "settings" && has(Promote):
		return unless(input("source-desired-revision") != "", "set source-desired-revision to last")
	}
	var advice string
	for _, o := range Inputs {
		if isMeant := o.Strict && (o.Flag == flag || o.LongFlag == flag) && o.InputOf(operations...); !isMeant {
			continue
		}
		if o.IsSetTo(input(o.Name)) {
			return ""
		}
		advice = "use the input " + o.Name
	}
	return advice
}

// FailsOn reports whether the input fail-on names an outcome.
func FailsOn(input Values, outcome string) bool {
	return slices.Contains(strings.Fields(strings.ReplaceAll(input("fail-on"), ",", " ")), outcome)
}
