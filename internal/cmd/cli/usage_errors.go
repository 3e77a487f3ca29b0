package cli

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

// A mistake in the command line gets two lines: what is wrong, with the name that was probably meant, and where help is. A page
// of help would push the first one off the screen.

// mistake is a usage error of a command.
func mistake(c *cobra.Command, message string) error {
	return &engine.UsageError{Message: fmt.Sprintf("%s\nsee %s --help", message, c.CommandPath())}
}

// flagMistake words what the flag parser refused.
func flagMistake(c *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var invalid *pflag.InvalidValueError
	var missing *pflag.ValueRequiredError
	switch {
	// "create untit --name x": the flags of a command that does not exist are unknown too, and not the mistake.
	case c.HasAvailableSubCommands() && len(c.Flags().Args()) > 0:
		return unknownCommand(c, c.Flags().Args()[0])
	case errors.As(err, &unknown):
		if short := unknown.GetSpecifiedShortnames(); short != "" {
			return mistake(c, fmt.Sprintf("unknown flag: -%s", unknown.GetSpecifiedName()))
		}
		name := unknown.GetSpecifiedName()
		return mistake(c, fmt.Sprintf("unknown flag: --%s%s", name, meant(name, flagNames(c), "--")))
	case errors.As(err, &missing):
		return mistake(c, fmt.Sprintf("--%s needs a value", missing.GetFlag().Name))
	case errors.As(err, &invalid):
		return mistake(c, invalidValue(invalid))
	}
	return mistake(c, err.Error())
}

// invalidValue says what a flag takes.
func invalidValue(e *pflag.InvalidValueError) string {
	flag, value := e.GetFlag(), e.GetValue()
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

func flagNames(c *cobra.Command) []string {
	var names []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}

// unknownCommand says that a command has no subcommand of the name.
func unknownCommand(c *cobra.Command, name string) error {
	var known []string
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			known = append(known, sub.Name())
		}
	}
	what := fmt.Sprintf("unknown command %q", name)
	if c.HasParent() {
		what = fmt.Sprintf("%s has no subcommand %q", c.CommandPath(), name)
	}
	hint := meant(name, known, "")
	if hint == "" && c.HasParent() {
		hint = "; it has " + strings.Join(known, ", ")
	}
	return mistake(c, what+hint)
}

// meant is `; did you mean "x"?` when a name is close to one that there is.
func meant(name string, known []string, prefix string) string {
	if near := wording.Nearest(name, known); near != "" {
		return fmt.Sprintf("; did you mean %q?", prefix+near)
	}
	return ""
}

// ourWords turns what the command parser says of itself into what a person reads.
func ourWords(root *cobra.Command, args []string, err error) error {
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
		return mistake(at, "--"+strings.Join(names, " and --")+" exclude each other")
	}
	return mistake(at, err.Error())
}

var (
	unknownCommandText = regexp.MustCompile(`^unknown command "(.*)" for `)
	exclusiveText      = regexp.MustCompile(`\[([^]]*)\] were all set$`)
)

// helpCommand is help that fails for what there is no help for.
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
	return &engine.UsageError{Message: fmt.Sprintf("%s needs --%s", c.CommandPath(), name)}
}

func optionError(c *cobra.Command, err *params.Error) error {
	name := params.Named(err.Option).FlagName()
	if err.Kind == params.Missing {
		return missingFlag(c, name)
	}
	return mistake(c, "--"+name+" "+err.Problem)
}

// usageError is a mistake in the command line, with the line that says how to call the command.
func usageError(c *cobra.Command, message string) error {
	return &engine.UsageError{Message: fmt.Sprintf("%s\nusage: %s\nsee %s --help", message, c.UseLine(), c.CommandPath())}
}
