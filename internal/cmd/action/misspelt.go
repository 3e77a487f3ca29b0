package action

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// inputPrefix begins the variables by which a runner passes inputs. Whitespace in their names becomes "_".
const inputPrefix = "INPUT_"

// misspelt refuses an input that the action does not have and whose name is nearly that of one which selects or forbids something:
// without it the step would do more than was asked for. Other unknown inputs are the runner's to warn of, and may be variables
// of the job.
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
			return &InputError{Input: name, Problem: "is none of this action",
				Fix: fmt.Sprintf("did you mean %q? If it is a variable of your job, give it a name that does not begin with %s", meant, inputPrefix)}
		}
	}
	return nil
}
