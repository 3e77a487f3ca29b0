package action

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// inputPrefix starts the environment variables that hold inputs.
const inputPrefix = "INPUT_"

// misspelt returns an error for an unknown input whose name resembles a strict input, such as unit. Ignoring the typo would widen
// the operation. Other unknown inputs are accepted, because they may be variables of the job.
func misspelt(environ []string) error {
	var all, strict []string
	for _, in := range params.Inputs {
		all = append(all, in.Name)
		if in.Strict {
			strict = append(strict, in.Name)
		}
	}
	for _, entry := range slices.Sorted(slices.Values(environ)) {
		variable, value, _ := strings.Cut(entry, "=")
		name, isInput := strings.CutPrefix(variable, inputPrefix)
		name = strings.ToLower(name)
		if !isInput || value == "" || slices.Contains(all, name) {
			continue
		}
		meant := wording.Nearest(strings.ReplaceAll(name, "_", "-"), all)
		if slices.Contains(strict, meant) {
			return &params.InputError{Input: name, Problem: "does not exist",
				Fix: fmt.Sprintf("did you mean %q? If it is a variable of your job, give it a name that does not begin with %s", meant, inputPrefix)}
		}
	}
	return nil
}
