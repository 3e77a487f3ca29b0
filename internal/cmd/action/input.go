package action

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// An InputError is a wrong input; the step exits with 2.
type InputError struct {
	Input   string // its name
	Problem string
	Fix     string // "" when the problem says it
}

// Error returns `input "name" problem; fix`.
func (e *InputError) Error() string {
	s := fmt.Sprintf("input %q %s", e.Input, e.Problem)
	if e.Fix != "" {
		s += "; " + e.Fix
	}
	return s
}

// used tells whether one of the operations uses the input.
func used(name string, by []Operation) bool {
	in, _ := params.OfName(name)
	return in.UsedBy(by)
}

// unusedStrict is the first strict input that is set although no operation of the step uses it, "" when there is none.
func unusedStrict(get func(string) string, operations []Operation) string {
	for _, in := range params.Inputs {
		if value := get(in.Name); value != "" && value != in.Default && in.RefusedBy(operations) {
			return in.Name
		}
	}
	return ""
}

// ignored warns of each input that is set although no operation of the step uses it, and that may be.
func ignored(get func(string) string, operations []Operation) []string {
	var warnings []string
	for _, in := range params.Inputs {
		value := get(in.Name)
		if value == "" || value == in.Default || in.RefusedBy(operations) || in.UsedBy(operations) {
			continue
		}
		why := fmt.Sprintf("the operation %s does not use it", operations[0])
		if len(in.Users) == 0 {
			why = "this version of the action does not use it"
		}
		warnings = append(warnings, fmt.Sprintf("input %q is ignored: %s", in.Name, why))
	}
	return warnings
}
