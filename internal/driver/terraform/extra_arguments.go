package terraform

import (
	"errors"
	"iter"
	"os"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
)

// extraArguments holds the part of Terragrunt's extra_arguments that is passed on the command line, not in TF_CLI_ARGS.
type extraArguments struct {
	// variables are the -var and -var-file flags of plan, apply or destroy.
	variables []string
	// other holds all arguments of any other command.
	other []string
	// lockTimeout reports that the arguments set -lock-timeout.
	lockTimeout bool
}

func (e extraArguments) varFiles() (files []string) {
	for _, flag := range e.variables {
		if file, ok := strings.CutPrefix(flag, "-var-file="); ok {
			files = append(files, file)
		}
	}
	return files
}

// assignments yields the name and the value of each -var flag.
func (e extraArguments) assignments() iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		for _, flag := range e.variables {
			assignment, isVariable := strings.CutPrefix(flag, "-var=")
			if name, value, _ := strings.Cut(assignment, "="); isVariable && !yield(name, value) {
				return
			}
		}
	}
}

// useExtraArguments distributes Terragrunt's arguments for plan, apply or destroy over the steps that the driver runs in place of that
// command. For example, the variables of apply go to the plan step.
func (c *cli) useExtraArguments(command string, parsed tgrun.Arguments) {
	c.extra.variables = parsed.Variables
	c.extra.lockTimeout = parsed.SetsLockTimeout()
	c.env = parsed.Environment(c.env, command)
	c.maskVariables()
}

// copyPlan copies the saved plan, if there is one, to the file that extra_arguments names with -out, where a hook expects it. It does
// nothing if file is "".
func (pl *planner) copyPlan(file string) error {
	if file == "" {
		return nil
	}
	data, err := os.ReadFile(pl.planFile)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err == nil {
		err = os.WriteFile(platform.Absolute(pl.cli.dir, file), data, privateFile)
	}
	if err != nil {
		return &driver.Error{Op: "write the plan for -out in extra_arguments", Err: err}
	}
	return nil
}
