package tgrun

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Arguments are those that extra_arguments added to plan, apply or destroy, sorted by the step that needs them. Each flag is
// one word, "-name" or "-name=value".
type Arguments struct {
	// Variables holds -var and -var-file, in order.
	Variables []string
	// Plan holds the flags for planning, and Apply those that the apply of a saved plan accepts.
	Plan, Apply []string
	// Out is the value of -out: the file in which a hook expects the plan.
	Out string
}

var (
	valueFlags = []string{"var", "var-file", "target", "target-file", "exclude", "exclude-file", "replace", "out", "state", "state-out",
		"backup", "parallelism", "lock-timeout", "generate-config-out", "invoke"}
	// ignoredFlags are dropped, because the driver sets them itself.
	ignoredFlags = []string{"auto-approve", "input", "no-color", "json", "detailed-exitcode"}
	applyFlags   = []string{"backup", "state-out", "suppress-forget-errors"}
	commonFlags  = []string{"parallelism", "lock", "lock-timeout", "compact-warnings"}
)

// ParseArguments groups the arguments of a command by step. It drops a positional one, which names a plan file that the driver replaces
// with its own.
func ParseArguments(args []string) (a Arguments) {
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			continue
		}
		name, value, joined := strings.Cut(strings.TrimLeft(args[i], "-"), "=")
		if !joined && slices.Contains(valueFlags, name) && i+1 < len(args) {
			i++
			value = args[i]
			joined = true
		}
		flag := "-" + name
		if joined {
			flag += "=" + value
		}
		switch {
		case slices.Contains(ignoredFlags, name):
		case name == "out":
			a.Out = value
		case name == "var" || name == "var-file":
			a.Variables = append(a.Variables, flag)
		case slices.Contains(applyFlags, name):
			a.Apply = append(a.Apply, flag)
		case slices.Contains(commonFlags, name):
			a.Plan = append(a.Plan, flag)
			a.Apply = append(a.Apply, flag)
		default:
			a.Plan = append(a.Plan, flag)
		}
	}
	return a
}

// Including returns the arguments of plan, followed by those that only apply has.
func (a Arguments) Including(apply Arguments) Arguments {
	union := func(first, second []string) []string {
		return slices.Concat(first, slices.DeleteFunc(slices.Clone(second), func(flag string) bool { return slices.Contains(first, flag) }))
	}
	a.Variables = union(a.Variables, apply.Variables)
	a.Plan = union(a.Plan, apply.Plan)
	return a
}

// SetsLockTimeout reports whether the arguments have -lock-timeout.
func (a Arguments) SetsLockTimeout() bool {
	return slices.ContainsFunc(a.Plan, func(flag string) bool { return strings.HasPrefix(flag, "-lock-timeout=") })
}

// Environment returns env with the flags, apart from Variables, added to the TF_CLI_ARGS of the steps that the driver runs in place of a
// command.
func (a Arguments) Environment(env []string, command string) []string {
	if command == "destroy" {
		return withFlags(env, "destroy", slices.Concat(a.Plan, a.Apply))
	}
	return withFlags(withFlags(env, "plan", a.Plan), "apply", a.Apply)
}

func withFlags(env []string, step string, flags []string) []string {
	if len(flags) == 0 {
		return env
	}
	value, _ := driver.Lookup(env, "TF_CLI_ARGS_"+step)
	for _, flag := range flags {
		value += " " + wording.ShellWord(flag)
	}
	return append(slices.Clip(env), "TF_CLI_ARGS_"+step+"="+value)
}
