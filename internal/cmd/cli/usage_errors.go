package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
)

// usageError returns a usage error that refers to the command's help. Printing the help itself would scroll the message off the
// screen.
func usageError(c *cobra.Command, message string) error {
	return &operation.UsageError{Message: fmt.Sprintf("%s\nsee %s --help", message, c.CommandPath())}
}

// flagError rewords an error of the flag parser.
func flagError(c *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var invalid *pflag.InvalidValueError
	var missing *pflag.ValueRequiredError
	switch {
	// In "create untit --name x", the unknown flag is only a consequence of the unknown command.
	case c.HasAvailableSubCommands() && len(c.Flags().Args()) > 0:
		return unknownCommand(c, c.Flags().Args()[0])
	case errors.As(err, &unknown):
		if short := unknown.GetSpecifiedShortnames(); short != "" {
			return usageError(c, "unknown flag: -"+short[:1])
		}
		name := unknown.GetSpecifiedName()
		return usageError(c, fmt.Sprintf("unknown flag: --%s%s", name, suggestFlag(c, name)))
	case errors.As(err, &missing):
		return usageError(c, fmt.Sprintf("--%s needs a value", missing.GetFlag().Name))
	case errors.As(err, &invalid):
		return usageError(c, invalidValue(invalid))
	}
	return usageError(c, err.Error())
}

// invalidValue describes the value that a flag expects.
func invalidValue(e *pflag.InvalidValueError) string {
	flag := e.GetFlag()
	value := e.GetValue()
	wants := "another value"
	switch flag.Value.Type() {
	case "duration":
		wants = "a duration with its unit, such as 30s or 5m"
		if digits.MatchString(value) {
			return fmt.Sprintf("--%s: %q has no unit; write --%s=%ss for seconds", flag.Name, value, flag.Name, value)
		}
	case "int", "int64", "uint":
		wants = "a whole number"
	case "bool":
		wants = "true or false, after an equals sign"
	case "stringToString":
		wants = "key=value"
	}
	return fmt.Sprintf("--%s: %q is invalid: expected %s", flag.Name, value, wants)
}

var digits = regexp.MustCompile(`^[0-9]+$`)

func unknownCommand(c *cobra.Command, name string) error {
	what := fmt.Sprintf("unknown command %q", name)
	if c.HasParent() {
		what = fmt.Sprintf("%s has no subcommand %q", c.CommandPath(), name)
	}
	return usageError(c, what+suggestCommand(c, name))
}

// parseError turns an error of cobra's command parser into a usage error. It matches messages, because cobra has no error types
// for these cases.
func parseError(root *cobra.Command, args []string, err error) error {
	at, _, _ := root.Find(args)
	if at == nil {
		at = root
	}
	if m := unknownCommandText.FindStringSubmatch(err.Error()); m != nil {
		return unknownCommand(root, m[1])
	}
	if m := exclusiveText.FindStringSubmatch(err.Error()); m != nil {
		names := strings.Fields(m[1])
		slices.Sort(names)
		return usageError(at, "--"+strings.Join(names, " and --")+" exclude each other")
	}
	return usageError(at, err.Error())
}

var (
	unknownCommandText = regexp.MustCompile(`^unknown command "(.*)" for `)
	exclusiveText      = regexp.MustCompile(`\[([^]]*)\] were all set$`)
)

// helpCommand returns a help command that fails for an unknown command. Cobra's own succeeds.
func helpCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "help [command]",
		Short: "Help about any command",
		RunE: func(c *cobra.Command, args []string) error {
			at, rest, err := c.Root().Find(args)
			if err != nil || at == nil || len(rest) > 0 {
				name := strings.Join(args, " ")
				if at != nil && len(rest) > 0 && at.HasParent() {
					return unknownCommand(at, rest[0])
				}
				return unknownCommand(c.Root(), name)
			}
			at.InitDefaultHelpFlag()
			return at.Help()
		},
	}
}

func missingFlag(c *cobra.Command, name string) error {
	return &operation.UsageError{Message: fmt.Sprintf("%s needs --%s", c.CommandPath(), name)}
}

func optionError(c *cobra.Command, err *params.Error) error {
	name := params.Named(err.Option).FlagName()
	if err.Kind == params.Missing {
		return missingFlag(c, name)
	}
	return usageError(c, "--"+name+" "+err.Problem)
}

// syntaxError is a usageError that also shows the command's syntax.
func syntaxError(c *cobra.Command, message string) error {
	return usageError(c, message+"\nusage: "+c.UseLine())
}
