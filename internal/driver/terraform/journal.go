package terraform

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkComplete fails if apply or destroy did not cover the whole configuration. warned reports that the tool said so.
func (s *session) checkComplete(command string, warned bool) error {
	cause := partialFlag(s.env, command)
	if cause == "" && warned {
		cause = "resource targeting"
	}
	if cause == "" {
		return nil
	}
	return &driver.Error{Op: s.tool.Name + " " + command, Err: driver.ErrIncomplete,
		Detail: "succeeded, but did not cover the whole Unit because of " + cause, Fix: "run again without it to finish"}
}

// partialFlag names the flag in TF_CLI_ARGS that keeps a command from covering the whole configuration, or returns "".
func partialFlag(env []string, command string) string {
	variables := []string{"TF_CLI_ARGS", "TF_CLI_ARGS_" + command}
	flags := []string{"target", "target-file", "exclude", "exclude-file"}
	if command == "apply" {
		variables, flags = append(variables, "TF_CLI_ARGS_plan"), append(flags, "refresh-only", "destroy")
	}
	for _, variable := range variables {
		args, _ := driver.Lookup(env, variable)
		for _, arg := range strings.Fields(args) {
			flag, value, _ := strings.Cut(strings.Trim(arg, `"'`), "=")
			if strings.HasPrefix(flag, "-") && value != "false" && slices.Contains(flags, strings.TrimLeft(flag, "-")) {
				return flag + " in " + variable
			}
		}
	}
	return ""
}

// progress reads the output of apply and destroy, in whole lines.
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
