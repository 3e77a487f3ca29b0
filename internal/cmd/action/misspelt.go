package action

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/cmd/workflow"
)

// inputPrefix starts the environment variables that hold inputs.
const inputPrefix = "INPUT_"

// foreignSpellings has the inputs that other actions spell differently, by that spelling. Without them a step would deploy another
// directory, rewrite a state with another tool, or select all services.
var foreignSpellings = map[string]string{
	"stack": "services", "stacks": "services",
	"working_directory": "working-directory", "terraform_version": "terraform-version",
	"opentofu_version": "opentofu-version", "tofu_version": "opentofu-version",
	"env": "environment",
}

// misspelt returns an error for an unknown input whose name resembles a strict input, such as unit, or is that of a strict flag of the
// step's operations. Ignoring it would widen the operation. It also refuses the foreignSpellings. Other unknown inputs are accepted, because
// they may be variables of the job, and so is a misspelling beside the right input.
func misspelt(environ []string, operations []params.Operation, input params.Values) error {
	const ifVariable = "If it is a variable of your job, give it a name that does not begin with " + inputPrefix
	var all, strict []string
	for _, in := range params.Inputs {
		all = append(all, in.Name)
		if in.Strict || in.Guards {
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
		hyphenated := strings.ReplaceAll(name, "_", "-")
		meant := foreignSpellings[name]
		if nearest := wording.Nearest(hyphenated, all); meant == "" && slices.Contains(strict, nearest) {
			meant = nearest
		}
		addsToSelection := name == "stacks" // beside services, ignoring it would leave some out
		if meant != "" && (addsToSelection || !isPassedOn(value, params.Named(meant), input)) {
			return &params.InputError{Input: name, Problem: "does not exist", Fix: wording.Suggestion(meant) + " " + ifVariable}
		}
		if advice := params.AdviceForFlag(hyphenated, operations, input); advice != "" && !strings.EqualFold(value, "false") {
			return &params.InputError{Input: name, Problem: "is a flag of the CLI, and no input of the Action", Fix: advice + ". " + ifVariable}
		}
	}
	return nil
}

// isPassedOn reports whether a step sets the right input beside the value of a misspelt one. The runner fills in the defaults, so a default
// counts only if it equals that value.
func isPassedOn(value string, right params.Option, input params.Values) bool {
	if isBoolean(right) {
		value = strings.ToLower(value)
	}
	return right.IsSetTo(input(right.Name)) || input(right.Name) == value
}

// operations returns those that the step runs, or nil if its event has no default.
func (s *step) operations() []params.Operation {
	if s.inWorkflow() {
		return workflow.Operations(s.event.Form)
	}
	if named := s.gh.GetInput("operation"); named != "" {
		return []params.Operation{params.Operation(named)}
	}
	defaults, _ := s.event.defaults() // Parse reports the error
	return defaults
}
