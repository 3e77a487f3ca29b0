package terraform

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// targeting is the value of Plan.Partial when the tool warns of targeting, but no flag in TF_CLI_ARGS explains it.
const targeting = "resource targeting"

// checkComplete returns an error after a partial apply, which is one that covered only a part of the configuration, for example because
// TF_CLI_ARGS has -target. The error prevents a Receipt, which would state that the whole Unit is deployed.
//
// There is one exception: an operator may partially reapply a document that is already deployed, unless the flag is -destroy.
func (s *session) checkComplete(p *plans.Plan) error {
	if p.Partial == "" || (s.unit.Mode.Redeploy && !strings.HasPrefix(p.Partial, "-destroy")) {
		return nil
	}
	return &driver.Error{Op: s.cli.tool.Name + " " + p.Operation(), Err: driver.ErrIncomplete,
		Detail: "succeeded, but did not cover the whole Unit because of " + p.Partial, Fix: "run again without it to finish"}
}

// deferred returns the reason why the Unit needs a full run after the partial plan p was applied, or "" if it needs none. wasClean
// reports that the Unit had no pending work before. Such a Unit needs no further run after -refresh-only or -invoke.
func deferred(p *plans.Plan, wasClean bool) string {
	changesNoResource := strings.HasPrefix(p.Partial, "-refresh-only") || strings.HasPrefix(p.Partial, "-invoke")
	if p.Partial == "" || (wasClean && changesNoResource) {
		return ""
	}
	return "the last run did not cover the whole Unit because of " + p.Partial
}

// partialFlag looks in the TF_CLI_ARGS variables for a flag that makes command, which is "apply" or "destroy", cover only a part of the
// configuration. It returns a description such as "-target in TF_CLI_ARGS_plan", or "". If there are several, -destroy comes first,
// then -refresh-only.
func partialFlag(env []string, command string) string {
	variables := []string{"TF_CLI_ARGS", "TF_CLI_ARGS_" + command}
	flags := []string{"-target", "-target-file", "-exclude", "-exclude-file"}
	if command == "apply" {
		variables = append(variables, "TF_CLI_ARGS_plan")
		flags = append([]string{"-destroy", "-refresh-only", "-invoke"}, flags...)
	}
	for _, flag := range flags {
		for _, variable := range variables {
			if args, _ := driver.Lookup(env, variable); hasFlag(args, flag) {
				return flag + " in " + variable
			}
		}
	}
	return ""
}

// hasFlag reports whether a command line turns on a flag, which it may spell with one or two dashes.
func hasFlag(args, flag string) bool {
	for arg := range strings.FieldsSeq(args) {
		name, value, _ := strings.Cut(strings.Trim(arg, `"'`), "=")
		if (name == flag || name == "-"+flag) && value != "false" {
			return true
		}
	}
	return false
}
