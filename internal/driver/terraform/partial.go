package terraform

import (
	"bytes"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// targeting is the value of Plan.Partial when the tool warns of targeting, but no flag in TF_CLI_ARGS explains it.
const targeting = "resource targeting"

// checkComplete returns an error after a partial apply, because that cannot prove that the whole Unit is deployed. It accepts a
// partial apply of a document that was deployed before, unless the run used -destroy.
func (s *session) checkComplete(p *plans.Plan) error {
	if p.Partial == "" || (s.unit.Redeploy && !strings.HasPrefix(p.Partial, "-destroy")) {
		return nil
	}
	return &driver.Error{Op: s.cli.tool.Name + " " + p.Operation(), Err: driver.ErrIncomplete,
		Detail: "succeeded, but did not cover the whole Unit because of " + p.Partial, Fix: "run again without it to finish"}
}

// deferred returns the reason why the Unit needs a full run after p, or "". A refresh leaves a clean Unit clean.
func deferred(p *plans.Plan, wasClean bool) string {
	if p.Partial == "" || (wasClean && strings.HasPrefix(p.Partial, "-refresh-only")) {
		return ""
	}
	return "the last run did not cover the whole Unit because of " + p.Partial
}

// partialFlag names the most significant flag in TF_CLI_ARGS that keeps a command from covering the whole configuration, or returns "".
func partialFlag(env []string, command string) string {
	variables := []string{"TF_CLI_ARGS", "TF_CLI_ARGS_" + command}
	flags := []string{"-target", "-target-file", "-exclude", "-exclude-file"}
	if command == "apply" {
		variables = append(variables, "TF_CLI_ARGS_plan")
		flags = append([]string{"-destroy", "-refresh-only"}, flags...)
	}
	for _, flag := range flags {
		for _, variable := range variables {
			args, _ := driver.Lookup(env, variable)
			for arg := range strings.FieldsSeq(args) {
				if name, value, _ := strings.Cut(strings.Trim(arg, `"'`), "="); (name == flag || name == "-"+flag) && value != "false" {
					return flag + " in " + variable
				}
			}
		}
	}
	return ""
}

// progress reads the output of apply and destroy in whole lines, and reports each completed resource change to the Unit.
type progress struct {
	unit driver.Unit
	// incomplete reports that the tool warned of targeting, which a wrapper or a remote workspace can add.
	incomplete bool
}

// completedLine matches only a resource address, so that the output of a provisioner is never recorded.
var completedLine = regexp.MustCompile(
	`^((?:[\pL\pN_.-]|\[\d+\]|\["(?:[^"\\]|\\.)*"\])+): (Creation|Modifications|Destruction) complete after `)

func (p *progress) Write(lines []byte) (int, error) {
	for line := range bytes.Lines(lines) {
		p.incomplete = p.incomplete || bytes.HasPrefix(line, []byte("Warning: Applied changes may be incomplete"))
		if m := completedLine.FindSubmatch(line); m != nil {
			action := map[string]string{"Creation": "create", "Modifications": "update", "Destruction": "destroy"}[string(m[2])]
			p.unit.Changed(driver.ResourceChange{Address: string(m[1]), Action: action})
		}
	}
	return len(lines), nil
}
